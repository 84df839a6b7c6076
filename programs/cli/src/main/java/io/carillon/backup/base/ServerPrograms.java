// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.base;

import io.carillon.backup.repository.BaseFacts;
import io.carillon.doctor.program.ServerProgram;
import io.carillon.service.process.Programs;
import io.carillon.sidecar.admin.AdminSocket;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A database server's program and the tools that belong to it, with the user as whom they run. */
public record ServerPrograms(ServerProgram server, ServerUser user) {
    /**
     * Finds the server of {@code product}, which begins with MariaDB or MySQL.
     *
     * @param named the program that the operator has named, if any.
     * @param basedir where to look before the PATH; may be empty.
     */
    public static ServerPrograms find(final String product, final @Nullable Path named, final String basedir) throws IOException {
        try {
            return new ServerPrograms(named != null ? ServerProgram.at(named)
                : ServerProgram.find(product.startsWith("MySQL"), basedir, ""), ServerUser.usual());
        } catch (final IOException missing) {
            throw new IOException(missing.getMessage() + ". Install the server, or name its program with --server-program", missing);
        }
    }

    /** Those of a running node. On the word of a server, root runs only a program of root. */
    public static ServerPrograms of(final OwnServer node) throws IOException {
        final ServerUser user = ServerUser.owning(AdminSocket.of(node.stateDirectory()));
        final String basedir = node.variable("basedir");
        return new ServerPrograms(ServerProgram.find(!node.isMariaDb(), user.isOwn() ? basedir : "", basedir), user);
    }

    public ServerPrograms as(final ServerUser other) {
        return new ServerPrograms(server, other);
    }

    /** Throws unless these programs can unpack and run that base. */
    public void requireFit(final BaseFacts base) throws IOException {
        final BaseFormat format = BaseFormat.named(base.format());
        if (server.isMySql() != (format == BaseFormat.CLONE) || !series(server.version()).equals(series(base.serverVersion()))) {
            throw new IOException("the base needs " + format.product() + " " + series(base.serverVersion()) + ", but " + server.path()
                + " is " + server.product() + " " + series(server.version()) + ". Name a server of that series with --server-program");
        }
        if (server.isMySql()) {
            tar();
        } else {
            mariabackup();
            mbstream();
        }
    }

    Path mariabackup() throws IOException {
        final Path tool = mariabackup(basedir());
        requireSeries(tool, server.version());
        return tool;
    }

    static Path mariabackup(final Path basedir) throws IOException {
        return mariaDbTool(basedir, "mariadb-backup");
    }

    /** The tool reads the redo log, whose format differs between series. */
    static void requireSeries(final Path tool, final String serverVersion) throws IOException {
        final Programs.Result result = Programs.run(
            new ProcessBuilder(tool.toString(), "--no-defaults", "--version").redirectErrorStream(true), Programs.SHORT_DEADLINE);
        if (result.status() != 0) {
            throw new IOException(tool.getFileName() + " has failed with status " + result.status() + ": " + result.output().strip());
        }
        if (!result.output().contains(" " + series(serverVersion) + ".")) {
            throw new IOException("the server is MariaDB " + series(serverVersion) + ", but its backup tool is " + result.output().strip()
                + ". Install the package mariadb-backup of the server's version");
        }
    }

    Path mbstream() throws IOException {
        return mariaDbTool(basedir(), "mbstream");
    }

    static Path tar() throws IOException {
        return Programs.find("tar").orElseThrow(() -> new IOException("tar was not found. Install the package tar"));
    }

    Path basedir() throws IOException {
        return server.path().toRealPath().resolve("../..").normalize();
    }

    private static Path mariaDbTool(final Path basedir, final String name) throws IOException {
        return Optional.of(basedir.resolve("bin").resolve(name)).filter(Files::isExecutable).or(() -> Programs.find(name))
            .orElseThrow(() -> new IOException(name + " was not found. Install the package mariadb-backup"));
    }

    /** Such as 10.11 for 10.11.19-MariaDB. */
    public static String series(final String version) {
        return version.replaceFirst("^(\\d+\\.\\d+).*", "$1");
    }
}
