// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.doctor.checks;

import io.carillon.doctor.setup.ExaminedMachine;
import io.carillon.doctor.setup.Programs;
import io.carillon.sidecar.admin.Version;
import io.carillon.sidecar.monitor.Level;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The versions of the server and of Carillon. */
final class VersionCheck implements Examination {
    private static final Pattern NUMBER = Pattern.compile("(\\d+\\.\\d+)\\.(\\d+)");
    /** By series, the first release that does not pass text from other nodes to a shell. */
    private static final Map<String, Integer> MARIADB = Map.of("10.11", 18, "11.4", 12, "11.8", 8, "12.3", 2);
    private static final Map<String, Integer> MYSQL = Map.of("8.0", 27, "8.4", 0, "9.7", 0);

    @Override
    public String subject() {
        return "versions";
    }

    @Override
    public void run(final ExaminedMachine machine, final Advice advice) throws IOException {
        final Map<String, String> versions = new LinkedHashMap<>();
        machine.servers().forEach(server -> versions.put(server.name(), server.variable("version")));
        if (versions.isEmpty()) {
            Programs.output(machine.configuration().isMySql() ? "mysqld" : "mariadbd", "--no-defaults", "--version").ifPresentOrElse(
                version -> versions.put("this machine", version), () -> advice.unchecked("versions: the server's program was not found"));
        }
        versions.forEach((node, version) -> server(node, version, advice));
        final String running = machine.status().path("version").asText(Version.text());
        if (!running.equals(Version.text())) {
            advice.warning("The sidecar runs Carillon " + running + ", and " + Version.text() + " is installed. The next crash would"
                + " change the version unasked.", "Restart the server, or replace a standalone sidecar:", "carillon restart");
        }
    }

    private static void server(final String node, final String version, final Advice advice) {
        final Matcher number = NUMBER.matcher(version.replaceFirst(".*\\bVer ", ""));
        if (!number.find()) {
            advice.unchecked("versions: '" + version + "' of " + node + " is no version");
            return;
        }
        final boolean isMariaDb = version.contains("MariaDB");
        final String series = number.group(1);
        final String has = (isMariaDb ? "MariaDB " : "MySQL ") + number.group() + " on " + node;
        final String upgrade = "apt-get install " + (isMariaDb ? "mariadb-server" : "mysql-server");
        final Integer least = (isMariaDb ? MARIADB : MYSQL).get(series);
        if (least == null && !isMariaDb || isMariaDb && series.matches("5\\.\\d+|10\\.(\\d|10)")) {
            advice.error(has + " is of a series that Carillon does not run on.",
                "Move to " + (isMariaDb ? "MariaDB 10.11 or later" : "MySQL 8.0, 8.4 or 9.7") + " first.", "");
        } else if (least == null) {
            advice.add(Level.NOTE, has + " is of a series that Carillon is not tested with.", "Prefer a long-term release.", "");
        } else if (Integer.parseInt(number.group(2)) < least) {
            advice.error(has + " is older than " + series + "." + least + (isMariaDb ? ". It passes text from other nodes to a shell, so"
                + " whoever reaches the cluster's port can run commands." : ", so the plugin would not load."), "Upgrade it:", upgrade);
        }
    }
}
