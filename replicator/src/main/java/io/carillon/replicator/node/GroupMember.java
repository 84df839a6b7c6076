// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator.node;

import io.carillon.certification.log.LogKeys;
import io.carillon.certification.log.NodeDirectory;
import io.carillon.certification.log.NodeStateFile;
import io.carillon.certification.log.WriteSetLog;
import io.carillon.group.ProtocolRange;
import io.carillon.group.RingView;
import io.carillon.group.message.Configuration;
import io.carillon.group.node.GroupNode;
import io.carillon.group.transport.ChannelSecurity;
import io.carillon.group.transport.EngineLoop;
import io.carillon.group.transport.LoopTimer;
import io.carillon.group.transport.tls.TlsSecurity;
import io.carillon.group.transport.tls.TlsSettings;
import io.carillon.replicator.CommandRefusedException;
import io.carillon.replicator.LogRetention;
import io.carillon.replicator.RecoveryCommands;
import io.carillon.replicator.loss.Losses;
import io.carillon.wsrep.options.OptionException;
import io.carillon.wsrep.tls.TlsException;
import io.netty.util.internal.PlatformDependent;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What every member of a group has, with a server or without: directory, log, and ring, as its options say.
 *
 * <p><b>Threading:</b> the engine's thread.
 */
public final class GroupMember implements LogRetention, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(GroupMember.class);
    /** Between two looks whether something is to follow to the disk (docs/internals/log.md). */
    private static final long FOLLOW_NS = 100_000_000L;
    private static final long SAID_EVERY_NS = TimeUnit.HOURS.toNanos(1);
    private static final String RELOAD = "socket.ssl_reload";

    private final EngineLoop loop;
    private final NodeSettings settings;
    private final NodeDirectory directory;
    private final WriteSetLog log;
    private final NodeStateFile stateFile;
    private final GroupNode group;
    private final Losses losses;
    private final LoopTimer following;
    /** Null where connections are not encrypted. */
    private volatile TlsSecurity tls;
    private TrustSource trustSource = TrustSource.NONE;
    /** What protects connections if {@link #tls} does not. */
    private ChannelSecurity trusted = ChannelSecurity.NONE;
    private long saidFullNs;
    /** Null for an arbitrator. */
    private RecoveryCommands recovery;

    private GroupMember(final EngineLoop loop, final NodeSettings settings, final NodeDirectory directory, final TlsSecurity tls,
        final Consumer<String> failed) {
        this.loop = loop;
        this.settings = settings;
        this.directory = directory;
        this.tls = tls;
        log = WriteSetLog.open(directory, settings.log(), loop::execute);
        losses = openBesideLog(() -> new Losses(directory.storage(), directory.path(), log, settings.replicator().certifier()));
        losses.key(log.keys().current());
        stateFile = openBesideLog(() -> NodeStateFile.open(directory, settings.durability(), log, loop::execute));
        LOG.info("Log: {}; this node {}", log.recovery(), stateFile.description());
        group = new GroupNode(loop, settings.ring(), settings.transport(), log, stateFile, failed);
        group.linksSpeak(ProtocolRange.OWN);
        group.stateDirectory(directory.path());
        group.losses(losses);
        following = loop.timer(this::follow);
        follow();
    }

    /** Closes the log if that fails. */
    private <T> T openBesideLog(final Supplier<T> opening) {
        try {
            return opening.get();
        } catch (final RuntimeException e) {
            try (log) {
                throw e;
            }
        }
    }

    private void follow() {
        log.follow();
        following.deadline(loop.nowNs() + FOLLOW_NS);
    }

    /** Opens the state and starts nothing yet. Throws {@link java.io.UncheckedIOException} when the directory cannot be used. */
    public static GroupMember open(final EngineLoop loop, final Path path, final NodeSettings settings, final Consumer<String> failed)
        throws OptionException, TlsException {
        return open(loop, path, NodeDirectory.Placement.PLAIN, settings, failed);
    }

    /** The same, with the files where {@code placement} puts them. */
    static GroupMember open(final EngineLoop loop, final Path path, final NodeDirectory.Placement placement, final NodeSettings settings,
        final Consumer<String> failed) throws OptionException, TlsException {
        final TlsSettings wanted = settings.tls();
        final TlsSecurity tls = wanted == null ? null : TlsSecurity.of(wanted);
        final NodeDirectory directory = NodeDirectory.open(path, placement);
        try {
            return new GroupMember(loop, settings, directory, tls, failed);
        } catch (final RuntimeException e) {
            directory.close();
            throw e;
        }
    }

    public GroupNode group() {
        return group;
    }

    void recovery(final RecoveryCommands commands) {
        recovery = commands;
    }

    /** {@code carillon bootstrap --force} and {@code pc.bootstrap}. */
    public void bootstrap() throws CommandRefusedException {
        final RingView view = group.view();
        if (recovery != null) {
            recovery.bootstrap();
        } else if (view == null || view.group().equals(Configuration.NO_GROUP)) {
            throw new CommandRefusedException("an arbitrator has no data to begin a cluster with: run the command on a node with a server");
        } else {
            group.bootstrap();
        }
    }

    /** See {@link RecoveryCommands#isLogging}. */
    public boolean isLogging() {
        return recovery != null && recovery.isLogging();
    }

    /** See {@link RecoveryCommands#keepData}. */
    public String keepData(final boolean isForced) throws CommandRefusedException {
        return recovery.keepData(isForced);
    }

    /** See {@link RecoveryCommands#discardData}. */
    public String discardData(final String cluster) throws CommandRefusedException {
        if (recovery == null) {
            throw new CommandRefusedException("an arbitrator has no data: to move it to another cluster, stop it, and empty its state"
                + " directory");
        }
        return recovery.discardData(cluster);
    }

    /** What encrypts the links; null if nothing does. From any thread. */
    public TlsSecurity tls() {
        return tls;
    }

    public NodeSettings settings() {
        return settings;
    }

    public Losses losses() {
        return losses;
    }

    public NodeDirectory directory() {
        return directory;
    }

    public WriteSetLog log() {
        return log;
    }

    /** Encrypts with other keys from now on. Throws {@link java.io.UncheckedIOException} if one is missing that the log needs. */
    public void keys(final LogKeys keys) {
        log.keys(keys);
        losses.key(keys.current());
    }

    public void trustSource(final TrustSource source) {
        trustSource = source;
    }

    /** The member is about to look for its group at these addresses; {@link #configure} follows. */
    public void connects(final String cluster, final List<String> addresses) throws OptionException, TlsException {
        trusted = trustSource.connects(this, cluster, addresses).orElse(ChannelSecurity.NONE);
    }

    /** Gives the group what the options say now; most of it for the next time that it joins. */
    public void configure() throws OptionException, TlsException {
        secure();
        group.overrides(settings.options().bool("pc.ignore_sb"), settings.options().bool("pc.ignore_quorum"));
        group.ringConfig(settings.ring());
        group.outagePolicy(settings.outagePolicy());
        group.expect(settings.expected());
        group.minVoters(settings.minVoters());
        group.transportConfig(settings.transport());
        log.retain(settings.options().durationNs("carillon.log.retention"));
        group.segment((int) settings.options().integer("gmcast.segment"));
    }

    private void secure() throws OptionException, TlsException {
        final TlsSettings wanted = settings.tls();
        if (wanted == null) {
            settings.options().forget(RELOAD);
        }
        if (!Objects.equals(wanted, tls == null ? null : tls.settings())) {
            tls = wanted == null ? null : TlsSecurity.of(wanted);
        }
        group.security(tls == null ? trusted : tls);
    }

    /** Reads certificates anew if {@code changes} of options ask for it. */
    void reload(final Map<String, String> changes) throws TlsException {
        if (tls != null && changes.containsKey(RELOAD)) {
            tls.reload();
        }
    }

    @Override
    public void purge(final long index) {
        log.purge(index);
    }

    @Override
    public long surplusUpTo(final long index) {
        return log.surplusUpTo(index);
    }

    @Override
    public boolean isAlmostFull() {
        final boolean almostFull = log.isAlmostFull();
        final long nowNs = loop.nowNs();
        if (almostFull && (saidFullNs == 0 || nowNs - saidFullNs >= SAID_EVERY_NS)) {
            saidFullNs = nowNs;
            LOG.warn("The disk of the log in {} is almost full: the log keeps only what this node needs, and the other nodes write less"
                + " while its server is behind. Make room there: on a full disk the node leaves the group", directory.path());
        }
        return almostFull;
    }

    /** What the process holds, in bytes: on the heap (with garbage), in buffers in use, and in what buffers are cut from. */
    public Map<String, Long> memory() {
        final Runtime runtime = Runtime.getRuntime();
        final Map<String, Long> memory = new LinkedHashMap<>();
        memory.put("heap", runtime.totalMemory() - runtime.freeMemory());
        memory.put("buffers", loop.allocator().pinnedDirectMemory());
        memory.put("reserved", PlatformDependent.usedDirectMemory());
        return memory;
    }

    /** Leaves without order and closes the log. */
    @Override
    public void close() {
        following.cancel();
        group.abandon();
        try {
            closeLog();
        } finally {
            directory.close(); // another node of this process may have it
        }
    }

    private void closeLog() {
        try {
            log.close();
        } catch (final RuntimeException e) {
            stateFile.abandon();
            throw e;
        }
        stateFile.close();
    }
}
