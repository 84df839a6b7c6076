// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.base;

import io.carillon.service.process.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.util.ArrayList;
import java.util.List;

/** The system user as whom a server and its tools run. Only root can run them as another user than itself. */
public record ServerUser(String name) {
    private static final String ROOT = "root";
    private static final String PACKAGED = "mysql";

    /** User mysql for root, and otherwise the user of this process. */
    public static ServerUser usual() {
        return new ServerUser(ownName().equals(ROOT) ? PACKAGED : ownName());
    }

    /** The owner of {@code file} for root, and otherwise the user of this process. */
    public static ServerUser owning(final Path file) throws IOException {
        return new ServerUser(ownName().equals(ROOT) ? Files.getOwner(file).getName() : ownName());
    }

    static ServerUser own() {
        return new ServerUser(ownName());
    }

    private static String ownName() {
        return System.getProperty("user.name");
    }

    /** Tells whether this process runs as that user. */
    public boolean isOwn() {
        return name.equals(ownName());
    }

    /** Makes the user the owner of one file or directory. */
    public void give(final Path file) throws IOException {
        if (!isOwn()) {
            final var users = file.getFileSystem().getUserPrincipalLookupService();
            final PosixFileAttributeView view = Files.getFileAttributeView(file, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS);
            view.setGroup(users.lookupPrincipalByGroupName(group()));
            view.setOwner(users.lookupPrincipalByName(name));
        }
    }

    /** A process that runs as this user. The kernel kills it when the thread that has started it ends, also by a kill of this process. */
    public ProcessBuilder command(final List<String> words) throws IOException {
        final Path setpriv = Programs.find("setpriv").orElseThrow(() -> new IOException("setpriv was not found. Install util-linux"));
        final List<String> all = new ArrayList<>(List.of(setpriv.toString(), "--pdeathsig", "KILL"));
        if (!isOwn()) {
            all.addAll(List.of("--reuid", name, "--regid", group(), "--init-groups"));
        }
        all.add("--");
        all.addAll(words);
        // The user may be unable to enter the operator's directory.
        final ProcessBuilder builder = new ProcessBuilder(all).directory(Path.of("/").toFile());
        builder.environment().remove("NOTIFY_SOCKET"); // systemd would take a tool's notices for those of the service
        return builder;
    }

    private String group() throws IOException {
        return Programs.output("id", "-g", "--", name).orElseThrow(() -> new IOException("this machine has no user " + name
            + ". Install the database server, or run the command as the user that is to own the data"));
    }
}
