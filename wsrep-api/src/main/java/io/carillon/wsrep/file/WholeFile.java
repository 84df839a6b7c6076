// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.wsrep.file;

import io.carillon.wsrep.text.Remedy;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipal;
import java.util.Arrays;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A file that is replaced by one rename, so that a reader or a crash meets either the old content or the new one. Root also writes into
 * directories of the server's user, so no link is followed.
 *
 * @param draft where the content is written first, in the same file system.
 * @param permissions with which the draft is created, such as {@code rw-r-----}. The umask takes its part.
 * @param preparation what is done to the written draft before it is forced and renamed, such as giving it to its owner.
 */
public record WholeFile(Path path, Path draft, String permissions, Preparation preparation) {
    public static final String PRIVATE = "rw-------";

    @FunctionalInterface
    public interface Preparation {
        void prepare(Path draft) throws IOException;
    }

    /** A file of this process's user, with the permissions that the umask leaves. */
    public static WholeFile plain(final Path path) {
        return new WholeFile(path, draftOf(path), "rw-rw-rw-", _ -> { });
    }

    /** {@code owner} is null for the user of this process. */
    public static WholeFile secret(final Path path, final @Nullable UserPrincipal owner) {
        return withExactly(path, PRIVATE, owner);
    }

    public static WholeFile readableByAll(final Path path) {
        return withExactly(path, "rw-r--r--", null);
    }

    private static WholeFile withExactly(final Path path, final String permissions, final @Nullable UserPrincipal owner) {
        return new WholeFile(path, draftOf(path), PRIVATE, draft -> {
            final PosixFileAttributeView view = Files.getFileAttributeView(draft, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS);
            view.setPermissions(PosixFilePermissions.fromString(permissions));
            if (owner != null && !owner.equals(view.getOwner())) {
                view.setOwner(owner);
            }
        });
    }

    private static Path draftOf(final Path path) {
        return path.resolveSibling("." + path.getFileName() + ".new");
    }

    public boolean has(final byte[] content) throws IOException {
        return Files.isRegularFile(path) && Files.size(path) == content.length && Arrays.equals(Files.readAllBytes(path), content);
    }

    public void write(final String text) throws IOException {
        write(text.getBytes(StandardCharsets.UTF_8));
    }

    /** Replaces the file and forces it, unless it has that content. The exception names the file and the remedy. */
    public void write(final byte[] content) throws IOException {
        if (has(content)) {
            return;
        }
        try {
            replace(content, true);
        } catch (final IOException e) {
            throw new IOException("cannot write " + path + ": " + Remedy.of(e), e);
        }
    }

    /** With {@code force}, content and name outlive a loss of power. Without it, such a loss may also leave an empty file. */
    public void replace(final byte[] content, final boolean force) throws IOException {
        Files.deleteIfExists(draft);
        try (FileChannel file = FileChannel.open(draft, Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(permissions)))) {
            Channels.newOutputStream(file).write(content);
            preparation.prepare(draft);
            if (force) {
                file.force(true);
            }
        }
        Files.move(draft, path, StandardCopyOption.ATOMIC_MOVE);
        if (force) {
            force(path.toAbsolutePath().resolveSibling(""));
        }
    }

    /** Makes what was written to a file, or the names in a directory, outlive a loss of power. */
    public static void force(final Path fileOrDirectory) throws IOException {
        try (FileChannel channel = FileChannel.open(fileOrDirectory)) {
            channel.force(true);
        }
    }
}
