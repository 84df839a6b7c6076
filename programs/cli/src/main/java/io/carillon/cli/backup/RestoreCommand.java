// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.cli.backup;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.carillon.backup.base.ServerUser;
import io.carillon.backup.base.StepProgress;
import io.carillon.backup.feed.FeedGapException;
import io.carillon.backup.place.PlaceSettings;
import io.carillon.backup.place.UnreadableObjectException;
import io.carillon.backup.repository.RestoreTarget;
import io.carillon.backup.restore.MachineSettings;
import io.carillon.backup.restore.Restore;
import io.carillon.backup.restore.RestoreHalt;
import io.carillon.backup.restore.RestoreRequest;
import io.carillon.backup.restore.RestoreRequest.Mode;
import io.carillon.backup.restore.RestoreRequest.Setup;
import io.carillon.backup.restore.RestoreResult;
import io.carillon.backup.time.TimeText;
import io.carillon.cli.node.NodeAddress;
import io.carillon.doctor.setup.FileTrust;
import io.carillon.service.cli.Terminal;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code carillon restore}. */
@Command(name = "restore", mixinStandardHelpOptions = true, description = {
    "Restores a backup into an empty data directory: to its end, to a time or to a seqno.",
    "It checks first, and never overwrites data. After an interruption the same command continues. No node starts on the data before the "
        + "restore has finished."},
    exitCodeListHeading = "%nExit status:%n", exitCodeList = {"0:the data is restored, or --finish has ended this standby",
        "1:a check or the restore has failed", "2:the command line is wrong", "3:the standby cannot follow without the operator"},
    footer = {"", "Examples:",
        "  $ carillon restore --until '10 minutes ago' --dry-run",
        "  $ carillon restore --from /mnt/backup --before 5012 --datadir /srv/restored",
        "  $ carillon restore --before 5012 --table shop.orders --into rescued",
        "  $ carillon restore --from /mnt/backup --follow --delay 1h",
        "  $ carillon restore --finish --before 5012"})
public final class RestoreCommand implements Callable<Integer> {
    private static final int NEEDS_OPERATOR = 3;
    private static final int HIGHEST_PORT = 65_535;

    @Spec
    private CommandSpec spec;

    @Mixin
    private final NodeAddress node = new NodeAddress();

    @Mixin
    private final PlaceOptions place = new PlaceOptions();

    @Mixin
    private final TargetOptions target = new TargetOptions();

    @Mixin
    private final TableRestore table = new TableRestore();

    @Option(names = "--datadir", paramLabel = "DIR", description = "An empty directory for the data; default: datadir of my.cnf.")
    private @Nullable Path dataDirectory;

    @Option(names = "--server-program", paramLabel = "PATH", description = "A mariadbd or mysqld of the backup's series.")
    private @Nullable Path serverProgram;

    @Option(names = "--base", paramLabel = "ID", description = "The base to begin with; default: the newest one before the target.")
    private String base = "";

    @Option(names = "--accept", paramLabel = "SEQNO", split = ",", description = "Continues after DDL that ends unlike in the cluster.")
    private Set<Long> accepted = new TreeSet<>();

    @Option(names = "--skip", paramLabel = "SEQNO", split = ",", description = "Leaves out a write set at which the restore has stopped.")
    private Set<Long> skipped = new TreeSet<>();

    @Option(names = "--follow", description = "Runs a standby, which applies what is archived and answers reads.")
    private boolean follows;

    @Option(names = "--delay", paramLabel = "DURATION", description = "Keeps the standby so far behind, such as 1h.")
    private @Nullable String delay;

    @Option(names = "--port", paramLabel = "N", description = "The standby's port; default: that of my.cnf in its datadir, else none.")
    private int port;

    @Option(names = "--finish", description = "Stops the standby, and brings its data to the target or the archive's end.")
    private boolean finishes;

    @Option(names = "--as-is", description = "With --finish: applies nothing more, and needs no archive.")
    private boolean isAsIs;

    @Option(names = "--dry-run", description = "Only checks, and shows what would be restored.")
    private boolean isDryRun;

    @Option(names = "--json", description = "Prints the result as JSON.")
    private boolean isJson;

    @Parameters(paramLabel = "SERVER_OPTION", description = "After --: options for the restore's server, or its --defaults-file=PATH.")
    @SuppressWarnings("FieldCanBeFinal") // picocli sets it
    private List<String> serverOptions = new ArrayList<>();

    @Override
    public Integer call() throws IOException {
        requireSense();
        final StepProgress progress = new StepProgress(spec.commandLine().getErr(), Terminal.detect().hasColour());
        try {
            if (table.isGiven()) {
                table.run(new TableRestore.Order(node, place, target.target(), base, serverProgram, serverOptions, accepted, skipped,
                    isDryRun, isJson), progress, spec.commandLine().getOut());
            } else {
                restore(progress);
            }
            return 0;
        } catch (final AccessDeniedException denied) {
            throw new IOException("this user may not use " + denied.getFile() + ". Run the command as root or as the server's user, or "
                + "name another directory with --datadir", denied);
        } catch (final RestoreHalt | FeedGapException | UnreadableObjectException halt) {
            if (!follows) {
                throw halt;
            }
            spec.commandLine().getErr().println("carillon: the standby cannot follow: " + halt.getMessage() + (halt instanceof RestoreHalt
                ? "" : "\nBegin a new standby in an empty directory, or take this one's data with carillon restore --finish --as-is"));
            return NEEDS_OPERATOR;
        } finally {
            progress.clear();
        }
    }

    private void restore(final StepProgress progress) throws IOException {
        final Path configured = MachineSettings.read(serverOptions).dataDirectory();
        final Path data = Objects.requireNonNullElse(dataDirectory, configured).toAbsolutePath().normalize();
        final Mode mode = follows ? Mode.FOLLOW : isAsIs ? Mode.FINISH_AS_IS : finishes ? Mode.FINISH : Mode.RESTORE;
        final Restore restore = new Restore(new RestoreRequest(mode, setup(data), place.branchText(), base, target.target(),
            target.timeText(), accepted, skipped, delay(), port), data, progress);
        final RestoreResult result = isDryRun ? restore.plan() : restore.run();
        final PrintWriter out = spec.commandLine().getOut();
        if (isJson) {
            out.println(new ObjectMapper().valueToTree(result).toPrettyString());
        } else {
            (isDryRun ? RestoreReport.ofPlan(result) : RestoreReport.of(result, configured)).stream().map(Terminal::printable)
                .forEach(out::println);
        }
        out.flush();
    }

    private Duration delay() {
        return delay == null ? Duration.ZERO : TimeText.duration(delay);
    }

    private void requireSense() {
        try {
            final boolean hasTarget = !(target.target() instanceof RestoreTarget.End);
            refuseIf(follows && (finishes || hasTarget), "--follow has no end. Give --finish and its target to a second command");
            refuseIf(!follows && (delay != null || port != 0), "--delay and --port need --follow");
            refuseIf(isAsIs && (!finishes || hasTarget || isDryRun), "--as-is needs --finish, and goes with no target and no --dry-run");
            refuseIf(table.isGiven() && !table.isComplete(), "restoring one table needs both --table and --into");
            refuseIf(table.isGiven() && (follows || finishes || dataDirectory != null),
                "--table copies into the running cluster, and goes with none of --datadir, --follow and --finish");
            refuseIf(port < 0 || port > HIGHEST_PORT, port + " is no port");
            refuseIf(serverOptions.stream().anyMatch(option -> !option.startsWith("--")),
                "a word belongs to no option. Put quotes around a time, and write the server's options as --name=value after --");
            delay();
        } catch (final IllegalArgumentException wrong) {
            throw new ParameterException(spec.commandLine(), wrong.getMessage(), wrong);
        }
    }

    private void refuseIf(final boolean isWrong, final String why) {
        if (isWrong) {
            throw new ParameterException(spec.commandLine(), why);
        }
    }

    /** What --finish is not told, it takes from the standby's command. */
    private Setup setup(final Path data) throws IOException {
        final Optional<Setup> earlier = Restore.setupIn(data);
        final String program = serverProgram == null ? "" : serverProgram.toAbsolutePath().toString();
        if (!finishes) {
            return new Setup(absolute(place.settings(node)), place.allowsClear(), program, serverOptions);
        }
        final Setup standby = earlier.orElseThrow(
            () -> new IOException(data + " has no standby to finish. Name its directory with --datadir"));
        return new Setup(absolute(place.isGiven() ? place.settings(node) : place.withNamedFiles(standby.place())),
            place.allowsClear() || standby.allowsClear(), program.isEmpty() ? trusted(standby.serverProgram()) : program,
            serverOptions.isEmpty() ? standby.serverOptions() : serverOptions);
    }

    /** The server's user can change what a data directory remembers, and must not choose the programs that root runs. */
    private static String trusted(final String program) throws IOException {
        if (program.isEmpty() || ServerUser.usual().isOwn()) {
            return program;
        }
        final Path real = Path.of(program).toRealPath();
        if (!FileTrust.isSafeFromOtherUsers(real) || !(real.endsWith("mariadbd") || real.endsWith("mysqld"))) {
            throw new IOException("the standby's server is " + program + ", which root runs only if --server-program names it");
        }
        return real.toString();
    }

    /** The command that finishes may have another working directory. */
    private static PlaceSettings absolute(final PlaceSettings settings) {
        return new PlaceSettings(absolute(settings.place()), absolute(settings.keyFile()), absolute(settings.s3File()));
    }

    private static String absolute(final String name) {
        return name.isEmpty() || name.contains("://") ? name : Path.of(name).toAbsolutePath().toString();
    }
}
