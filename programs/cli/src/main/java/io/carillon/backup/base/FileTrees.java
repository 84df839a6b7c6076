// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.base;

import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Works on a directory with all that is below it. Symbolic links are not followed, and files may vanish meanwhile. */
public final class FileTrees {
    /** What is done with each file, and with each directory after its entries. */
    interface Visit {
        void at(Path path, boolean isDirectory, long size) throws IOException;
    }

    private FileTrees() {
    }

    public static void delete(final Path root) throws IOException {
        walk(root, (path, _, _) -> Files.deleteIfExists(path));
    }

    public static long size(final Path root) throws IOException {
        return size(root, _ -> true);
    }

    static long size(final Path root, final Predicate<Path> counts) throws IOException {
        final AtomicLong sum = new AtomicLong();
        walk(root, (path, _, size) -> sum.addAndGet(counts.test(path) ? size : 0));
        return sum.get();
    }

    /** Leaves out {@code lost+found}, which belongs to the file system and is readable only for root. */
    static void walk(final Path root, final Visit visit) throws IOException {
        Files.walkFileTree(root, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult visitFile(final Path file, final BasicFileAttributes attributes) throws IOException {
                visit.at(file, false, attributes.isRegularFile() ? attributes.size() : 0);
                return FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFileFailed(final Path file, final IOException failure) throws IOException {
                if (failure instanceof NoSuchFileException || file.endsWith("lost+found")) {
                    return FileVisitResult.CONTINUE;
                }
                throw failure;
            }

            @Override
            public FileVisitResult postVisitDirectory(final Path directory, final @Nullable IOException failure) throws IOException {
                if (failure != null) {
                    throw failure;
                }
                visit.at(directory, true, 0);
                return FileVisitResult.CONTINUE;
            }
        });
    }
}
