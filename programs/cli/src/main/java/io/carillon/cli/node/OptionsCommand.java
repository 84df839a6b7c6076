// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.cli.node;

import io.carillon.wsrep.options.OptionGuide;
import java.io.PrintStream;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code carillon options}: what may be in {@code wsrep_provider_options}. */
@Command(name = "options", mixinStandardHelpOptions = true,
    description = "Explains what may be in wsrep_provider_options: defaults, units, and what differs from Galera.",
    footer = {"", "Examples:",
        "  $ carillon options gcs.fc"})
public final class OptionsCommand implements Callable<Integer> {
    private static final int NONE = 1;

    @Parameters(arity = "0..1", paramLabel = "PART", defaultValue = "", description = "Only options with this in their name.")
    private String part;

    @Spec
    private CommandSpec spec;

    private final PrintStream out;

    /** As the command line has it. */
    OptionsCommand() {
        this(System.out);
    }

    OptionsCommand(final PrintStream out) {
        this.out = out;
    }

    @Override
    public Integer call() {
        final String wanted = part.toLowerCase(Locale.ROOT);
        final List<OptionGuide.Entry> entries = OptionGuide.all().stream().filter(entry -> entry.name().contains(wanted)).toList();
        for (final OptionGuide.Entry entry : entries) {
            out.printf("%-34s %s%n", entry.name() + " = " + entry.standard(),
                "(" + entry.unit() + (entry.dynamic() ? "; at run time" : "") + ") " + entry.here());
            if (!entry.note().isEmpty()) {
                out.println("    " + entry.note().replaceAll("\\[([^]]+)]\\([^)]+\\)", "$1").replace("`", ""));
            }
        }
        out.flush();
        if (entries.isEmpty()) {
            final List<String> nearest = OptionGuide.nearest(wanted);
            spec.commandLine().getErr().println("carillon: no option has '" + part + "' in its name"
                + (nearest.isEmpty() ? "; 'carillon options' shows all" : "; did you mean " + String.join(", ", nearest) + "?"));
            return NONE;
        }
        return 0;
    }
}
