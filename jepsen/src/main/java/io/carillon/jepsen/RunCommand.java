// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.jepsen;

import io.carillon.jepsen.checker.InnoDbLevel;
import io.carillon.jepsen.checker.Model;
import io.carillon.jepsen.cluster.AddressCluster;
import io.carillon.jepsen.cluster.Cluster;
import io.carillon.jepsen.cluster.EndpointCluster;
import io.carillon.jepsen.cluster.GivenCluster;
import io.carillon.jepsen.cluster.MariaDbCluster;
import io.carillon.jepsen.cluster.MixedCluster;
import io.carillon.jepsen.cluster.MySqlCluster;
import io.carillon.jepsen.ddl.DdlFault;
import io.carillon.jepsen.environment.ContainerEnvironment;
import io.carillon.jepsen.environment.Environment;
import io.carillon.jepsen.environment.LoopbackEnvironment;
import io.carillon.jepsen.environment.Machines;
import io.carillon.jepsen.environment.NamespaceEnvironment;
import io.carillon.jepsen.environment.NodeClocks;
import io.carillon.jepsen.environment.NodeDisks;
import io.carillon.jepsen.environment.ShellCommands;
import io.carillon.jepsen.history.HistoryWriter;
import io.carillon.jepsen.history.Operation;
import io.carillon.jepsen.nemesis.Fault;
import io.carillon.jepsen.nemesis.Schedule;
import io.carillon.jepsen.report.HtmlReport;
import io.carillon.jepsen.run.AnsweredSeconds;
import io.carillon.jepsen.run.TestRun;
import io.carillon.jepsen.store.StoreCluster;
import io.carillon.jepsen.workload.Finding;
import io.carillon.jepsen.workload.Load;
import io.carillon.jepsen.workload.TransactionStyle;
import io.carillon.jepsen.workload.Workload;
import io.carillon.wsrep.text.SavedText;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code carillon-jepsen run}: a cluster, clients, faults, a verdict. */
@Command(name = "run", mixinStandardHelpOptions = true, sortOptions = false, showDefaultValues = true,
    description = "Starts a cluster, lets clients work on all nodes while faults happen, and judges what they saw.")
final class RunCommand implements Callable<Integer> {
    private static final Path DISTRIBUTION = Path.of(System.getProperty("carillon.distribution", ".")).toAbsolutePath();

    private static final Path GALERA = Path.of("libgalera_smm.so");
    private static final long CLOSE_WITHIN_S = 30;
    private static final int KEYS_MAX = 100_000;
    private static final int BALLAST_ROWS_MAX = 10_000_000;

    enum Where { PROCESSES, NAMESPACES, CONTAINERS }

    @Spec
    private CommandSpec spec;

    @ArgGroup(multiplicity = "1")
    private Tested tested;

    static final class Tested {
        @Option(names = "--provider", paramLabel = "FILE", description = "MariaDB servers with this wsrep provider, Carillon's or"
            + " another one. Under root the servers run as user mysql, who must be able to read it.")
        private Path provider;

        @Option(names = "--mysql", paramLabel = "DIR", description = "Stock MySQL servers from the directory that has bin/mysqld, with the"
            + " plugin of this distribution. Under root, user mysql must be able to read both.")
        private Path mysql;

        @Option(names = "--hosts", split = ",", paramLabel = "HOST:PORT", description = "Servers that run already, of any kind that speaks"
            + " MySQL's protocol; without faults.")
        private List<String> hosts;

        @Option(names = "--embedded", description = "Carillon's embedded store, without servers.")
        private boolean embedded;
    }

    @Option(names = "--mixed", description = "With --mysql: half of the nodes are MariaDB. Needs four or more.")
    private boolean mixed;

    @Option(names = "--endpoints", paramLabel = "WRITERS", description = "Clients connect through a Carillon endpoint beside each server,"
        + " with these writers: ${COMPLETION-CANDIDATES}. Sidecars outlive their servers, and faults leave endpoints running.")
    private EndpointCluster.Writers endpoints;

    @Option(names = "--address", description = "Clients connect to a writer address that 'carillon address' moves, and its holders are"
        + " watched. Needs --where namespaces.")
    private boolean movesAddress;

    @Option(names = "--login", defaultValue = "user=root", paramLabel = "OPTIONS", description = "For --hosts: options of the JDBC"
        + " address, such as 'user=me'. With a password, write the whole option into a file and give '@FILE': others can see what a command"
        + " was given.")
    private String login;

    @Option(names = "--isolation", paramLabel = "LEVEL", description = "Of the clients' transactions: ${COMPLETION-CANDIDATES}. Without it"
        + " they have the server's default, which is taken for repeatable-read. The embedded store gives snapshots for that level.")
    private Isolation isolation;

    @Option(names = "--serializable", description = "The same as --isolation serializable.")
    private boolean serializable;

    @Option(names = "--options", defaultValue = "", description = "Provider options of the embedded store.")
    private String options;

    @Option(names = "--directory", paramLabel = "DIR", description = "Data of the nodes and what the run leaves; it is emptied first.")
    private Path directory = Directories.usual();

    @Option(names = "--where", defaultValue = "processes", description = "Where nodes run: ${COMPLETION-CANDIDATES}.")
    private Where where;

    @Option(names = "--nodes", defaultValue = "3", description = "Number of nodes.")
    private int nodes;

    @Option(names = "--workload", defaultValue = "append", description = "What clients do: ${COMPLETION-CANDIDATES}.")
    private Load load;

    @Option(names = "--keys", paramLabel = "N", description = "Clients spread over so many keys, and seldom conflict. Without it they"
        + " contend for ten.")
    private Integer keys;

    @Option(names = "--declare-read-only", description = "Transactions without writes begin with START TRANSACTION READ ONLY. That a"
        + " session sees its own writes is part of --promise strong-session-snapshot-isolation.")
    private boolean declaresReadOnly;

    @Option(names = "--promise", split = ",", paramLabel = "MODEL", description = "Consistency models that must hold. Without it: what one"
        + " server gives at the isolation level. For a model of snapshot isolation the suite turns on the servers' setting for that.")
    private List<String> promises;

    @Option(names = "--faults", split = ",", paramLabel = "FAULT", description = "What goes wrong, such as kill,pause,partition.")
    private List<String> faults = List.of();

    @Option(names = "--ballast-rows", paramLabel = "N", defaultValue = "80000", description = "Size of the table that the fault long-ddl"
        + " alters. Choose it so that most statements take a second or more.")
    private int ballastRows;

    @Option(names = "--together", description = "Faults of different kinds may overlap. The fault long-ddl always does.")
    private boolean together;

    @Option(names = "--minority", description = "Each fault hits less than half of the nodes, and waits until all are back from the last"
        + " one. Without it a fault hits up to all of them.")
    private boolean minority;

    @Option(names = "--in-turn", description = "Each fault waits until all nodes are back from the last one, and may hit all of them."
        + " Without it nodes that start slowly are down most of the time.")
    private boolean inTurn;

    @Option(names = "--schedule", paramLabel = "FILE", description = "Faults as an earlier run wrote them, instead of --faults.")
    private Path schedule;

    @Option(names = "--seconds", defaultValue = "30", description = "How long clients work.")
    private int seconds;

    @Option(names = "--heal-seconds", defaultValue = "120", description = "How soon the nodes must work together again after the last"
        + " fault.")
    private int healSeconds;

    @Option(names = "--clients", defaultValue = "15", description = "Number of clients, on all nodes together.")
    private int clients;

    @Option(names = "--rate", paramLabel = "N", description = "Transactions a second at most, of all clients together.")
    private Integer rate;

    @Option(names = "--pause", paramLabel = "MS", defaultValue = "10", description = "Longest pause of a client within a transaction.")
    private int pauseMs;

    @Option(names = "--seed", defaultValue = "1", description = "What clients do and what goes wrong follows from it.")
    private long seed;

    @Option(names = "--set", paramLabel = "NAME=VALUE", description = "Setting of the servers, beside the suite's own.")
    private Map<String, String> settings = new LinkedHashMap<>();

    @Option(names = "--session", paramLabel = "SQL", description = "Statement that each client's session begins with.")
    private List<String> session = List.of();

    @Override
    @SuppressWarnings("try") // one of the resources is there for its end
    public Integer call() throws Exception {
        if (nodes < 1) {
            throw new IllegalStateException("a cluster of " + nodes + " nodes has nothing to test");
        }
        final Schedule given = schedule != null ? Schedule.parse(SavedText.read(schedule))
            : Schedule.compose(new Random(seed), kinds(), nodes, TimeUnit.SECONDS.toMillis(seconds), together);
        final Schedule events = minority ? given.onMinority(new Random(seed), nodes) : given;
        settleIsolation();
        requirePossibleLoad();
        if (endpoints != null) {
            requirePossibleEndpoints(events);
        }
        if (movesAddress
            && (tested.provider == null || endpoints != null || where != Where.NAMESPACES || events.includes(Fault::isOfDisk))) {
            throw new IllegalStateException("--address needs --provider and --where namespaces, without --endpoints and faults of disks");
        }
        requirePossible(events);
        Directories.empty(directory);
        directory = directory.toRealPath(); // the one that mounts are known by
        Files.writeString(directory.resolve("schedule"), events.toString());
        final Workload workload = load.workload(new TransactionStyle(TimeUnit.MILLISECONDS.toNanos(pauseMs),
            Objects.requireNonNullElse(keys, TransactionStyle.HOT_KEYS), declaresReadOnly));
        final CountDownLatch closed = closedBeforeExit();
        try (Environment environment = environment(events);
            NodeDisks disks = events.includes(Fault::isOfDisk) ? new NodeDisks(directory, environment.places()) : null;
            NodeClocks clocks = events.includes(Fault::isOfClock) ? new NodeClocks(directory.resolve("clocks"), environment.places())
                : null;
            Cluster cluster = cluster(new Machines(environment, disks, clocks));
            Writer ddlLog = events.includes(Fault::isDdl) ? Files.newBufferedWriter(directory.resolve("ddl.log")) : null;
            AutoCloseable calm = Thread::interrupted) { // what is interrupted cannot run the commands that close the others
            cluster.start();
            final TestRun run = new TestRun(cluster, workload, events, clients, seed, TimeUnit.SECONDS.toNanos(seconds),
                TimeUnit.SECONDS.toNanos(healSeconds));
            if (minority || inTurn) {
                run.healBetweenFaults();
            }
            if (ddlLog != null) {
                run.sendDdlBy(new DdlFault(cluster, workload.tables(), ballastRows, seed, new PrintWriter(ddlLog)));
            }
            if (rate != null) {
                run.limitRate(rate);
            }
            try {
                run.run();
            } finally {
                try (Writer file = Files.newBufferedWriter(directory.resolve("history.edn"))) {
                    HistoryWriter.write(run.history(), file);
                }
            }
            if (disks != null) {
                disks.keep(run.absent()).forEach(image -> spec.commandLine().getOut().println("Kept: " + image
                    + ", the disk of a node that did not come back. See it by: mount -o loop,ro " + image + " /mnt"));
            }
            return tell(run, workload, events);
        } finally {
            closed.countDown();
        }
    }

    /** Whoever ends this program early leaves no server, no rule of the network and no disk behind. */
    private static CountDownLatch closedBeforeExit() {
        final CountDownLatch closed = new CountDownLatch(1);
        final Thread run = Thread.currentThread();
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            if (closed.getCount() > 0) {
                run.interrupt();
                try {
                    closed.await(CLOSE_WITHIN_S, TimeUnit.SECONDS);
                } catch (final InterruptedException e) {
                    Thread.currentThread().interrupt();
                }
            }
        }));
        return closed;
    }

    private List<Fault> kinds() {
        final List<Fault> kinds = faults.stream().map(Fault::named).toList();
        kinds.forEach(kind -> kind.requireNodes(nodes));
        return kinds;
    }

    /** Completes the promises, and the settings of servers and sessions, by what the options leave open. */
    private void settleIsolation() {
        if (serializable && isolation != null && isolation != Isolation.SERIALIZABLE) {
            throw new IllegalStateException("--serializable contradicts --isolation " + isolation + ": leave one of them out");
        }
        if (serializable || isolation != null) {
            isolation = serializable ? Isolation.SERIALIZABLE : isolation;
            session = Stream.concat(Stream.of(isolation.statement()), session.stream()).toList();
        } else {
            isolation = Isolation.REPEATABLE_READ;
        }
        if (isolation == Isolation.READ_COMMITTED && (tested.embedded || load.overwritesWhatItRead() || load == Load.PREDICATE)) {
            throw new IllegalStateException("the embedded store and the workloads bank, linearizable and predicate need snapshots: choose"
                + " another --isolation");
        }
        if (promises == null) {
            promises = tested.embedded && isolation != Isolation.SERIALIZABLE ? List.of(Isolation.SNAPSHOTS) : isolation.promises(load);
        }
        if (promises.stream().anyMatch(promise -> promise.endsWith("snapshot-isolation"))
            && settings.keySet().stream().noneMatch(name -> name.contains("snapshot"))) {
            // Each kind of server knows one of the two.
            settings.putAll(Map.of("loose_innodb_snapshot_isolation", "ON", "loose_wsrep_snapshot_isolation", "ON"));
        }
    }

    private void requirePossibleLoad() {
        if (tested.embedded && load.takesLocks()) {
            throw new IllegalStateException("the embedded store has no locks: choose another --workload");
        }
        if (rate != null && rate < 1) {
            throw new IllegalStateException("--rate " + rate + " lets clients do nothing: give 1 or more");
        }
        if (keys != null && (keys < 2 || keys > KEYS_MAX)) {
            throw new IllegalStateException("--keys " + keys + " is out of range: give 2 to " + KEYS_MAX);
        }
        if (ballastRows < 1 || ballastRows > BALLAST_ROWS_MAX) {
            throw new IllegalStateException("--ballast-rows " + ballastRows + " is out of range: give 1 to " + BALLAST_ROWS_MAX);
        }
        if ((keys != null || declaresReadOnly) && !load.hasStyle()) {
            throw new IllegalStateException("the workload " + load.name().toLowerCase(Locale.ROOT) + " has keys and transactions of its own"
                + " kind: leave out --keys and --declare-read-only");
        }
    }

    private void requirePossibleEndpoints(final Schedule events) {
        if (tested.provider == null && tested.mysql == null || mixed) {
            throw new IllegalStateException("--endpoints needs servers of one kind that the suite starts: give --provider, or --mysql"
                + " without --mixed");
        }
        if (where == Where.CONTAINERS) {
            throw new IllegalStateException("the suite runs no endpoints in containers: give --where namespaces");
        }
        if (where == Where.PROCESSES && events.includes(Fault::isOfNetwork)) {
            throw new IllegalStateException("connections between endpoints come from any address, and so cannot be cut on one network"
                + " card: give --where namespaces");
        }
        if (events.includes(fault -> fault.isOfDisk() || fault == Fault.REPLACE)) {
            throw new IllegalStateException("endpoints keep running, with files on their nodes' disks: leave out the faults replace,"
                + " power-off and full-disk");
        }
        if (tested.provider != null) {
            EndpointCluster.program(tested.provider);
        }
    }

    private void requirePossible(final Schedule events) {
        events.requireNodes(nodes);
        if (minority && together) {
            throw new IllegalStateException("faults that overlap may hit a majority: leave out --minority or --together");
        }
        if (inTurn && together) {
            throw new IllegalStateException("faults that overlap cannot wait for each other: leave out --in-turn or --together");
        }
        promises.stream().filter(promise -> Model.named(promise) == null && InnoDbLevel.named(promise).isEmpty()).findFirst()
            .ifPresent(unknown -> {
                throw new IllegalStateException("there is no consistency model '" + unknown + "', but " + Model.all() + " and "
                    + List.of(InnoDbLevel.values()));
            });
        promises.stream().map(Model::named).filter(model -> model != null && !load.judges(model)).findFirst().ifPresent(model -> {
            throw new IllegalStateException("the workload " + load.name().toLowerCase(Locale.ROOT) + " says nothing of " + model
                + ": it looks for what snapshots forbid");
        });
        if (tested.hosts != null && events.includes(fault -> true)) {
            throw new IllegalStateException("faults need a cluster that the suite has started: leave them out with --hosts");
        }
        if (tested.provider == null && events.includes(Fault::isDdl)) {
            throw new IllegalStateException("the fault long-ddl needs MariaDB servers that the suite starts: give --provider");
        }
        if (tested.mysql != null) {
            MySqlCluster.requireFiles(tested.mysql, DISTRIBUTION);
        }
        if (mixed && (tested.mysql == null || nodes < MixedCluster.NODES_MIN || load == Load.DEFINITION)) {
            throw new IllegalStateException("--mixed needs --mysql, --nodes " + MixedCluster.NODES_MIN + " or more, and a workload without"
                + " definitions");
        }
        final boolean isGalera = tested.provider != null && tested.provider.endsWith(GALERA);
        if (where == Where.PROCESSES && isGalera && events.includes(Fault::isOfNetwork)) {
            throw new IllegalStateException("Galera's connections come from any address, and so cannot be cut on one network card: choose"
                + " another place with --where");
        }
        final boolean needsRoot = where != Where.PROCESSES
            || events.includes(fault -> fault.isOfNetwork() || fault.isOfDisk() || fault.isOfClock());
        if (tested.hosts == null && needsRoot && !ShellCommands.isRoot()) {
            throw new IllegalStateException("namespaces, containers, and faults of networks, disks and clocks need root: run this as root,"
                + " or with --where processes and faults such as kill and pause");
        }
        if (where == Where.PROCESSES && events.includes(Fault::isOfCard)) {
            throw new IllegalStateException("plain processes share a network card, whose packets cannot be late for one node alone:"
                + " choose another place with --where");
        }
        if (where == Where.CONTAINERS && events.includes(Fault::isOfDisk)) {
            throw new IllegalStateException("containers do not see disks that come and go: choose another place with --where");
        }
        if (tested.embedded && load == Load.DEFINITION) {
            throw new IllegalStateException("tables of the embedded store have no definition: choose another --workload");
        }
    }

    /** Null for servers that run already. */
    private Environment environment(final Schedule events) {
        if (tested.hosts != null) {
            return null;
        }
        return switch (where) {
            case PROCESSES -> new LoopbackEnvironment(nodes, events.includes(Fault::isOfNetwork));
            case NAMESPACES -> new NamespaceEnvironment(nodes);
            case CONTAINERS -> new ContainerEnvironment(nodes, directory.resolve("containers"), shared());
        };
    }

    /** What nodes in containers need of this machine: their data, and the programs under test. */
    private List<Path> shared() {
        if (tested.mysql != null) {
            return List.of(directory, tested.mysql.toAbsolutePath(), DISTRIBUTION);
        }
        return tested.embedded ? List.of(directory, Path.of(System.getProperty("java.home")), DISTRIBUTION)
            : List.of(directory, tested.provider.toAbsolutePath().getParent().getParent());
    }

    private Cluster cluster(final Machines machines) {
        if (tested.hosts != null) {
            return new GivenCluster(tested.hosts, login, session);
        }
        if (mixed) {
            return new MixedCluster(machines, directory, tested.mysql.toAbsolutePath(), DISTRIBUTION, settings, session);
        }
        if (tested.mysql != null) {
            final Path home = tested.mysql.toAbsolutePath();
            return endpoints == null ? new MySqlCluster(machines, directory, home, DISTRIBUTION, settings, session)
                : EndpointCluster.ofMySql(machines, directory, home, DISTRIBUTION, settings, session, endpoints);
        }
        if (movesAddress) {
            return new AddressCluster(machines, directory, tested.provider.toAbsolutePath(), settings, session);
        }
        if (endpoints != null) {
            return EndpointCluster.ofMariaDb(machines, directory, tested.provider.toAbsolutePath(), settings, session, endpoints);
        }
        return tested.embedded
            ? new StoreCluster(machines, directory, isolation == Isolation.SERIALIZABLE ? "SERIALIZABLE" : "SNAPSHOT", options,
                System.getProperty("java.class.path"))
            : new MariaDbCluster(machines, directory, tested.provider.toAbsolutePath(), settings, session);
    }

    private int tell(final TestRun run, final Workload workload, final Schedule events) throws IOException {
        final PrintWriter out = spec.commandLine().getOut();
        final List<Operation> history = run.history();
        for (final Operation.Type type : Operation.Type.values()) {
            out.printf("%s %d%n", type, history.stream().filter(operation -> operation.type() == type).count());
        }
        final List<Finding> findings = new ArrayList<>(workload.judge(history, promises));
        findings.addAll(run.findings());
        findings.forEach(finding -> FindingText.print(out, finding));
        final Map<String, String> facts = new LinkedHashMap<>();
        facts.put("command", "carillon-jepsen " + spec.commandLine().getParseResult().originalArgs().stream()
            .map(argument -> argument.replaceAll("(?i)password=[^&]*", "password=***")).collect(Collectors.joining(" ")));
        facts.put("date", ZonedDateTime.now().truncatedTo(ChronoUnit.SECONDS).format(DateTimeFormatter.ISO_OFFSET_DATE_TIME));
        facts.put("version", Objects.requireNonNullElse(RunCommand.class.getPackage().getImplementationVersion(), "development"));
        facts.put("faults", events.toString());
        final String unjudged = HtmlReport.notJudged(promises);
        if (!unjudged.isEmpty()) {
            facts.put("not judged", unjudged);
        }
        facts.put("errors", run.tally().text());
        if (endpoints != null) { // without them errors are what clients have to expect
            out.println("Errors: " + run.tally().text());
        }
        run.ddlSummary().ifPresent(summary -> {
            facts.put("long DDL", summary);
            out.println("Long DDL: " + summary);
        });
        run.addressSummary().ifPresent(summary -> {
            facts.put("address", summary);
            out.println("Address: " + summary);
        });
        out.println("While things went wrong " + AnsweredSeconds.of(history));
        Files.writeString(directory.resolve("report.html"), HtmlReport.of(facts, history, findings, run.observations()));
        out.println("Report: " + directory.resolve("report.html"));
        return findings.stream().allMatch(Finding::kept) ? 0 : 1;
    }
}
