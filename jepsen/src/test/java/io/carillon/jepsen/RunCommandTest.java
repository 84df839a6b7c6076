// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.jepsen;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** A run that could not do what its options say is refused before anything is started. */
class RunCommandTest {
    private static final String ENDPOINTS = "--provider /nonexistent/lib/other.so --endpoints one";

    @TempDir
    private Path directory;

    @Test
    void endpointsNeedCarillonAndFaultsThatReachThem() {
        assertRefused("--embedded --endpoints all", "give --provider");
        assertRefused(ENDPOINTS, "there is no /nonexistent/bin/carillon");
        assertRefused(ENDPOINTS + " --faults partition", "cannot be cut");
        assertRefused(ENDPOINTS + " --where containers", "no endpoints in containers");
        assertRefused(ENDPOINTS + " --faults replace", "leave out the faults");
        assertRefused(ENDPOINTS + " --faults power-off", "leave out the faults");
    }

    @Test
    void mySqlNeedsTheServerAndBothPlugins() throws IOException {
        final String mysql = "--mysql " + directory;
        assertRefused(mysql + " --mixed --nodes 4 --endpoints one", "needs servers of one kind");
        for (final String name : List.of("bin/mysqld", "lib/plugin/mysql_clone.so")) {
            final Path file = directory.resolve(name);
            assertRefused(mysql, "there is no " + file);
            Files.createDirectories(file.getParent());
            Files.createFile(file);
        }
        assertRefused(mysql, "libcarillon_mysql.so");
    }

    @Test
    void aLoadThatCannotBeIsNamed() {
        assertRefused("--embedded --minority --together", "may hit a majority");
        assertRefused("--embedded --in-turn --together", "cannot wait for each other");
        assertRefused("--embedded --faults long-ddl", "give --provider");
        assertRefused("--embedded --ballast-rows 0", "--ballast-rows 0");
        assertRefused("--embedded --workload mutex", "has no locks");
        assertRefused("--embedded --serializable --isolation repeatable-read", "contradicts");
        assertRefused("--hosts db:3306 --workload bank --isolation read-committed", "need snapshots");
        assertRefused("--embedded --rate 0", "--rate 0");
        assertRefused("--embedded --keys 1", "--keys 1");
        assertRefused("--embedded --keys 100001", "--keys 100001");
        assertRefused("--embedded --workload bank --keys 100", "the workload bank");
        assertRefused("--embedded --workload set --declare-read-only", "the workload set");
    }

    private void assertRefused(final String options, final String expected) {
        final RunCommand command = new RunCommand();
        final Path data = directory.resolve("run");
        new CommandLine(command).setCaseInsensitiveEnumValuesAllowed(true)
            .parseArgs(Stream.concat(Stream.of(options.split(" ")), Stream.of("--directory=" + data)).toArray(String[]::new));
        final String message = assertThrows(IllegalStateException.class, command::call).getMessage();
        assertTrue(message.contains(expected), message);
        assertFalse(Files.exists(data));
    }
}
