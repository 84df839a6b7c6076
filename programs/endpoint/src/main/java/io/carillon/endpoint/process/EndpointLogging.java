// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.process;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.Configurator;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.IThrowableProxy;
import ch.qos.logback.classic.spi.StackTraceElementProxy;
import ch.qos.logback.core.AppenderBase;
import ch.qos.logback.core.spi.ContextAwareBase;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import org.jspecify.annotations.Nullable;

/** Log lines go to the standard error output, with time and level; to systemd's journal as it wants them. Logback finds it as a service. */
public final class EndpointLogging extends ContextAwareBase implements Configurator {
    private static final Path STANDARD_ERROR = Path.of("/proc/self/fd/2");

    @Override
    public ExecutionStatus configure(final LoggerContext context) {
        final Lines lines = new Lines(isJournal(System.getenv("JOURNAL_STREAM")));
        lines.setContext(context);
        lines.setName("lines");
        lines.start();
        final Logger root = context.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME);
        root.setLevel(Level.INFO);
        root.addAppender(lines);
        context.getLogger("io.netty").setLevel(Level.WARN);
        return ExecutionStatus.DO_NOT_INVOKE_NEXT_IF_ANY;
    }

    /** {@code stream} is device and inode of the journal's socket: the standard error output may have been sent elsewhere since. */
    private static boolean isJournal(final @Nullable String stream) {
        try {
            return stream != null
                && stream.equals(Files.getAttribute(STANDARD_ERROR, "unix:dev") + ":" + Files.getAttribute(STANDARD_ERROR, "unix:ino"));
        } catch (final IOException e) {
            return false;
        }
    }

    /** One event as text; see {@code sd-daemon(3)} for the journal's prefix. */
    static String line(final ILoggingEvent event, final boolean forJournal) {
        final StringBuilder text = new StringBuilder(200);
        if (forJournal) {
            text.append('<').append(priority(event.getLevel())).append('>');
        } else {
            text.append(Instant.ofEpochMilli(event.getTimeStamp()).truncatedTo(ChronoUnit.MILLIS)).append(' ').append(event.getLevel())
                .append(' ');
        }
        text.append(event.getFormattedMessage());
        for (IThrowableProxy cause = event.getThrowableProxy(); cause != null; cause = cause.getCause()) {
            text.append(": ").append(cause.getClassName()).append(": ").append(cause.getMessage());
            for (final StackTraceElementProxy frame : cause.getStackTraceElementProxyArray()) {
                text.append("\n    ").append(frame.getSTEAsString());
            }
        }
        return text.toString();
    }

    private static int priority(final Level level) {
        return switch (level.toInt()) {
            case Level.ERROR_INT -> 3;
            case Level.WARN_INT -> 4;
            case Level.INFO_INT -> 6;
            default -> 7;
        };
    }

    private static final class Lines extends AppenderBase<ILoggingEvent> {
        private final boolean forJournal;

        Lines(final boolean forJournal) {
            this.forJournal = forJournal;
        }

        @Override
        protected void append(final ILoggingEvent event) {
            System.err.println(line(event, forJournal));
        }
    }
}
