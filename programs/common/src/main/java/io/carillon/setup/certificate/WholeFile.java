// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.setup.certificate;

import io.carillon.wsrep.text.Remedy;
import java.io.IOException;
import java.nio.ByteBuffer;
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
 * @param permissions such as {@code rw-r--r--}, whatever the umask is.
 * @param owner null for the user of this process.
 */
public record WholeFile(Path path, String permissions, @Nullable UserPrincipal owner) {
    private static final String PRIVATE = "rw-------";

    public static WholeFile secret(final Path path, final @Nullable UserPrincipal owner) {
        return new WholeFile(path, PRIVATE, owner);
    }

    public static WholeFile readableByAll(final Path path) {
        return new WholeFile(path, "rw-r--r--", null);
    }

    public boolean has(final byte[] content) throws IOException {
        return Files.isRegularFile(path) && Files.size(path) == content.length && Arrays.equals(Files.readAllBytes(path), content);
    }

    public void write(final String text) throws IOException {
        write(text.getBytes(StandardCharsets.UTF_8));
    }

    /** Leaves the file alone if it has that content. */
    public void write(final byte[] content) throws IOException {
        if (has(content)) {
            return;
        }
        final Path next = path.resolveSibling("." + path.getFileName() + ".new");
        try {
            Files.deleteIfExists(next);
            create(next, content);
            Files.move(next, path, StandardCopyOption.ATOMIC_MOVE);
            try (FileChannel directory = FileChannel.open(path.toAbsolutePath().resolveSibling(""))) {
                directory.force(true);
            }
        } catch (final IOException e) {
            throw new IOException("cannot write " + path + ": " + Remedy.of(e), e);
        }
    }

    private void create(final Path next, final byte[] content) throws IOException {
        try (FileChannel file = FileChannel.open(next, Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(PRIVATE)))) {
            final ByteBuffer bytes = ByteBuffer.wrap(content);
            while (bytes.hasRemaining()) {
                file.write(bytes);
            }
            final PosixFileAttributeView view = Files.getFileAttributeView(next, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS);
            view.setPermissions(PosixFilePermissions.fromString(permissions));
            if (owner != null && !owner.equals(view.getOwner())) {
                view.setOwner(owner);
            }
            file.force(true);
        }
    }
}
