// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.process;

import io.carillon.certification.CertifierWarmUp;
import io.carillon.group.transport.EngineLoop;
import io.carillon.mysql.ipc.Hello;
import io.carillon.mysql.ipc.ProviderServer;
import io.carillon.mysql.ipc.ProviderSession;
import io.carillon.mysql.ipc.ServerLogLevel;
import io.carillon.mysql.ipc.SessionListener;
import io.carillon.mysql.ipc.SessionRefusedException;
import io.carillon.replicator.Replicator;
import io.carillon.service.process.SystemdNotice;
import io.carillon.sidecar.admin.AdminRequests;
import io.carillon.sidecar.admin.AdminServer;
import io.carillon.sidecar.admin.AdminService;
import io.carillon.sidecar.admin.AdminSocket;
import io.carillon.sidecar.admin.NodeReport;
import io.carillon.sidecar.admin.Version;
import io.carillon.sidecar.admin.http.HttpOptions;
import io.carillon.sidecar.admin.http.SidecarHttp;
import io.carillon.sidecar.backup.CloneSweeper;
import io.carillon.sidecar.feed.FeedServer;
import io.carillon.sidecar.monitor.Monitor;
import io.carillon.sidecar.trust.MemberTrust;
import io.carillon.sidecar.trust.SharedSettings;
import io.carillon.wsrep.SharedPositions;
import io.carillon.wsrep.options.OptionException;
import io.carillon.wsrep.options.ProviderOptions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The process from start to end. A child ends with its server; one that runs by itself goes on as a member of the
 * group, and waits for its server to come back.
 *
 * <p><b>Threading:</b> {@link #run} from the main thread; the call-backs on the engine's.
 */
public final class Sidecar implements SessionListener {
    private static final Logger LOG = LoggerFactory.getLogger(Sidecar.class);
    private static final int OK = 0;
    private static final int REFUSED = 1;
    private static final int FAILED = 70;
    private static final long CLOSE_PATIENCE_S = 5;
    private static final long STRANGERS_NS = 10_000_000_000L;
    /** Until then the server, which starts too, wants the processors. */
    private static final long WARM_UP_AFTER_NS = 10_000_000_000L;

    private final SidecarConfig config;
    private final SidecarArguments arguments;
    private final Long parent;
    /** Of a process that runs by itself, else null. */
    private final Successor successor;
    private final EngineLoop loop;
    private final NodeHost host;
    private final ProviderServer server;
    private final AdminService service;
    private final Monitor monitor;
    private final MemberTrust trust;
    private final NodeScrub scrub;
    private final NodeBackup backup;
    private final CompletableFuture<Integer> ended = new CompletableFuture<>();
    /** On the loop's thread. */
    private Thread adminStarter;
    /** Belongs to the starter until that has ended. */
    private AdminServer admin;
    /** The same; null where nobody is to ask. */
    private SidecarHttp http;
    /** The same. */
    private FeedServer feed;
    private IdleMemory memory;
    private boolean stopping;
    /** Its server goes on later, with another process. */
    private boolean retires;
    /** Why the process fails, as it was said. */
    private String failure;
    private long strangers;
    private long strangerLoggedNs;

    public Sidecar(final SidecarConfig config, final SidecarArguments arguments) {
        this.config = config;
        this.arguments = arguments;
        parent = arguments.parent();
        successor = parent != null ? null
            : new Successor(arguments.command(System.getProperty("carillon.launcher", "carillon")), config.directory());
        loop = EngineLoop.start("carillon-engine");
        strangerLoggedNs = loop.nowNs() - STRANGERS_NS;
        loop.onFailure(this::engineFailed);
        host = new NodeHost(loop, config.directory(), parent != null, config.options(), this::nodeFailed, this::serverStandsStill);
        server = new ProviderServer(loop.eventLoop(), loop.allocator(), loop::afterPass, config.socket(), host, this);
        service = new AdminService(loop, () -> host.node() == null ? null : new NodeReport(host.node(), server.session()), successor);
        monitor = new Monitor(service, host.health()::checks);
        monitor.notices(host.health()::notices);
        scrub = new NodeScrub(loop, host, config.directory(), monitor.timer());
        host.onSuspects(scrub::onServer);
        monitor.scrub(scrub::state);
        monitor.alsoHear(scrub::onPayload);
        monitor.alsoHear(host::onPayload);
        backup = new NodeBackup(loop, host, config.directory());
        monitor.backup(backup::state, backup::hear);
        trust = new MemberTrust(new SharedSettings(service, monitor::status));
        monitor.security(trust::report);
        host.trustSource(trust);
    }

    /** Runs until the end; the exit status. */
    public int run() throws IOException {
        if (arguments.relieves() != null) {
            rehearse();
            Successor.takePlace(arguments.relieves(), System.in);
        }
        open();
        return await();
    }

    private static void rehearse() {
        try {
            StartRehearsal.hold(Path.of(System.getProperty("java.io.tmpdir")));
        } catch (final IOException e) {
            LOG.info("This process could not rehearse its start, so clients wait a little longer for it: {}", e.toString());
        }
    }

    /** Listens for the server, and leaves the process's log and signals alone. */
    void listen() throws IOException {
        server.open();
    }

    /** Ends, and waits for that. */
    void quit() {
        stop(OK, "it is needed no more");
        await();
    }

    /** Listens for the server. */
    public void open() throws IOException {
        if (parent == null) {
            serveHttpWithoutServer();
        }
        listen();
        ServerLogAppender.sink(this::log);
        if (parent != null) {
            loop.execute(new ParentWatch(loop, parent, () -> stop(OK, "process " + parent + ", which started this one, is gone"))::look);
        } else {
            systemd().ready();
        }
        Runtime.getRuntime().addShutdownHook(new Thread(this::terminated, "carillon-shutdown"));
        LOG.info("Sidecar {} (process {}) waits for its server at {}, state in {}", Version.text(),
            ProcessHandle.current().pid(), config.socket(),
            config.directory());
    }

    private SystemdNotice systemd() {
        return new SystemdNotice(loop.eventLoop(), System.getenv("NOTIFY_SOCKET"));
    }

    /** Waits for the end; the exit status. */
    public int await() {
        final int status = ended.join();
        loop.close(); // a thread that waits for the network would hold up the process's end by 300 ms
        if (successor != null) {
            successor.begin();
        }
        return status;
    }

    private boolean log(final ServerLogLevel level, final String text) {
        try {
            loop.execute(() -> logInSession(level, text));
            return true;
        } catch (final RejectedExecutionException e) {
            return false;
        }
    }

    private void logInSession(final ServerLogLevel level, final String text) {
        boolean logged = false;
        try {
            logged = server.log(level, text);
        } finally {
            if (!logged) {
                ServerLogAppender.toStandardError(level, text);
            }
        }
    }

    /** Ends the process, from any thread. */
    private void stop(final int status, final String why) {
        try {
            loop.execute(() -> {
                if (!stopping) {
                    stopping = true;
                    if (status == OK) {
                        LOG.info("The sidecar ends: {}", why);
                    } else {
                        failure = why; // was said already, here or by the server that was refused
                    }
                    // Behind the line just logged.
                    loop.execute(() -> end(status));
                }
            });
        } catch (final RejectedExecutionException e) {
            if (ended.complete(status)) { // else it was ending already
                ServerLogAppender.toStandardError(ServerLogLevel.ERROR, "the sidecar ends, its thread is gone: " + why);
            }
        }
    }

    /** A child ends with its server, which left in order or died. One whose server lives, or had failed, leaves before it ends. */
    private void end(final int status) {
        if (status == OK && (parent == null || retires || host.isLogging())) {
            server.close();
            host.retire(() -> loop.execute(() -> close(status)));
        } else {
            close(status);
        }
    }

    private void close(final int status) {
        try {
            server.close();
            backup.close();
            closeFeed(); // before another process may have the state directory
            host.close();
        } catch (final RuntimeException e) {
            if (!String.valueOf(e.getMessage()).equals(failure)) { // what ended it may be what is in the way now, too
                ServerLogAppender.toStandardError(ServerLogLevel.WARN, "the sidecar could not close its state: " + e.getMessage());
            }
        } finally {
            closeAdmin();
            ended.complete(status);
        }
    }

    private void closeFeed() {
        try {
            if (adminStarter != null) {
                adminStarter.join();
            }
            if (feed != null) {
                feed.close();
            }
        } catch (final InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Its socket may just be made, and must not be left behind. */
    private void closeAdmin() {
        try {
            if (adminStarter != null) {
                adminStarter.join();
            }
            if (http != null) {
                http.close();
            }
            if (admin != null) {
                admin.close();
            }
            monitor.close();
            trust.close();
            scrub.close();
        } catch (final InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** SIGTERM or SIGINT: the hook must not return before the state is closed. */
    private void terminated() {
        try {
            if (successor != null) {
                successor.abandon();
            }
            stop(OK, "it received a signal to stop");
            ended.get(CLOSE_PATIENCE_S, TimeUnit.SECONDS);
            loop.close();
        } catch (final InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (final ExecutionException | TimeoutException | RejectedExecutionException e) {
            ServerLogAppender.toStandardError(ServerLogLevel.WARN, "the sidecar could not close its state: " + e);
        }
    }

    /**
     * The others are to see that the server is away. When it goes on it starts another sidecar, and gets what it missed.
     * Nobody would do that for one that runs by itself, which stays.
     */
    private void serverStandsStill() {
        if (parent != null) {
            retires = true;
            server.session().end("its server hangs, and gets the missed write sets when it continues");
        }
    }

    private void nodeFailed(final String what) {
        if (host.node() != null) {
            host.node().replicator().failed(what);
        }
        server.mute();
        LOG.error("This node cannot go on: {}. {}", what, parent != null
            ? "It has left the group, and tries to rejoin by itself"
            : "It has left the group, and rejoins when this sidecar is started again");
        stop(FAILED, what);
    }

    private void engineFailed(final Throwable cause) {
        if (cause instanceof UncheckedIOException) {
            nodeFailed(cause.getMessage());
            return;
        }
        server.mute();
        final String what = cause instanceof OutOfMemoryError
            ? "memory ran out (" + cause.getMessage() + "); CARILLON_JAVA_OPTS can raise -Xmx and -XX:MaxDirectMemorySize"
            : "internal error: " + cause;
        LOG.error("This node cannot go on: {}", what);
        if (host.node() != null && !(cause instanceof OutOfMemoryError)) {
            host.node().group().dumpFailure(what);
        }
        stop(FAILED, what);
    }

    // ---- SessionListener

    @Override
    public void sessionBegan(final ProviderSession session) {
        final Hello hello = session.hello();
        LOG.info("Serving node {} (server process {}, data directory {})", hello.nodeName(), hello.pid(), hello.dataDir());
        if (adminStarter == null && !stopping) {
            backup.start();
            startAdmin();
            CloneSweeper.start(host.node().member().directory().path(), Path.of(hello.dataDir()));
            loop.schedule(Sidecar::warmUp, WARM_UP_AFTER_NS);
            memory = new IdleMemory(this::seqno, this::logEntries, Runtime.getRuntime()::totalMemory, System::gc);
            loop.schedule(this::lookAtMemory, IdleMemory.LOOK_NS);
        }
    }

    private long seqno() {
        return host.node() == null ? 0 : host.node().member().log().endSeqno();
    }

    private long logEntries() {
        return host.node() == null ? 0 : host.node().member().log().endIndex();
    }

    private void lookAtMemory() {
        memory.look();
        loop.schedule(this::lookAtMemory, IdleMemory.LOOK_NS);
    }

    private static void warmUp() {
        final Thread warmUp = new Thread(new CertifierWarmUp(), "carillon-warm-up");
        warmUp.setDaemon(true);
        warmUp.start();
    }

    private void startAdmin() {
        final HttpOptions options = HttpOptions.of(host.node().settings().options());
        final Replicator replicator = host.node().replicator();
        loop.onPassEnd(() -> {
            monitor.passEnds(replicator.view());
            scrub.passEnds(replicator.view());
        });
        final NodeFeed source = new NodeFeed(loop, replicator, host.health(), server);
        final SharedPositions positions = host.positions();
        adminStarter = new Thread(() -> {
            monitor.start();
            serveHttp(options);
            try {
                feed = FeedServer.start(config.directory(), positions, source);
                source.tell(feed);
                monitor.sessions(feed::sessions);
            } catch (final IOException e) {
                LOG.warn("No socket for endpoints, which cannot serve applications here: {}", e.getMessage());
            }
            try {
                Files.createDirectories(config.directory());
                admin = AdminServer.start(AdminSocket.of(config.directory()),
                    scrub.answering(backup.answering(monitor.answering(new AdminRequests(service)))), this::giveWay);
            } catch (final IOException e) {
                LOG.warn("No socket for 'carillon status': {}", e.getMessage());
            }
            scrub.start();
        }, "carillon-admin-start");
        adminStarter.setDaemon(true);
        adminStarter.start();
    }

    private void serveHttp(final @Nullable HttpOptions options) {
        if (http != null && !http.options().equals(options)) {
            http.close();
            http = null;
        }
        if (http == null && options != null) {
            http = SidecarHttp.start(options, host.health()::checks, monitor);
        }
    }

    /** A server that does not start is when operators look. Only an address in the sidecar's own file is known to be wanted by then. */
    private void serveHttpWithoutServer() {
        final ProviderOptions options = new ProviderOptions();
        try {
            options.initialise(config.options());
            if (options.isSet("carillon.http")) {
                loop.execute(host::awaitServer);
                serveHttp(HttpOptions.of(options));
            }
        } catch (final OptionException | IllegalArgumentException e) {
            LOG.debug("the server hears of wrong options when it connects, unless its own replace them", e);
        }
    }

    /** The one that takes the place of this process waits for it to end, once who asked for that has been told. */
    private void giveWay(final String answered) {
        if (answered.equals(AdminRequests.RESTART) && successor != null && successor.isReady()) {
            systemd().relievedBy(successor.pid());
            stop(OK, "process " + successor.pid() + " takes its place");
        }
    }

    @Override
    public void sessionEnded(final ProviderSession session, final String reason) {
        if (parent != null) {
            stop(OK, reason);
        } else {
            LOG.info("The session with node {} ended: {}", session.hello().nodeName(), reason);
        }
    }

    @Override
    public void sessionRefused(final Hello hello, final SessionRefusedException refusal) {
        if (parent != null && server.session() == null) {
            stop(REFUSED, refusal.getMessage());
        } else {
            stranger("a server (process " + hello.pid() + ", data directory " + hello.dataDir() + ") was refused: " + refusal.getMessage());
        }
    }

    @Override
    public void connectionDropped(final String reason) {
        stranger("a connection was closed: " + reason);
    }

    /** One line in a while, however many come. */
    private void stranger(final String what) {
        final long nowNs = loop.nowNs();
        strangers++;
        if (nowNs - strangerLoggedNs >= STRANGERS_NS) {
            LOG.warn("At {}: {} (connections refused or closed since the last such line: {})", config.socket(), what, strangers);
            strangers = 0;
            strangerLoggedNs = nowNs;
        }
    }

    @Override
    public void failed(final Throwable cause) {
        loop.fail(cause);
    }
}
