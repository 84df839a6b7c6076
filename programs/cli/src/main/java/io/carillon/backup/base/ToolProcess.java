// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.base;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A running tool, whose messages explain its failure. The thread that starts it must live until it is closed. */
final class ToolProcess implements AutoCloseable {
    private static final int KEPT_LINES = 3;
    private static final Pattern COMPLAINT = Pattern.compile("(?i)(?<![\\w/.`])(error|failed|fatal|cannot|can't|denied)(?![\\w/`])");

    private final String name;
    private final Process process;
    private final CompletableFuture<String> messages;

    private ToolProcess(final String name, final Process process) {
        this.name = name;
        this.process = process;
        messages = CompletableFuture.supplyAsync(() -> summary(process.errorReader(StandardCharsets.UTF_8).lines()),
            Thread.ofPlatform().daemon()::start);
    }

    static ToolProcess start(final ServerUser user, final List<String> words) throws IOException {
        final ProcessBuilder builder = user.command(words);
        builder.environment().keySet().removeAll(Set.of("TAR_OPTIONS", "MYSQL_PWD", "MYSQL_HOST", "MARIADB_HOST"));
        return new ToolProcess(String.valueOf(Path.of(words.getFirst()).getFileName()), builder.start());
    }

    /** The first complaints, since later ones are mostly their consequences. Without any, the last lines. */
    private static String summary(final Stream<String> lines) {
        final List<String> complaints = new ArrayList<>();
        final Deque<String> last = new ArrayDeque<>();
        lines.map(line -> line.replaceFirst("^(\\[\\d+] )?\\d{4}-\\d\\d-\\d\\d +[\\d:]+ (0 )?", "").strip()).forEach(line -> {
            if (complaints.size() < KEPT_LINES && COMPLAINT.matcher(line).find() && !line.startsWith("[Warning]")) {
                complaints.add(line);
            }
            last.addLast(line);
            if (last.size() > KEPT_LINES) {
                last.removeFirst();
            }
        });
        return String.join("; ", complaints.isEmpty() ? last : complaints);
    }

    InputStream output() {
        return process.getInputStream();
    }

    /** Sends bytes to the tool. If the tool has exited, the exception has its reason. */
    void write(final byte[] bytes, final int length) throws IOException {
        try {
            process.getOutputStream().write(bytes, 0, length);
            process.getOutputStream().flush();
        } catch (final IOException brokenPipe) {
            throw new IOException(name + " has exited early: " + messages.join(), brokenPipe);
        }
    }

    /** Ends the tool's input, and returns its exit status. */
    int awaitExit() throws IOException {
        process.getOutputStream().close();
        return process.onExit().join().exitValue();
    }

    /** The same, but throws unless the status is 0. */
    void awaitSuccess() throws IOException {
        final int status = awaitExit();
        if (status != 0) {
            throw new IOException(name + " has failed with status " + status + ": " + messages.join());
        }
    }

    /** Kills the tool if it still runs. Any thread may call this. */
    @Override
    public void close() {
        process.toHandle().destroyForcibly();
        process.onExit().join();
    }
}
