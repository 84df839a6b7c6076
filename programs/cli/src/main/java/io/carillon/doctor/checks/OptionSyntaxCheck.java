// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.doctor.checks;

import io.carillon.doctor.program.OptionReading;
import io.carillon.doctor.setup.ExaminedMachine;
import java.nio.file.Path;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The lines of my.cnf that the server's program rejects, or reads otherwise than their writer has meant. */
final class OptionSyntaxCheck implements Examination {
    /** The options of MySQL's components, of the provider, and of the plugins whose files have other names than their options. */
    private static final Pattern OF_EXTENSIONS = Pattern.compile("\\w+\\..*|(wsrep_provider(?=_(?!opt))|rpl_semi_sync|sql_error_log).*");

    @Override
    public String subject() {
        return "configuration";
    }

    @Override
    public void run(final ExaminedMachine machine, final Advice advice) {
        final OptionReading reading = machine.reading();
        if (!reading.errors().isEmpty()) {
            advice.error("The server would not start. Its program says: " + String.join(" ", reading.errors()),
                "Correct " + advice.remedies().optionFile() + ", and run the doctor again.", "");
        }
        for (final String name : reading.unknown()) {
            if (!mayBeOfInstalledPlugin(machine, name)) {
                advice.warning("The server has no option " + name + ". With a misspelt option it would not start.", "Correct or remove that"
                    + " line of " + advice.remedies().optionFile() + ". This finds it:", advice.remedies().findSetting(name));
            } else if (machine.servers().isEmpty() || !machine.servers().getFirst().hasVariable(name)) {
                advice.unchecked("The option " + name + ": the server starts with it only if an installed plugin has that option");
            }
        }
        machine.configuration().server().values().forEach((name, lines) -> {
            if ("FALSE".equals(reading.values().get(name)) && !lines.getLast().matches("(?i)on|1|true|off|0|false|no?|disabled?|")) {
                advice.warning("The server reads " + name + " = " + lines.getLast() + " as OFF. Only ON, TRUE and 1 turn an option on.",
                    "Write ON or OFF in " + advice.remedies().optionFile() + ". This finds the line:", advice.remedies().findSetting(name));
            }
        });
    }

    /** The program was asked without the node's data, where INSTALL PLUGIN keeps its list. */
    private static boolean mayBeOfInstalledPlugin(final ExaminedMachine machine, final String name) {
        final String option = name.replaceFirst("^(skip_|disable_|enable_)?(plugin_)?", "");
        return OF_EXTENSIONS.matcher(option).matches()
            || Stream.ofNullable(Path.of(machine.setting("plugin_dir", "")).toFile().list()).flatMap(Stream::of)
                .filter(file -> file.endsWith(".so")).map(file -> file.replaceAll("^(ha|auth|mysql)_|\\.so$", ""))
                .anyMatch(option::startsWith);
    }
}
