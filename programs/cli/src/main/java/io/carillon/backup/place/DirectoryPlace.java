// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.place;

import io.carillon.wsrep.file.WholeFile;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Objects as files. The directory itself is never created, because a missing one is often a file system that is not mounted. */
final class DirectoryPlace implements ObjectStore {
    private static final String DRAFTS = ".drafts";
    private static final Duration DRAFT_LIFE = Duration.ofDays(1);
    private static final String USER = System.getProperty("user.name");

    private final Path root;
    private final AtomicBoolean hasSwept = new AtomicBoolean();

    DirectoryPlace(final Path root) {
        this.root = root;
    }

    @Override
    public void put(final String name, final byte[] content) throws IOException {
        requireRoot();
        final Path draft = root.resolve(DRAFTS).resolve(UUID.randomUUID().toString());
        final Path file = root.resolve(name);
        try (Closeable _ = () -> Files.deleteIfExists(draft)) {
            makeFolder(root.resolve(DRAFTS));
            removeOldDrafts();
            new WholeFile(file, draft, "rw-r-----", written -> {
                giveToOwner(written);
                makeFolder(parent(file));
            }).replace(content, true);
        } catch (final IOException e) {
            throw explained("written", e);
        }
    }

    /** A process that was killed leaves its draft behind. */
    private void removeOldDrafts() throws IOException {
        if (!hasSwept.getAndSet(true)) {
            for (final String name : children(root.resolve(DRAFTS))) {
                final Path draft = root.resolve(DRAFTS).resolve(name);
                if (draft.toFile().lastModified() < System.currentTimeMillis() - DRAFT_LIFE.toMillis()) {
                    Files.deleteIfExists(draft);
                }
            }
        }
    }

    private void makeFolder(final Path folder) throws IOException {
        if (!folder.equals(root) && !Files.isDirectory(folder)) {
            makeFolder(parent(folder));
            Files.createDirectories(folder, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwxr-x---")));
            giveToOwner(folder);
            WholeFile.force(parent(folder));
        }
    }

    /** What root writes by a command, the archiver must be able to read and to expire. */
    private static void giveToOwner(final Path path) throws IOException {
        if (USER.equals("root")) {
            final PosixFileAttributes model = Files.readAttributes(parent(path), PosixFileAttributes.class);
            final PosixFileAttributeView file = Files.getFileAttributeView(path, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS);
            if (!file.getOwner().equals(model.owner())) {
                file.setGroup(model.group());
                file.setOwner(model.owner());
            }
        }
    }

    @Override
    public byte[] get(final String name) throws IOException {
        requireRoot();
        try (InputStream content = Files.newInputStream(root.resolve(name))) {
            return UnreadableObjectException.requireSmall(name, content);
        } catch (final NoSuchFileException e) {
            throw UnreadableObjectException.missing(name);
        } catch (final IOException e) {
            throw explained("read", e);
        }
    }

    @Override
    public List<Entry> list(final String folder, final String after) throws IOException {
        requireRoot();
        final List<Entry> page = new ArrayList<>();
        try {
            collect(folder, after, page);
        } catch (final IOException e) {
            throw explained("read", e);
        }
        return page;
    }

    private void collect(final String folder, final String after, final List<Entry> page) throws IOException {
        for (final String child : children(root.resolve(folder))) {
            final String name = folder + "/" + child;
            if (page.size() < PAGE && (name.compareTo(after) > 0 || after.startsWith(name + "/"))) {
                final BasicFileAttributes file = attributes(root.resolve(name));
                if (file != null && file.isDirectory()) {
                    collect(name, after, page);
                } else if (file != null && name.compareTo(after) > 0) {
                    page.add(new Entry(name, file.size()));
                }
            }
        }
    }

    private static @Nullable BasicFileAttributes attributes(final Path path) throws IOException {
        try {
            return Files.readAttributes(path, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
        } catch (final NoSuchFileException expiredMeanwhile) {
            return null;
        }
    }

    private static List<String> children(final Path folder) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.map(file -> file.getFileName().toString()).sorted().toList();
        } catch (final NoSuchFileException | NotDirectoryException hasNoObjects) {
            return List.of();
        }
    }

    @Override
    public List<String> folders() throws IOException {
        requireRoot();
        try {
            return children(root);
        } catch (final IOException e) {
            throw explained("read", e);
        }
    }

    @Override
    public void delete(final String name) throws IOException {
        try {
            Path path = root.resolve(name);
            while (!path.equals(root) && deleteUnlessFilled(path)) {
                path = parent(path);
            }
        } catch (final IOException e) {
            throw explained("written", e);
        }
    }

    private static boolean deleteUnlessFilled(final Path path) throws IOException {
        try {
            return Files.deleteIfExists(path);
        } catch (final DirectoryNotEmptyException hasOtherObjects) {
            return false;
        }
    }

    private void requireRoot() throws IOException {
        if (!Files.isDirectory(root)) {
            throw new IOException("the backup directory " + root + (Files.exists(root) ? " is no directory"
                : Files.notExists(root) ? " does not exist. Mount it, or create it for the server's user"
                : " cannot be reached by user " + USER + ". Check the permissions of the directories above it"));
        }
    }

    private IOException explained(final String action, final IOException cause) {
        return cause instanceof UnreadableObjectException ? cause : new IOException("the backup directory " + root + " cannot be " + action
            + (cause instanceof AccessDeniedException ? " by user " + USER + ": permission denied for " : ": ") + cause.getMessage(),
            cause);
    }

    private static Path parent(final Path path) {
        return Objects.requireNonNull(path.getParent());
    }

    @Override
    public void close() {
        // No file stays open between two calls.
    }

    @Override
    public String toString() {
        return root.toString();
    }
}
