// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.cli.sql;

import ch.qos.logback.classic.LoggerContext;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.carillon.doctor.AdviceText;
import io.carillon.doctor.SessionOpener;
import io.carillon.doctor.checks.Advice;
import io.carillon.doctor.checks.Examination;
import io.carillon.doctor.checks.Remedies;
import io.carillon.doctor.program.OptionReading;
import io.carillon.doctor.program.ServerProgram;
import io.carillon.doctor.setup.ExaminedMachine;
import io.carillon.doctor.setup.FileTrust;
import io.carillon.doctor.setup.NodeConfiguration;
import io.carillon.doctor.setup.ServerSession;
import io.carillon.endpoint.process.EndpointSettings;
import io.carillon.service.cli.Terminal;
import io.carillon.service.process.Quickstart;
import io.carillon.service.process.ServerOptions;
import io.carillon.service.process.StateDirectories;
import io.carillon.service.process.UnixSockets;
import io.carillon.sidecar.admin.AdminSocket;
import io.carillon.sidecar.monitor.Level;
import io.carillon.sql.ChosenServers;
import io.carillon.sql.LoginOptions;
import io.carillon.sql.ServerAddress;
import io.carillon.sql.SqlAccount;
import io.carillon.wsrep.text.Supervisor;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code carillon doctor}: its command line. */
@Command(name = "doctor", sortOptions = false, usageHelpWidth = 120, abbreviateSynopsis = true,
    description = "Looks for mistakes in the setup of this machine's node, whether it runs or not: configuration, ports, names, disks, "
        + "clocks, certificates, AppArmor, versions, tables, and settings that differ between nodes. It changes nothing. "
        + "Run it as root, or as the server's user.",
    exitCodeListHeading = "Exit status:%n", exitCodeOnExecutionException = 3, exitCodeList = {
        "0:No error and no warning was found.", "1:There is an error or a warning.", "2:The command line is wrong.",
        "3:The server's option files cannot be read, or this user cannot examine the node."},
    footer = {"", "Examples:",
        "  $ carillon doctor",
        "  $ carillon doctor --galera",
        "  $ carillon doctor --server-program /opt/mariadb/bin/mariadbd"})
@SuppressWarnings({"FieldCanBeFinal", "UnusedVariable"}) // picocli sets the options, and reads the one for help
public final class DoctorCommand implements Callable<Integer> {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final int UNREADABLE = 3;

    @Parameters(paramLabel = "NODE", description = "HOST[:PORT], or the path of a server's socket, for the checks that need SQL. "
        + "Default: the server on this machine, and the members that it knows.")
    private List<String> addresses = new ArrayList<>();

    @Option(names = "--galera", description = "Tell a running Galera cluster what a move to Carillon would meet.")
    private boolean movesFromGalera;

    @Option(names = "--server-config", paramLabel = "FILE", description = "The server's my.cnf; default: the files that the server reads.")
    private @Nullable Path serverFile;

    @Option(names = "--server-program", paramLabel = "FILE", description = "The mariadbd or mysqld that the next start will run, such as "
        + "that of a new version; default: the installed one.")
    private @Nullable Path programFile;

    @Option(names = "--sidecar-config", paramLabel = "FILE", defaultValue = "/etc/carillon/carillon.conf",
        description = "The file of a standalone sidecar; default: ${DEFAULT-VALUE}.")
    private Path sidecarFile;

    @Option(names = "--endpoint-config", paramLabel = "FILE", description = "The endpoint's file; default: /etc/carillon/endpoint.conf.")
    private @Nullable Path endpointFile;

    // The default differs from that of NodeOptions, because the doctor also examines a node that has never run.
    @Option(names = {"--dir", "--state"}, paramLabel = "DIR",
        description = "State directory of the node; default: as its configuration says.")
    private @Nullable Path state;

    @Option(names = "--socket", paramLabel = "PATH", description = "The node's admin socket, in place of its state directory.")
    private @Nullable Path adminSocket;

    @Mixin
    private LoginOptions login = new LoginOptions();

    @Option(names = "--json", description = "Print one JSON document.")
    private boolean json;

    @Option(names = {"-h", "--help"}, usageHelp = true, description = "Show this help.")
    private boolean help;

    @CommandLine.Spec
    private CommandLine.Model.CommandSpec spec;

    @Override
    public Integer call() throws IOException, SQLException {
        // The classes that read the node's files would log as if the node started.
        if (LoggerFactory.getILoggerFactory() instanceof LoggerContext logging) {
            logging.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME).detachAndStopAllAppenders();
        }
        if (adminSocket != null) {
            state = adminSocket.toAbsolutePath().resolveSibling("");
        }
        final Optional<Path> startedWith = state == null || serverFile != null ? Optional.empty() : defaultsFileOf(state);
        final NodeConfiguration node;
        try {
            if (startedWith.isPresent() && FileTrust.isSafeFromOtherUsers(startedWith.get())) {
                serverFile = startedWith.get();
            }
            node = configuration();
        } catch (final IOException e) {
            System.err.println("carillon: the server's option files cannot be read: " + e.getMessage()
                + ". Install the database server first, or name its file with --server-config");
            return UNREADABLE;
        }
        if (state != null && serverFile == null && !movesFromGalera && !node.namesCarillon() && hasNoNode(state)) {
            System.err.println("carillon: " + state + " is not the state directory of a node, and this machine's option files do not name "
                + "Carillon. The state directory is usually DATADIR.carillon. For a node that has never run, use --server-config");
            return UNREADABLE;
        }
        if (!List.of("root", node.user()).contains(System.getProperty("user.name")) && !Files.isWritable(node.stateDirectory())) {
            System.err.println("carillon: only root and user " + node.user() + " can read the node's files. Run the doctor as root"
                + (node.namesCarillon() ? "" : ", or name a node of your own with --dir"));
            return UNREADABLE;
        }
        final Advice advice = new Advice(new Remedies(Supervisor.ofMachine(), serverFile));
        if (startedWith.isPresent() && serverFile == null) {
            advice.unchecked("The server's own option file " + startedWith.get() + ", since another user could change what the doctor "
                + "finds there. The machine's usual files were examined instead. Name that file with --server-config");
        }
        final List<ServerSession> servers = connect(node, advice);
        final ExaminedMachine machine = examine(node, servers, advice);
        Examination.all().forEach(check -> advice.take(check, machine));
        for (final ServerSession server : servers) {
            server.close();
        }
        final String source = serverFile != null ? serverFile.toString()
            : "the option files that the machine's server reads; name another with --server-config";
        System.out.print(!json ? AdviceText.of(advice, source, Terminal.detect())
            : new ObjectMapper().writeValueAsString(Map.of("findings", advice.findings(), "unchecked", advice.unchecked())) + "\n");
        return advice.count(Level.ERROR) + advice.count(Level.WARNING) == 0 ? 0 : 1;
    }

    private static boolean hasNoNode(final Path stateDirectory) {
        return Files.notExists(AdminSocket.of(stateDirectory)) && Files.notExists(stateDirectory.resolve("node.state"));
    }

    /** The option file with which the node's running server was started. The files of ./quickstart are known without asking. */
    private static Optional<Path> defaultsFileOf(final Path stateDirectory) {
        try {
            return Quickstart.runs(stateDirectory.toAbsolutePath()) ? Optional.empty()
                : new NodeServer(AdminSocket.of(stateDirectory)).commandLine().defaultsFile();
        } catch (final IOException stopped) {
            return Optional.empty(); // askSidecar reports it
        }
    }

    /** A node of ./quickstart counts if the operator names it, or if this machine's own server knows nothing of Carillon. */
    private NodeConfiguration configuration() throws IOException {
        final Path endpoint = endpointFile != null ? endpointFile : EndpointSettings.USUAL_FILE;
        final NodeConfiguration usual = NodeConfiguration.of(ServerOptions.read(serverFile), sidecarFile, endpoint, state);
        final Optional<Path> ofQuickstart = serverFile != null || movesFromGalera ? Optional.empty()
            : state != null ? Optional.of(state.toAbsolutePath()).filter(Quickstart::runs)
            : usual.namesCarillon() ? Optional.empty() : StateDirectories.PACKAGED.ofQuickstart(AdminSocket.NAME);
        if (ofQuickstart.isEmpty()) {
            return usual;
        }
        final Path directory = ofQuickstart.get();
        serverFile = directory.resolveSibling("my.cnf");
        state = directory;
        return NodeConfiguration.of(ServerOptions.read(serverFile), sidecarFile,
            endpointFile != null ? endpointFile : directory.resolveSibling("endpoint.conf"), directory);
    }

    private ExaminedMachine examine(final NodeConfiguration written, final List<ServerSession> servers, final Advice advice) {
        final Optional<ServerProgram> program = findProgram(written, servers, advice);
        final OptionReading reading = program.map(found -> readOptions(found, advice)).orElse(OptionReading.NONE);
        final NodeConfiguration node = NodeConfiguration.of(reading.spellOut(written.server()), sidecarFile, written.endpointFile(), state);
        final JsonNode status = askSidecar(node, advice);
        return new ExaminedMachine(node, status, servers, !status.isMissingNode() || UnixSockets.isListening(Path.of(node.socket())),
            movesFromGalera, program, reading);
    }

    private Optional<ServerProgram> findProgram(final NodeConfiguration node, final List<ServerSession> servers, final Advice advice) {
        try {
            final ServerProgram program = programFile != null ? ServerProgram.at(programFile) : ServerProgram.find(node.isMySql(),
                node.server().text("basedir", ""), servers.isEmpty() ? "" : servers.getFirst().variable("basedir"));
            if (program.isMySql() != node.isMySql()) {
                throw new IOException(program.path() + " is " + program.product() + ", and the option files "
                    + (node.isMySql() ? "load" : "do not load") + " Carillon's plugin for MySQL");
            }
            return Optional.of(program);
        } catch (final IOException e) {
            if (programFile != null) {
                throw new CommandLine.ParameterException(spec.commandLine(), "--server-program cannot be examined: " + e.getMessage(), e);
            }
            advice.unchecked("The server's program, and how it reads its options: " + e.getMessage() + ". Name it with --server-program");
            return Optional.empty();
        }
    }

    private OptionReading readOptions(final ServerProgram program, final Advice advice) {
        try {
            final OptionReading reading = program.readOptions(serverFile);
            // A program that is only unpacked looks for plugins where those of the installed version are, or where Carillon's is not.
            if (programFile != null && reading.errors().stream().anyMatch(error -> error.startsWith("Can't open shared library"))) {
                advice.unchecked("Whether " + program.path() + " accepts all options, since it cannot load its plugins from where it is: "
                    + String.join(" ", reading.errors()) + " Run the doctor again when it is installed");
                return new OptionReading(reading.names(), reading.values(), List.of(), List.of());
            }
            return reading;
        } catch (final IOException e) {
            advice.unchecked("How " + program.path() + " reads its options: " + e.getMessage());
            return OptionReading.NONE;
        }
    }

    private JsonNode askSidecar(final NodeConfiguration node, final Advice advice) {
        try {
            return ExaminedMachine.askSidecar(node.stateDirectory());
        } catch (final IOException e) {
            if (!movesFromGalera) {
                advice.unchecked("The state of the cluster: " + e.getMessage());
            }
            return MissingNode.getInstance();
        }
    }

    private List<ServerSession> connect(final NodeConfiguration node, final Advice advice) throws IOException, SQLException {
        try {
            return new SessionOpener(login.account(TIMEOUT), advice)
                .through(addresses.isEmpty() && !login.namesAccount() ? tunnelsOf(node) : Map.of())
                .connect(addresses.isEmpty() ? serversOf(node) : NodeServer.named(login.servers(addresses)));
        } catch (final IllegalArgumentException wrong) {
            throw new CommandLine.ParameterException(spec.commandLine(), wrong.getMessage(), wrong);
        }
    }

    private static Map<ServerAddress, SqlAccount> tunnelsOf(final NodeConfiguration node) {
        try {
            return new SidecarLink(AdminSocket.of(node.stateDirectory())).toOtherServers(TIMEOUT);
        } catch (final IOException stopped) {
            return Map.of(); // askSidecar reports it
        }
    }

    private ChosenServers serversOf(final NodeConfiguration node) {
        final ChosenServers configured = new ChosenServers(List.of(ServerAddress.ofSocket(node.dataDirectory().resolve(node.socket()))));
        try {
            return state == null && !Quickstart.runs(node.stateDirectory()) ? configured
                : new NodeServer(AdminSocket.of(node.stateDirectory())).servers();
        } catch (final IOException stopped) {
            return configured; // askSidecar reports it
        }
    }
}
