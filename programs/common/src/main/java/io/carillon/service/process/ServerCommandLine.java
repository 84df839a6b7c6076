// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.service.process;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The arguments with which a running database server was started. Unlike its open files, they are readable without privileges. */
public record ServerCommandLine(List<String> arguments) {
    public static ServerCommandLine of(final long pid) throws IOException {
        final byte[] words = Files.readAllBytes(Path.of("/proc", Long.toString(pid), "cmdline"));
        return new ServerCommandLine(Stream.of(new String(words, StandardCharsets.UTF_8).split("\0")).skip(1).toList());
    }

    /** The file that the server has read in place of the usual ones. */
    public Optional<Path> defaultsFile() {
        return Optional.of(options().text("defaults_file", "")).filter(name -> !name.isEmpty()).map(Path::of);
    }

    /** The socket that the arguments name, or else the server's option files as they are now. */
    public Path socket() throws IOException {
        final ServerOptions given = options();
        if (given.text("socket", "").startsWith("/")) {
            return Path.of(given.text("socket", ""));
        }
        return allOptions().socket();
    }

    /** The server's option files as they are now, and its arguments over them. */
    public ServerOptions allOptions() throws IOException {
        return (options().has("no_defaults") ? ServerOptions.NONE : ServerOptions.readAsTold(choicesOfFiles())).followedBy(options());
    }

    /** Another section of the server's option files. */
    public ServerOptions section(final String name) throws IOException {
        return ServerOptions.readSectionAsTold(choicesOfFiles(), name);
    }

    private List<String> choicesOfFiles() {
        return arguments.stream().filter(argument -> argument.matches("--defaults-(file|extra-file|group-suffix)=.*")).toList();
    }

    /** A server takes no positional arguments, so a word without a dash is the value of the option before it. */
    private ServerOptions options() {
        return ServerOptions.parse(String.join("\n", arguments).replaceAll("\n(?!-)", "="));
    }
}
