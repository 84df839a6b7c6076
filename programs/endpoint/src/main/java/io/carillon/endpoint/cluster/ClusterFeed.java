// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.cluster;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.carillon.service.process.ListenAddress;
import io.carillon.wsrep.ClusterMember;
import io.carillon.wsrep.ClusterView;
import io.carillon.wsrep.SessionGroup;
import io.carillon.wsrep.SharedPositions;
import io.carillon.wsrep.TableChanges;
import io.carillon.wsrep.TermGate;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.EventLoop;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.EpollDomainSocketChannel;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.unix.DomainSocketAddress;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.Future;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The cluster by the word of the sidecar with a state directory. The sidecar may be started later, end, or be replaced: this end connects
 * again for ever, and repeats what it has no answer to. As long as the sidecar shows no primary view, another member's does
 * ({@link FeedLoan}), so that clients go on at other servers when this one dies. An endpoint without a server always listens to another
 * member's sidecar, which it finds by its {@link Seeds}.
 */
public final class ClusterFeed implements ClusterSource, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterFeed.class);
    private static final ObjectMapper MAPPER = new ObjectMapper();
    private static final String SOCKET = "endpoint.sock";
    private static final String AWAY = "The sidecar beside this endpoint is away.";
    private static final int LINE_LENGTH_MAX = 4000;
    private static final long CONNECT_AGAIN_MS = 100;
    /** An outage that is shorter is nobody's concern: a sidecar that is replaced is away for half a second. */
    private static final long OUTAGE_MS = 2_000;
    /** A group that has a majority orders again by then. */
    private static final long FATES_WITHIN_MS = 20_000;
    private static final long CHANGES_WITHIN_MS = 5_000;
    /** The sidecar's word comes first, so that there is a reason. */
    private static final long MARGIN_MS = 1_000;

    /** This node's sidecar by its socket. */
    private record Connected(Channel channel) implements PeerFeeds.Stream {
        @Override
        public void write(final ByteBuf bytes) {
            channel.write(bytes, channel.voidPromise());
        }

        @Override
        public void flush() {
            channel.flush();
        }

        @Override
        public void close() {
            channel.close();
        }
    }

    /** Null for an endpoint without a server. */
    private final @Nullable Path directory;
    private final MultiThreadIoEventLoopGroup thread = new MultiThreadIoEventLoopGroup(1,
        new DefaultThreadFactory("endpoint-feed", true), EpollIoHandler.newFactory());
    private final EventLoop loop = thread.next();
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private volatile ClusterView view = ClusterView.NONE;
    private volatile @Nullable String trouble = AWAY;
    private volatile @Nullable SharedPositions positions;
    private volatile @Nullable TermSeats seats;
    /** What the lender has certified, for an endpoint without a server. */
    private volatile long lentCertified = -1;

    // On the loop:
    private final @Nullable KnownEndpoints known;
    private final @Nullable Seeds seeds;
    private final FeedLoan loan;
    private final FateQuestions fates = new FateQuestions(this::askFates);
    private final ChangeQuestions changes = new ChangeQuestions(this::askChanges);
    /** This node's; null while it is not connected. */
    private @Nullable SidecarFeed own;
    /** Whose word counts now: the own one, a lent one, or nobody's. */
    private @Nullable SidecarFeed teller;
    private String address = "";
    private int clients;
    private List<SessionGroup> sessions = List.of();
    private @Nullable Future<?> outage;
    private boolean isOutageSaid;
    private boolean isLoanSaid;
    private final Set<String> saidFailures = new HashSet<>();

    /** Connects to the sidecar with {@code stateDirectory} as soon as it is there. */
    public ClusterFeed(final Path stateDirectory) {
        final Path absolute = stateDirectory.toAbsolutePath().normalize();
        directory = absolute;
        known = new KnownEndpoints(absolute);
        seeds = null;
        loan = new FeedLoan(loop, known::addresses, this::look);
        openGate(absolute); // other endpoints may come before the sidecar has answered
        loop.execute(() -> {
            connect();
            begin();
        });
    }

    /** For an endpoint without a server: listens to the sidecar behind one of the endpoints at {@code addresses}. */
    public ClusterFeed(final Supplier<List<ListenAddress>> addresses) {
        directory = null;
        known = null;
        seeds = new Seeds(addresses);
        loan = new FeedLoan(loop, seeds::addresses, this::look);
        loop.execute(this::begin);
    }

    private void begin() {
        look();
        tellerChanged();
    }

    /** Where the sidecar with {@code stateDirectory} listens for endpoints. */
    public static Path socket(final Path stateDirectory) {
        return stateDirectory.toAbsolutePath().normalize().resolve(SOCKET);
    }

    // ---- any thread

    /** While this node's sidecar is away, others are asked that {@code peers} reaches. */
    public void borrowsFrom(final PeerFeeds peers) {
        execute(() -> loan.from(peers), () -> { });
    }

    @Override
    public ClusterView view() {
        return view;
    }

    /** Why the server beside this endpoint takes no clients, in a sentence; null: it takes them. */
    public @Nullable String trouble() {
        return trouble;
    }

    /** {@code listener} also runs after each change of {@link #trouble}. */
    @Override
    public void onChange(final Runnable listener) {
        listeners.add(listener);
    }

    @Override
    public long certified() {
        final SharedPositions shared = positions;
        return shared == null ? lentCertified : shared.certified();
    }

    @Override
    public @Nullable TermSeats seats() {
        return seats;
    }

    @Override
    public CompletableFuture<Boolean> released(final long seqno, final long timeoutMs) {
        final SharedPositions shared = positions;
        if (shared != null && shared.released() >= seqno) {
            return CompletableFuture.completedFuture(true);
        }
        final CompletableFuture<Boolean> released = new CompletableFuture<>();
        execute(() -> askReleased(seqno, timeoutMs, released), () -> released.complete(false));
        return released;
    }

    @Override
    public CompletableFuture<WriteSetFates> fates(final UUID session, final long connection, final long after) {
        final CompletableFuture<WriteSetFates> told = new CompletableFuture<>();
        if (after < 0) {
            told.completeExceptionally(new FateUnknownException("the seqno after which to look is not known"));
            return told;
        }
        execute(() -> {
            fates.add(session, connection, after, told);
            loop.schedule(() -> told.completeExceptionally(new FateUnknownException("the sidecar has not answered for "
                + (FATES_WITHIN_MS + MARGIN_MS) / 1000 + " seconds")), FATES_WITHIN_MS + MARGIN_MS, TimeUnit.MILLISECONDS);
        }, () -> told.completeExceptionally(new FateUnknownException("this endpoint is stopping")));
        return told;
    }

    @Override
    public CompletableFuture<TableChanges> changes(final UUID history, final long after, final long until) {
        if (after < 0 || until < 0) {
            return CompletableFuture.completedFuture(TableChanges.UNKNOWN);
        }
        if (until <= after) {
            return CompletableFuture.completedFuture(new TableChanges(after, until, Map.of()));
        }
        final CompletableFuture<TableChanges> told = new CompletableFuture<>();
        execute(() -> {
            changes.add(new ChangeQuestions.Question(history, after, until), told);
            // Another question may be open before this one.
            final Future<?> limit = loop.schedule(() -> told.complete(TableChanges.UNKNOWN), 2 * CHANGES_WITHIN_MS + MARGIN_MS,
                TimeUnit.MILLISECONDS);
            told.thenRun(() -> limit.cancel(false));
        }, () -> told.complete(TableChanges.UNKNOWN));
        return told;
    }

    /**
     * Tells the group that other members' endpoints reach this one's server at {@code hostAndPort} (empty: they cannot), and that so many
     * clients of endpoints are connected to that server, so that a drain can end.
     */
    public void serves(final String hostAndPort, final int count) {
        execute(() -> {
            if (!hostAndPort.equals(address) || count != clients) {
                address = hostAndPort;
                clients = count;
                tellServes();
            }
        }, () -> { });
    }

    /** Tells the sidecar which sessions this endpoint has. */
    public void sessions(final List<SessionGroup> groups) {
        execute(() -> {
            if (!groups.equals(sessions)) {
                sessions = groups;
                tellSessions();
            }
        }, () -> { });
    }

    private void execute(final Runnable task, final Runnable refused) {
        try {
            loop.execute(task);
        } catch (final RejectedExecutionException e) {
            LOG.debug("the feed is closed", e);
            refused.run();
        }
    }

    /** Ends the connections; whoever waits for an answer gets none. */
    @Override
    public void close() {
        if (known != null) {
            known.close();
        }
        thread.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    }

    // ---- the feed's thread: connections

    private void connect() {
        final Path state = directory;
        if (state == null || thread.isShuttingDown()) {
            return;
        }
        final SidecarFeed feed = new SidecarFeed(loop, this::heard);
        new Bootstrap().group(loop).channel(EpollDomainSocketChannel.class).handler(feed.handler())
            .connect(new DomainSocketAddress(socket(state).toString())).addListener((final ChannelFuture connected) -> {
                if (connected.isSuccess()) {
                    connected(feed, connected.channel(), state);
                } else {
                    LOG.debug("no sidecar at {}", directory, connected.cause());
                    loop.schedule(this::connect, CONNECT_AGAIN_MS, TimeUnit.MILLISECONDS);
                }
            });
    }

    /** The sidecar is there, perhaps another one than before. */
    private void connected(final SidecarFeed feed, final Channel channel, final Path state) {
        own = feed;
        feed.begin(new Connected(channel));
        try {
            positions = SharedPositions.open(state);
        } catch (final IOException e) {
            positions = null;
            LOG.warn("This endpoint cannot tell what becomes of a COMMIT whose server dies: {}", e.toString());
        }
        openGate(state);
        tellServes();
        tellSessions();
    }

    private void openGate(final Path state) {
        if (!TermGate.isIn(state)) {
            return; // no sidecar has run yet, or only one of an earlier version
        }
        try {
            final TermGate gate = TermGate.open(state);
            final TermSeats before = seats;
            seats = before != null && before.areOf(gate) ? before : new TermSeats(gate);
        } catch (final IOException e) {
            LOG.warn("The next writer will not wait for transactions on this machine's server: {}", e.toString());
        }
    }

    private void heard(final SidecarFeed feed) {
        if (feed.isEnded()) {
            own = null;
            connect();
        }
        look();
    }

    // ---- the feed's thread: whose word counts

    /** Something has changed: finds out who tells of the cluster now, and tells those who listen. */
    private void look() {
        final SidecarFeed before = teller;
        teller = choose();
        if (seeds != null && teller != null) {
            lentCertified = teller.certified(); // before the view, which it must not be behind
        }
        final ClusterView latest = latest();
        final String whyNot = own == null || own.view() == null ? AWAY : own.trouble();
        if (!latest.equals(view) || !Objects.equals(whyNot, trouble)) {
            view = latest;
            trouble = whyNot;
            if (latest.isPrimary()) {
                if (known != null) {
                    known.learn(latest);
                }
                sayWhoTells();
            }
            listeners.forEach(Runnable::run);
        }
        if (teller != before) {
            tellerChanged();
        }
    }

    private void tellerChanged() {
        if (outage != null) {
            outage.cancel(false);
        }
        if (teller == null) {
            outage = loop.schedule(this::sayOutage, OUTAGE_MS, TimeUnit.MILLISECONDS);
        } else {
            fates.askAgain();
            changes.askAgain();
        }
    }

    /**
     * The own sidecar, as long as it is a member. Unless another one is ahead of it: what stood still, or comes back, does not know yet how
     * the view is. Or unless only another one can tell what became of a COMMIT.
     */
    private @Nullable SidecarFeed choose() {
        final ClusterView its = own == null ? null : own.view();
        final SidecarFeed lent = loan.feed();
        final ClusterView others = lent == null ? null : lent.view();
        if (own != null && its != null && its.isPrimary() && its.self() != null
            && (others == null || its.number() >= others.number() || !its.history().equals(others.history()))) {
            if (own.keepsUp()) {
                loan.end();
                return own;
            }
            loan.begin();
            return lent != null && lent.keepsUp() && others != null && others.number() == its.number()
                && others.history().equals(its.history()) ? lent : own;
        }
        loan.begin();
        return others != null ? lent : its != null ? own : null;
    }

    /** As the teller has it. A lent view calls the lender "self", which here is the member of this node, if it is there. */
    private ClusterView latest() {
        final ClusterView told = teller == null ? null : teller.view();
        if (told == null) {
            return new ClusterView(view.history(), view.number(), false, view.members(), "");
        }
        return teller == own ? told : new ClusterView(told.history(), told.number(), told.isPrimary(), told.members().stream()
            .map(member -> new ClusterMember(member.id(), member.session(), member.name(), member.incoming(), member.segment(),
                member.weight(), member.state(), member.comment(), known != null && member.id().equals(known.node()),
                member.endpoint(), member.isDraining(), member.isLost(), member.product(), member.isReadOnly()))
            .toList(), told.writer(), told.term());
    }

    private void sayWhoTells() {
        if (seeds != null) {
            if (isOutageSaid || !isLoanSaid) {
                LOG.info("The endpoint has found the cluster, through {}", loan.lender());
            }
            saidFailures.clear();
            isOutageSaid = false;
            isLoanSaid = true;
        } else if (teller == own) {
            if (isOutageSaid || isLoanSaid) {
                LOG.info("The sidecar answers again");
            }
            isOutageSaid = false;
            isLoanSaid = false;
        } else if (!isLoanSaid) {
            isLoanSaid = true;
            LOG.info("This node is away from the cluster: its clients go on at other members, found through {}", loan.lender());
        }
    }

    private void sayOutage() {
        if (!isOutageSaid && directory != null) {
            LOG.warn("The sidecar does not answer at {}: this endpoint holds its clients until it does", socket(directory));
        } else if (seeds != null) {
            // The first reason is often that a try is under way, and the one that the operator needs comes later.
            final String why = loan.failure().isEmpty() ? seeds.failure() : loan.failure();
            if (saidFailures.add(why)) {
                LOG.warn("No endpoint at {} has a node with a majority: this endpoint holds its clients until one has. Last try: {}", seeds,
                    why);
            }
            outage = loop.schedule(this::sayOutage, OUTAGE_MS, TimeUnit.MILLISECONDS);
        }
        isOutageSaid = true;
    }

    // ---- the feed's thread: to sidecars

    /** Only the own one: another one would take this endpoint for that of its own server. */
    private void tellServes() {
        if (own != null) {
            own.send(MAPPER.createObjectNode().put("endpoint", address).put("clients", clients));
        }
    }

    /** A sidecar closes the connection after a line that is too long, so groups that do not fit are left out. */
    private void tellSessions() {
        final ObjectNode line = MAPPER.createObjectNode();
        final ArrayNode groups = line.putArray("sessions");
        for (final SessionGroup group : sessions) {
            groups.addObject().put("server", group.server()).put("user", group.user()).put("pinnedBy", group.pinnedBy())
                .put("count", group.count());
            if (line.toString().getBytes(StandardCharsets.UTF_8).length > LINE_LENGTH_MAX) {
                groups.remove(groups.size() - 1);
            }
        }
        if (own != null) {
            own.send(line);
        }
    }

    /** Asks, and again where the sidecar is replaced meanwhile. */
    private void askReleased(final long seqno, final long timeoutMs, final CompletableFuture<Boolean> released) {
        final long deadlineNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMs);
        loop.schedule(() -> released.complete(false), timeoutMs, TimeUnit.MILLISECONDS);
        askReleasedUntil(seqno, deadlineNs, released);
    }

    private void askReleasedUntil(final long seqno, final long deadlineNs, final CompletableFuture<Boolean> released) {
        final long leftMs = TimeUnit.NANOSECONDS.toMillis(deadlineNs - System.nanoTime());
        if (leftMs <= 0 || released.isDone()) {
            released.complete(false);
        } else if (own == null) {
            askReleasedLater(seqno, deadlineNs, released);
        } else {
            own.ask(MAPPER.createObjectNode().put("released", seqno).put("withinMs", leftMs), answer -> {
                if (answer.path("released").asBoolean()) {
                    released.complete(true);
                } else {
                    askReleasedLater(seqno, deadlineNs, released);
                }
            });
        }
    }

    private void askReleasedLater(final long seqno, final long deadlineNs, final CompletableFuture<Boolean> released) {
        loop.schedule(() -> askReleasedUntil(seqno, deadlineNs, released), CONNECT_AGAIN_MS, TimeUnit.MILLISECONDS);
    }

    private void askChanges(final ChangeQuestions.Question question) {
        final SidecarFeed asked = teller;
        if (asked == null) {
            return; // the next sidecar is asked
        }
        asked.ask(MAPPER.createObjectNode().put("changes", question.history().toString()).put("beyond", question.after())
            .put("until", question.until()).put("withinMs", CHANGES_WITHIN_MS), answer -> {
                if (answer.has("tables") || asked == teller) {
                    changes.answered(question, FeedReader.changes(answer));
                }
            });
    }

    private void askFates(final FateQuestions.Question question) {
        final SidecarFeed asked = teller;
        if (asked == null) {
            return; // with the next one
        }
        final ObjectNode line = MAPPER.createObjectNode().put("fates", question.session().toString()).put("beyond", question.after())
            .put("withinMs", FATES_WITHIN_MS);
        question.connections().forEach(line.putArray("connections")::add);
        asked.ask(line, answer -> {
            if (answer.has("settled")) {
                fates.answered(question, FeedReader.fates(answer));
            } else if (asked == teller) {
                fates.failed(question, answer.path("error").asText());
            } else {
                LOG.debug("another sidecar was asked as well");
            }
        });
    }
}
