// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/** What holds for every command, also for one that is added later. */
final class CommandTreeTest {
    private static final Pattern SHELL_WORD = Pattern.compile("'[^']*'|\\S+");
    /** These ask no running node, or find it by the option files of the machine's own server. */
    private static final Set<String> WITHOUT_NODE =
        Set.of("carillon", "options", "self-test", "demo", "version", "help", "arbitrator", "run", "backup", "init", "join", "secure");
    private static final Set<String> SERVICES_OF_A_NODE = Set.of("sidecar", "endpoint", "address");
    private static final List<CommandHelp> COMMANDS = withSubcommands(new CommandHelp(CommandTree.whole().getCommandSpec())).toList();

    private static Stream<CommandHelp> withSubcommands(final CommandHelp command) {
        return Stream.concat(Stream.of(command), command.subcommands().stream().flatMap(CommandTreeTest::withSubcommands));
    }

    /** The words after "carillon", up to a pipe. */
    private static String[] arguments(final String line) {
        return SHELL_WORD.matcher(line).results().map(word -> word.group().replace("'", "")).skip(1).takeWhile(word -> !word.equals("|"))
            .toArray(String[]::new);
    }

    private static String output(final int status, final String line) {
        final StringWriter said = new StringWriter();
        final PrintWriter writer = new PrintWriter(said, true);
        assertEquals(status, CommandTree.toRun(arguments(line)).setOut(writer).setErr(writer).execute(arguments(line)), said::toString);
        return said.toString();
    }

    @Test
    void everyCommandShowsExamplesThatItParses() {
        assertTrue(COMMANDS.size() > 25, "only " + COMMANDS.size() + " commands");
        for (final CommandHelp command : COMMANDS) {
            assertFalse(command.examples().isEmpty(), command.pageName() + " has no example");
            for (final String example : command.examples()) {
                final CommandLine parsed = CommandTree.toRun(arguments(example)).parseArgs(arguments(example)).asCommandLineList()
                    .getLast();
                assertTrue(command.isRoot() || command.pageName().equals(parsed.getCommandSpec().qualifiedName("-")), example);
                assertTrue(command.spec().commandLine().getUsageMessage().contains("$ " + example + "\n"), "the help wraps " + example);
            }
        }
    }

    @Test
    void everyCommandIsToldItsNodeAndItsLoginByTheSameOptions() {
        for (final CommandHelp command : COMMANDS) {
            final String name = command.spec().name();
            final Set<String> options = command.spec().optionsMap().keySet();
            if (!WITHOUT_NODE.contains(name)) {
                assertTrue(options.containsAll(Set.of("--dir", "--state")), command.pageName());
                assertTrue(options.contains("--socket") || SERVICES_OF_A_NODE.contains(name), command.pageName());
            }
            assertEquals(Set.of("check", "repair", "alter", "doctor", "undo", "init", "join", "secure").contains(name),
                options.containsAll(Set.of("--defaults-file", "--user", "--ask-password", "--ssl-ca", "--ssl-mode")), command.pageName());
        }
    }

    @Test
    void theHelpListsEveryCommandOnceUnderItsTask() {
        final List<String> help = output(0, "carillon --help").lines().toList();
        assertEquals(List.of("Setup:", "Inspection:", "Changes:", "Backup and recovery:", "Services:", "Examples:"),
            help.stream().filter(line -> line.endsWith(":")).toList());
        assertEquals(COMMANDS.getFirst().subcommands().stream().map(command -> command.spec().name()).toList(),
            help.stream().filter(line -> line.matches(" {2}[a-z].*")).map(line -> line.strip().split(" ")[0]).toList());
        assertEquals(List.of(), help.stream().filter(line -> line.length() > 80).toList());
    }

    @Test
    void theCommandHelpReachesSubcommands() {
        assertEquals(output(0, "carillon endpoint kill --help"), output(0, "carillon help endpoint kill"));
        assertTrue(output(0, "carillon help endpoint").contains("\n  sessions "));
    }

    @Test
    void aMistakeNamesTheHelpAndNeverRepeatsAPassword() {
        assertTrue(output(2, "carillon ring --nosuch").contains("'--nosuch'. See carillon ring --help"));
        assertTrue(output(2, "carillon staus").contains("carillon status"));
        for (final String command : List.of("check", "alter", "doctor")) {
            final String said = output(2, "carillon " + command + " --password=swordfish");
            assertTrue(said.contains("--ask-password") && !said.contains("swordfish"), said);
        }
    }
}
