// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.doctor.checks;

import io.carillon.doctor.program.Protection;
import io.carillon.doctor.program.ServerProgram;
import io.carillon.doctor.setup.ExaminedMachine;
import io.carillon.doctor.setup.NodeConfiguration;
import io.carillon.sidecar.monitor.Level;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;

/** Whether the server's program has all that Carillon's library will look up in it at the next start. */
final class ProtectionCheck implements Examination {
    private static final String OTHER_VERSION = "Use the latest server of a tested series, or a release of Carillon that knows this one.";

    @Override
    public String subject() {
        return "protections";
    }

    @Override
    public void run(final ExaminedMachine machine, final Advice advice) throws IOException {
        if (machine.program().isEmpty()) {
            return; // the reason is listed as unchecked
        }
        final ServerProgram program = machine.program().get();
        for (final Protection protection : Protection.lackedBy(program, library(machine))) {
            final String lack = program.path() + " does not export " + Advice.listed(protection.missing()) + ", so ";
            final String refusal = lack + "the node would not start: it needs the protection " + protection.name() + ". "
                + protection.consequence();
            final boolean isTurnedOff =
                protection.canBeTurnedOff() && !machine.configuration().options().bool("carillon." + protection.name());
            if (protection.isOptional() || isTurnedOff) {
                advice.warning(lack + "the protection " + protection.name() + " is off with this program. " + protection.consequence(),
                    OTHER_VERSION, "");
            } else if (!protection.isReplacedByBinaryLog()) {
                advice.error(refusal, OTHER_VERSION, "");
            } else if (!machine.hasBinaryLog()) {
                advice.set(Level.ERROR, refusal, "log_bin");
            }
        }
    }

    /** The library that the server will load. If my.cnf names none of Carillon, as with Galera, that beside the doctor's jar counts. */
    private static Path library(final ExaminedMachine machine) {
        final NodeConfiguration node = machine.configuration();
        final String name = node.isMySql() ? "libcarillon_mysql.so" : "libcarillon.so";
        final Path configured =
            node.isMySql() ? Path.of(machine.setting("plugin_dir", ""), name) : Path.of(node.server().text("wsrep_provider", ""));
        return node.namesCarillon() && Files.isRegularFile(configured) ? configured
            : Path.of(URI.create(ProtectionCheck.class.getProtectionDomain().getCodeSource().getLocation().toString()))
                .resolveSibling(name);
    }
}
