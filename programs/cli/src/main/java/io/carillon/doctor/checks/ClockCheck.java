// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.doctor.checks;

import io.carillon.doctor.setup.ExaminedMachine;
import io.carillon.doctor.setup.ServerSession;
import io.carillon.sidecar.monitor.Units;
import java.sql.SQLException;

/** Whether the servers' clocks agree with this machine's. Running sidecars compare their own clocks. */
final class ClockCheck implements Examination {
    private static final double OFFSET_MAX_S = 5;

    @Override
    public String subject() {
        return "clocks";
    }

    @Override
    public void run(final ExaminedMachine machine, final Advice advice) throws SQLException {
        for (final ServerSession server : machine.servers()) {
            final double askedS = System.currentTimeMillis() / 1e3;
            final double itsS = Double.parseDouble(server.query("SELECT UNIX_TIMESTAMP()").getFirst().getFirst());
            final double offsetS = itsS < askedS ? itsS - askedS : Math.max(0, itsS - System.currentTimeMillis() / 1e3);
            if (Math.abs(offsetS) > OFFSET_MAX_S) {
                advice.warning("The clock of " + server.name() + " is " + Units.seconds(Math.abs(offsetS))
                    + (offsetS > 0 ? " ahead of" : " behind") + " this machine's. Timestamps in rows would jump with each change of the"
                    + " writer.", "Turn the time service on, on both machines:", "timedatectl set-ntp true");
            }
        }
    }
}
