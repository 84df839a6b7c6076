// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.doctor.checks;

import io.carillon.service.process.ShellWord;
import io.carillon.wsrep.text.Platform;
import io.carillon.wsrep.text.Supervisor;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The advice that depends on what runs the node. A container loses what is edited or installed inside it, and Pacemaker takes a restart
 * behind its back for a failure.
 *
 * @param serverFile the option file that is examined; null for the server's usual files.
 */
public record Remedies(Supervisor supervisor, @Nullable Path serverFile) {
    /** Said before a line that belongs into the server's option file. */
    String writeSetting() {
        return "Write this into " + optionFile() + ", and " + restart() + ":";
    }

    /** Where the operator keeps the server's settings. */
    String optionFile() {
        return switch (supervisor.kind()) {
            case SYSTEMD, PACEMAKER -> "my.cnf";
            case DOCKER -> "the file that is mounted in /etc/mysql/conf.d";
            case KUBERNETES -> "the chart's value config";
        };
    }

    /** What puts changed settings into force. */
    String restart() {
        return switch (supervisor.kind()) {
            case SYSTEMD -> "restart the server";
            case PACEMAKER -> "restart the server with '" + supervisor.restart("", "") + "'";
            case DOCKER -> "restart the container";
            case KUBERNETES -> "run helm upgrade";
        };
    }

    /** The command that shows where {@code option} is set. */
    String findSetting(final String option) {
        return "grep -rniH " + ShellWord.of(option.replace('_', '.')) + " "
            + (serverFile == null ? Platform.OF_MACHINE.optionFiles() : ShellWord.of(serverFile.toString()));
    }
}
