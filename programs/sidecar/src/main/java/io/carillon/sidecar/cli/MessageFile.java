// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.cli;

import io.carillon.mysql.ipc.ServerLogLevel;
import io.carillon.sidecar.process.ServerLogAppender;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/** A file to which log lines are added, in place of the standard error output, until it is closed. */
final class MessageFile implements AutoCloseable {
    private final FileOutputStream out;
    /** Of a line that did not fit some of it may be there. */
    private boolean isTorn;

    private MessageFile(final FileOutputStream out) {
        this.out = out;
    }

    /** Throws {@link IOException} that says why nothing can be added to {@code file}. */
    static MessageFile open(final Path file) throws IOException {
        final MessageFile messages;
        try {
            messages = new MessageFile(new FileOutputStream(file.toFile(), true));
        } catch (final IOException e) {
            throw new IOException("log lines cannot be added to " + e.getMessage() + " by user " + System.getProperty("user.name"), e);
        }
        ServerLogAppender.sink(messages::add);
        return messages;
    }

    /** False for a line that cannot be written, to a full disk for example: it goes where it always may. The next one is tried again. */
    private boolean add(final ServerLogLevel level, final String text) {
        final String line = (isTorn ? "\n" : "") + ServerLogAppender.line(level, text) + "\n";
        try {
            out.write(line.getBytes(StandardCharsets.UTF_8));
            isTorn = false;
        } catch (final IOException e) {
            isTorn = true;
        }
        return !isTorn;
    }

    @Override
    public void close() {
        ServerLogAppender.sink(null);
        try {
            out.close();
        } catch (final IOException e) {
            ServerLogAppender.toStandardError(ServerLogLevel.WARN, "the last log lines may be missing in their file: " + e.getMessage());
        }
    }
}
