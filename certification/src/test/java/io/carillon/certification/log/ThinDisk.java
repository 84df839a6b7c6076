// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.certification.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * A real file system on storage that promises more than it has: once the pool is full, the kernel takes what is written, says once or more
 * that fsync failed, and forgets the bytes when it wants the memory. Needs root, and loop devices.
 *
 * <p>Each request to the loop device is one page of the pool. The device reports a longer request as written even if the pool had room for
 * its beginning only, and then an fsync succeeds although bytes are lost.
 */
final class ThinDisk implements AutoCloseable {
    private static final int MEGABYTE = 1 << 20;
    private static final int IMAGE_MEGABYTES = 64;
    private static final int PAGE_KILOBYTES = 4;

    final Path directory;
    private final Path pool;
    private final Path image;
    private final Path filler;
    private final Path requestKilobytes;
    private final String requestKilobytesBefore;

    /** Mounts it below {@code home}, or skips the test where that cannot be. */
    ThinDisk(final Path home) throws Exception {
        this(home, "dioread_lock"); // so that lost bytes read as zeros on every kernel, which is the case that nothing else reports
    }

    /** The same with another {@code option} of ext4. */
    ThinDisk(final Path home, final String option) throws Exception {
        pool = Files.createDirectory(home.resolve("pool"));
        directory = Files.createDirectory(home.resolve("disk"));
        image = pool.resolve("image");
        filler = pool.resolve("filler");
        assumeTrue(run("mount", "-t", "tmpfs", "-o", "size=" + 2 * IMAGE_MEGABYTES + "m", "pool", pool.toString()) == 0, "no mounts here");
        // The journal and the tables have their room; fstrim gives back what is free. Without noinit_itable ext4 would empty its tables
        // some seconds after the mount, and the loop device would give their room to the pool.
        write(image, IMAGE_MEGABYTES);
        final boolean isMounted = run("mkfs.ext4", "-q", "-m", "0", "-b", Integer.toString(PAGE_KILOBYTES << 10), "-E",
            "nodiscard,lazy_itable_init=1,lazy_journal_init=1", image.toString()) == 0
            && run("mount", "-o", "loop,noinit_itable," + option, image.toString(), directory.toString()) == 0;
        if (!isMounted) {
            run("umount", pool.toString());
        }
        assumeTrue(isMounted, "no loop devices here");
        assertEquals(0, run("fstrim", directory.toString()));
        final Path device = Path.of(Files.getFileStore(directory).name());
        requestKilobytes = Path.of("/sys/block").resolve(device.getFileName()).resolve("queue/max_sectors_kb");
        requestKilobytesBefore = Files.readString(requestKilobytes);
        Files.writeString(requestKilobytes, Integer.toString(PAGE_KILOBYTES));
    }

    /** What was written before has its room, with the tables that lead to it. */
    void fill() throws Exception {
        writeBack();
        try {
            write(filler, Integer.MAX_VALUE);
        } catch (final IOException full) {
            assertEquals("No space left on device", full.getMessage());
        }
    }

    void makeRoom() throws IOException {
        Files.delete(filler);
    }

    /** The kernel writes what processes left to it. Whether the disk takes that it tells the next fsync of each file. */
    void writeBack() throws Exception {
        run("sync", "--file-system", directory.toString());
    }

    /** The kernel wants the memory of what is clean, or was given up. */
    void losePages(final Path below) throws Exception {
        final List<Path> all;
        try (Stream<Path> files = Files.walk(below)) {
            all = files.filter(Files::isRegularFile).toList();
        }
        for (final Path file : all) {
            assertEquals(0, run("dd", "if=" + file, "iflag=nocache", "count=0", "status=none"));
        }
    }

    /** Up to {@code megabytes}, until there is no room. */
    private static void write(final Path file, final int megabytes) throws IOException {
        final byte[] zeros = new byte[MEGABYTE];
        try (OutputStream out = Files.newOutputStream(file)) {
            for (int i = 0; i < megabytes; i++) {
                out.write(zeros);
            }
        }
    }

    private static int run(final String... command) throws IOException, InterruptedException {
        final Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        final String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        final int status = process.waitFor();
        if (status != 0) {
            System.err.println(String.join(" ", command) + ": " + said.trim());
        }
        return status;
    }

    @Override
    public void close() throws IOException {
        Files.writeString(requestKilobytes, requestKilobytesBefore); // the device outlives the disk
        try {
            assertEquals(0, run("umount", "--lazy", directory.toString())); // a process that was given up has files open
            assertEquals(0, run("umount", "--lazy", pool.toString()));
        } catch (final InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
