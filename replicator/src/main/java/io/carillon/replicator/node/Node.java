// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator.node;

import io.carillon.certification.log.NodeDirectory;
import io.carillon.certification.log.VerdictFile;
import io.carillon.group.MemberId;
import io.carillon.group.message.Configuration;
import io.carillon.group.node.GroupNode;
import io.carillon.group.transport.EngineLoop;
import io.carillon.group.transport.LoopTimer;
import io.carillon.replicator.NodeSession;
import io.carillon.replicator.Replicator;
import io.carillon.replicator.members.MemberState;
import io.carillon.sst.SegmentDonorChoice;
import io.carillon.wsrep.MetricSink;
import io.carillon.wsrep.ReplicatedApplication;
import io.carillon.wsrep.options.OptionException;
import io.carillon.wsrep.tls.TlsException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A member of the group with a database server: its replicator, wired to one event loop.
 *
 * <p><b>Threading:</b> the engine's thread.
 */
public final class Node implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Node.class);
    private static final String EVICT = "evs.evict";
    private static final String WEIGHT = "pc.weight";
    private static final long WEIGHED_WITHIN_NS = 5_000_000_000L;

    private final EngineLoop loop;
    private final NodeSettings settings;
    private final GroupMember member;
    private final VerdictFile verdicts;
    private final Replicator replicator;
    private final LoopTimer timer;
    private final Runnable passEnd = this::endPass;
    private Runnable weighed;
    private Consumer<Boolean> debug = on -> LOG.debug("the option debug is the owner's matter");

    private Node(final EngineLoop loop, final NodeSettings settings, final GroupMember member) {
        this.loop = loop;
        this.settings = settings;
        this.member = member;
        verdicts = VerdictFile.open(member.directory(), settings.durability(), loop::execute);
        replicator = new Replicator(settings.replicator(), Configuration::viewOf, new SegmentDonorChoice(), member,
            loop::nowNs);
        replicator.verdictFile(verdicts);
        replicator.journalIn(member.log());
        member.losses().verdictFile(verdicts);
        replicator.reportSkippedTo(member.losses()::skipping);
        replicator.waitingDirectory(member.directory().path());
        replicator.options(new LiveOptions(this));
        replicator.group(member.group());
        member.recovery(replicator.recovery());
        member.group().listener(replicator.groupListener());
        timer = loop.timer(() -> replicator.onTimer(loop.nowNs()));
        loop.onPassEnd(passEnd);
    }

    /** Opens the state and starts nothing yet. Throws {@link java.io.UncheckedIOException} when the directory cannot be used. */
    public static Node open(final EngineLoop loop, final Path path, final NodeSettings settings, final Consumer<String> failed)
        throws OptionException, TlsException {
        return open(loop, path, NodeDirectory.Placement.PLAIN, settings, failed);
    }

    /** The same, with the files where {@code placement} puts them. */
    public static Node open(final EngineLoop loop, final Path path, final NodeDirectory.Placement placement, final NodeSettings settings,
        final Consumer<String> failed) throws OptionException, TlsException {
        final GroupMember member = GroupMember.open(loop, path, placement, settings, failed);
        try {
            return new Node(loop, settings, member);
        } catch (final RuntimeException e) {
            member.close();
            throw e;
        }
    }

    public NodeSettings settings() {
        return settings;
    }

    public Replicator replicator() {
        return replicator;
    }

    public GroupMember member() {
        return member;
    }

    public GroupNode group() {
        return member.group();
    }

    public void attach(final NodeSession session, final ReplicatedApplication application) {
        replicator.attach(session, application);
    }

    /** Sets who hears of a change of the option {@code debug}. */
    public void onDebug(final Consumer<Boolean> listener) {
        debug = listener;
    }

    public void detach() {
        weighed = null;
        replicator.detach();
    }

    /**
     * Changes options of a running node. {@code done} hears null when what they mean has taken effect, or will at the next connect;
     * else why it has not.
     */
    public void change(final String text, final Consumer<String> done) throws OptionException, TlsException {
        final Map<String, String> changes = settings.options().changes(text);
        final MemberId evicted = evicted(changes.get(EVICT));
        if (new MemberOptions(settings, member).change(text).containsKey("debug")) {
            debug.accept(settings.options().bool("debug"));
        }
        configureReplicator();
        settings.options().forget(EVICT);
        final Runnable rest = () -> {
            if (changes.containsKey(WEIGHT)) {
                whenWeighed(() -> done.accept(null));
            } else {
                done.accept(null);
            }
        };
        if (evicted == null) {
            rest.run();
        } else {
            replicator.evict(evicted, why -> finish(changes.get(EVICT), why, rest, done));
        }
    }

    private static void finish(final String evicted, final String why, final Runnable rest, final Consumer<String> done) {
        if (why == null) {
            rest.run();
        } else {
            done.accept("evs.evict=" + evicted + ": " + why);
        }
    }

    /** Whom an operator names by the id of the member or of its server, or by its name; null for nobody. */
    private MemberId evicted(final String named) throws OptionException {
        if (named == null || named.isEmpty()) {
            return null;
        }
        final List<MemberState> meant = replicator.members().stream()
            .filter(one -> List.of(one.id().toString(), one.session().toString(), one.name()).contains(named)).toList();
        if (meant.size() != 1) {
            final List<String> there = replicator.members().stream().map(one -> one.name() + " (" + one.id() + ")").toList();
            throw new OptionException(OptionException.Kind.BAD_VALUE,
                "evs.evict=" + named + " names " + meant.size() + " members; there are " + String.join(", ", there));
        }
        return meant.getFirst().id();
    }

    /** Gives every part what the options say now; most of it for the next connect. */
    void configure() throws OptionException, TlsException {
        member.configure();
        configureReplicator();
    }

    private void configureReplicator() {
        replicator.configure(settings.replicator());
        replicator.minVoters(settings.minVoters());
        replicator.waitsWithoutLimit(settings.waitsWithoutLimit());
        replicator.autoEvict((int) settings.options().count("evs.auto_evict"), settings.options().durationNs("evs.delayed_keep_period"));
        replicator.conflicts().logging(settings.options().bool("cert.log_conflicts"));
        replicator.certifier().optimisticApply(settings.options().bool("cert.optimistic_pa"));
    }

    public void status(final MetricSink into) {
        replicator.status(into);
    }

    /** Runs {@code answer} when the group counts this node as {@code pc.weight} says: if it breaks in two then, that decides. */
    private void whenWeighed(final Runnable answer) {
        weighed();
        weighed = answer;
        loop.schedule(() -> {
            if (weighed == answer) {
                weighed();
            }
        }, WEIGHED_WITHIN_NS);
    }

    private void weighed() {
        final Runnable answer = weighed;
        weighed = null;
        if (answer != null) {
            answer.run();
        }
    }

    private void endPass() {
        if (weighed != null && replicator.isWeighed((int) settings.options().integer(WEIGHT))) {
            weighed();
            loop.again(); // others may have sent already what they had to in this pass
        }
        replicator.onPassEnd();
        timer.deadline(replicator.nextDeadlineNs());
    }

    /** Leaves the group in order for a server that goes on; {@code left} runs then. */
    public void retire(final Runnable left) {
        replicator.retire(left);
    }

    /** Leaves without order and closes the log. */
    @Override
    public void close() {
        loop.removePassEnd(passEnd);
        timer.cancel();
        verdicts.close();
        member.close(); // which gives the directory to the next process
    }
}
