// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.cli.backup;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.carillon.backup.base.BaseTaker;
import io.carillon.backup.base.ServerUser;
import io.carillon.backup.base.StepProgress;
import io.carillon.backup.repository.BaseFacts;
import io.carillon.backup.repository.BaseManifest;
import io.carillon.cli.node.NodeAddress;
import io.carillon.sidecar.admin.AdminSocket;
import io.carillon.sidecar.backup.CloneSweeper;
import io.carillon.sidecar.monitor.Units;
import io.carillon.sql.LoginOptions;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code carillon backup now}: its command line. */
@Command(name = "now", mixinStandardHelpOptions = true, description = {
    "Takes a base of this machine's node, while clients write.",
    "It succeeds only when the base has been read back and can be restored. Run it as root or as the server's user."},
    footer = {"", "Examples:",
        "  $ carillon backup now"})
final class BackupNowCommand implements Callable<Integer> {
    private static final Duration PARENT_LOOK_PERIOD = Duration.ofMillis(250);

    @Mixin
    private final NodeAddress node = new NodeAddress();

    @Option(names = "--quiet", description = "Prints only errors, and gives up when the process that has started it exits.")
    private boolean quiet;

    @Option(names = "--json", description = "Prints the result as JSON.")
    private boolean json;

    @Option(names = CloneSweeper.OPTION, hidden = true, description = "Only removes what a killed base has left.")
    private boolean cleansUp;

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (quiet) {
            exitWithParent();
        }
        final Path state = PlaceOptions.stateDirectory(node);
        final Path socket = AdminSocket.of(state);
        if (Files.exists(socket) && !ServerUser.owning(socket).isOwn()) {
            return runAs(ServerUser.owning(socket), state);
        }
        if (cleansUp) {
            BaseTaker.cleanUp(state);
            return 0;
        }
        final StepProgress progress = new StepProgress(quiet ? new PrintWriter(Writer.nullWriter()) : spec.commandLine().getErr(),
            LoginOptions.terminal().isPresent());
        final BaseManifest base;
        try {
            base = BaseTaker.take(state, progress);
        } catch (final IOException failure) {
            // The archiver shows only the last line, and the message of a file's error is only its path.
            throw new IOException((failure instanceof FileSystemException ? failure.toString() : String.valueOf(failure.getMessage()))
                .replace('\n', ' '), failure);
        } finally {
            progress.clear();
        }
        print(base);
        return 0;
    }

    /** Root must not open files on the word of a sidecar, and must leave no objects that the archiver cannot expire. */
    private int runAs(final ServerUser owner, final Path state) throws IOException, InterruptedException {
        final Path launcher = Path.of(System.getProperty("carillon.launcher", "/usr/bin/carillon")).toRealPath();
        final List<String> words = Stream.concat(Stream.of(launcher.toString(), "backup", "now", "--dir=" + state),
            Stream.of("--quiet", "--json", CloneSweeper.OPTION).filter(spec.commandLine().getParseResult()::hasMatchedOption)).toList();
        return owner.command(words).inheritIO().start().waitFor();
    }

    /** A process whose parent exits gets another one. The kernel then ends the tools, and the sidecar has a clone removed. */
    private static void exitWithParent() {
        final Optional<Long> parent = ProcessHandle.current().parent().map(ProcessHandle::pid);
        Thread.ofPlatform().daemon().name("parent-watch").start(() -> {
            while (ProcessHandle.current().parent().map(ProcessHandle::pid).equals(parent)) {
                LockSupport.parkNanos(PARENT_LOOK_PERIOD.toNanos());
            }
            Runtime.getRuntime().halt(1);
        });
    }

    private void print(final BaseManifest base) {
        final PrintWriter out = spec.commandLine().getOut();
        final BaseFacts facts = base.facts();
        if (json) {
            out.println(new ObjectMapper().createObjectNode().put("id", base.id()).put("branch", base.branch().toString())
                .put("node", facts.node()).put("seqno", facts.seqno()).put("consistentSeqno", facts.consistentSeqno())
                .put("dataBytes", facts.dataBytes()).put("storedBytes", base.storedBytes()));
        } else if (!quiet) {
            out.println("The base " + base.id() + " can be restored, from seqno " + facts.consistentSeqno() + " on. It has "
                + Units.bytes(facts.dataBytes()) + ", stored as " + Units.bytes(base.storedBytes()) + ".");
        }
        out.flush();
    }
}
