// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.doctor.checks;

import io.carillon.doctor.program.ServerProgram;
import io.carillon.doctor.setup.ExaminedMachine;
import io.carillon.sidecar.admin.Version;
import io.carillon.sidecar.monitor.Level;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The versions of the server and of Carillon. */
final class VersionCheck implements Examination {
    private static final Pattern NUMBER = Pattern.compile("(\\d+\\.\\d+)\\.(\\d+)");
    /** By series, the first release that does not pass text from other nodes to a shell. */
    private static final Map<String, Integer> MARIADB = Map.of("10.11", 18, "11.4", 12, "11.8", 8, "12.3", 2);
    private static final Map<String, Integer> MYSQL = Map.of("8.0", 27, "8.4", 0, "9.7", 0);
    /** The series of which the tests have run a supported release. */
    private static final List<String> TESTED_MARIADB = List.of("10.11", "11.8");

    @Override
    public String subject() {
        return "versions";
    }

    @Override
    public void run(final ExaminedMachine machine, final Advice advice) {
        final Map<String, String> versions = new LinkedHashMap<>();
        machine.servers().forEach(server -> versions.put(server.name(), server.variable("version")));
        machine.program().map(ServerProgram::version)
            .filter(next -> versions.values().stream().noneMatch(version -> numberOf(version).equals(numberOf(next))))
            .ifPresent(next -> versions.put("this machine", next));
        versions.forEach((node, version) -> server(node, version, advice));
        final String running = machine.status().path("version").asText(Version.text());
        if (!running.equals(Version.text())) {
            advice.warning("The sidecar runs Carillon " + running + ", and " + Version.text() + " is installed. The next crash would"
                + " change the version unasked.", "Either " + advice.remedies().restart() + ", or replace a standalone sidecar:",
                "carillon restart");
        }
    }

    private static String numberOf(final String version) {
        return version.replaceFirst("[^\\d.].*", "");
    }

    private static void server(final String node, final String version, final Advice advice) {
        final Matcher number = NUMBER.matcher(version);
        if (!number.find()) {
            advice.unchecked("versions: '" + version + "' of " + node + " is no version");
            return;
        }
        final boolean isMariaDb = version.contains("MariaDB");
        final String series = number.group(1);
        final String has = (isMariaDb ? "MariaDB " : "MySQL ") + number.group() + " on " + node;
        final Integer least = (isMariaDb ? MARIADB : MYSQL).get(series);
        if (least == null && !isMariaDb || isMariaDb && series.matches("5\\.\\d+|10\\.(\\d|10)")) {
            advice.error(has + " is of a series that Carillon does not run on.",
                "Move to " + (isMariaDb ? "MariaDB 10.11 or 11.8" : "MySQL 8.0, 8.4 or 9.7") + " first.", "");
            return;
        }
        if (least != null && Integer.parseInt(number.group(2)) < least) {
            advice.install(has + " is older than " + series + "." + least + (isMariaDb ? ". It passes text from other nodes to a shell, so"
                + " whoever reaches the cluster's port can run commands." : ", so the plugin would not load."), "Upgrade it:",
                isMariaDb ? "mariadb-server" : "mysql-server");
        }
        if (isMariaDb && !TESTED_MARIADB.contains(series)) {
            advice.add(Level.NOTE, has + " is of a series that Carillon is not tested with. There a long ALTER TABLE of a table with"
                + " foreign keys stops all writers.", "Prefer MariaDB " + String.join(" or ", TESTED_MARIADB) + ".", "");
        }
    }
}
