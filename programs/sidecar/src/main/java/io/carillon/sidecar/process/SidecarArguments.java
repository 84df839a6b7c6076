// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.process;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * What {@code carillon sidecar} was told. Read without picocli where nothing is wrong with it, since that one's classes are of a format
 * that the AOT cache cannot hold: loading them takes longer than everything else that a start does, and clients may wait for it.
 *
 * @param socket for the provider, or null.
 * @param directory of the node's state, or null.
 * @param parent process of the server that ends it, or null.
 * @param config file with more, or null.
 * @param relieves file by which it says that it is ready to take the place of the process that started it ({@link Successor}), or null.
 */
public record SidecarArguments(Path socket, Path directory, Long parent, Path config, Path relieves) {
    /** The option for the last. */
    public static final String RELIEVES = "--relieves";

    /** The arguments, or null when they are not those of a sidecar, or there is something to be said about them. */
    public static SidecarArguments of(final String[] arguments) {
        if (arguments.length % 2 == 0 || !"sidecar".equals(arguments[0])) {
            return null;
        }
        final String[] values = new String[5];
        for (int i = 1; i < arguments.length; i += 2) {
            final int option = switch (arguments[i]) {
                case "--socket" -> 0;
                case "--dir", "--state" -> 1;
                case "--parent" -> 2;
                case "--config" -> 3;
                case RELIEVES -> 4;
                default -> -1;
            };
            if (option < 0 || values[option] != null || arguments[i + 1].isEmpty()) {
                return null;
            }
            values[option] = arguments[i + 1];
        }
        return values[2] == null || isProcess(values[2]) ? new SidecarArguments(path(values[0]), path(values[1]),
            values[2] == null ? null : Long.valueOf(values[2]), path(values[3]), path(values[4])) : null;
    }

    private static boolean isProcess(final String text) {
        return text.length() < 11 && text.chars().allMatch(c -> c >= '0' && c <= '9');
    }

    private static Path path(final String text) {
        return text == null ? null : Path.of(text);
    }

    /** Of a process that ends with {@code parent}, or runs by itself, and is given its configuration. */
    public static SidecarArguments endingWith(final Long parent) {
        return new SidecarArguments(null, null, parent, null, null);
    }

    /** What starts a sidecar as this one, with {@code launcher}. */
    List<String> command(final String launcher) {
        final List<String> words = new ArrayList<>(List.of(launcher, "sidecar"));
        if (socket != null) {
            words.addAll(List.of("--socket", socket.toString()));
        }
        if (directory != null) {
            words.addAll(List.of("--dir", directory.toString()));
        }
        if (config != null) {
            words.addAll(List.of("--config", config.toString()));
        }
        return words;
    }

    /**
     * What it begins with, or null when it has no file, and a socket or a directory is missing. Throws {@link IllegalArgumentException}
     * saying why the file cannot be used.
     */
    public SidecarConfig settings() {
        final SidecarConfig settings = config == null ? new SidecarConfig(socket, directory, "")
            : SidecarConfig.read(config).with(socket, directory);
        if (settings.socket() != null && settings.directory() != null) {
            return settings;
        }
        if (config != null) {
            throw new IllegalArgumentException(config + " has no line '" + (settings.socket() == null ? "socket = PATH' with the socket for"
                + " the server, as its carillon.sidecar has it" : "dir = PATH' with the directory for the node's state"));
        }
        return null;
    }
}
