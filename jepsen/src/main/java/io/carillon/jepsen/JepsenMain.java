// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.jepsen;

import io.carillon.jepsen.database.Refusal;
import io.carillon.jepsen.history.HistoryFileException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.ClosedByInterruptException;
import java.nio.file.NoSuchFileException;
import picocli.CommandLine.Command;
import picocli.CommandLine;

/** The command {@code carillon-jepsen}. */
@Command(name = "carillon-jepsen", mixinStandardHelpOptions = true, versionProvider = JepsenMain.Version.class,
    description = "Tests what a replicated database promises while things go wrong, and judges recorded histories.",
    subcommands = {RunCommand.class, CheckCommand.class})
public final class JepsenMain {
    static final class Version implements CommandLine.IVersionProvider {
        @Override
        public String[] getVersion() {
            final String version = JepsenMain.class.getPackage().getImplementationVersion();
            return new String[] {"carillon-jepsen " + (version == null ? "(not packaged)" : version)};
        }
    }

    private JepsenMain() {
    }

    /** Ends with 0 if all promises were kept, 1 if one was not, 2 if that could not be found out. */
    public static void main(final String[] arguments) {
        final String[] expanded;
        try {
            expanded = ArgumentFiles.expanded(arguments);
        } catch (final IOException e) {
            System.err.println("carillon-jepsen: " + e.getMessage());
            System.exit(2);
            return;
        }
        System.exit(new CommandLine(new JepsenMain()).setCaseInsensitiveEnumValuesAllowed(true)
            .setExecutionExceptionHandler((exception, commandLine, parsed) -> {
                if (isInterruption(exception)) {
                    commandLine.getErr().println("carillon-jepsen: interrupted");
                    return 2;
                }
                commandLine.getErr().println("carillon-jepsen: "
                    + (exception instanceof NoSuchFileException ? "there is no file " : "") + exception.getMessage());
                final boolean isOfTheUser = exception instanceof IllegalStateException || exception instanceof HistoryFileException
                    || exception instanceof IOException || exception instanceof UncheckedIOException || exception instanceof Refusal;
                if (!isOfTheUser) {
                    exception.printStackTrace(commandLine.getErr());
                }
                return 2;
            }).execute(expanded));
    }

    /** Somebody ended the run: where it was then is of no interest. */
    private static boolean isInterruption(final Throwable exception) {
        return exception != null && (exception instanceof InterruptedException || exception instanceof ClosedByInterruptException
            || isInterruption(exception.getCause()));
    }
}
