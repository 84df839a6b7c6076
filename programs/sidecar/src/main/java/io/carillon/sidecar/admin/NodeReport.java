// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.admin;

import io.carillon.mysql.ipc.ProviderSession;
import io.carillon.replicator.CommandRefusedException;
import io.carillon.replicator.FailedServer;
import io.carillon.replicator.LogReach;
import io.carillon.replicator.ReplicationCounts;
import io.carillon.replicator.members.MemberState;
import io.carillon.replicator.node.Node;
import io.carillon.wsrep.ClusterMember;
import io.carillon.wsrep.MetricSink;
import io.carillon.wsrep.NodeState;
import io.carillon.wsrep.options.OptionException;
import io.carillon.wsrep.options.ProviderOptions;
import io.carillon.wsrep.tls.TlsException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The {@link Report} of a node with a server; the session is null while that is away. */
public final class NodeReport extends Report {
    private final Node node;
    private final ProviderSession session;

    public NodeReport(final Node node, final ProviderSession session) {
        super(node.settings().name(), node.member(), node.replicator().view());
        this.node = node;
        this.session = session;
    }

    @Override
    protected String state(final ClusterMember self) {
        return self != null ? self.comment() : (hasStopped() ? NodeState.ERROR : NodeState.UNDEFINED).comment();
    }

    @Override
    protected String stoppedBecause() {
        return node.replicator().stoppedBecause();
    }

    @Override
    List<FailedServer> failures() {
        return node.replicator().failedServers();
    }

    @Override
    List<DdlStatus> ddl() {
        return DdlStatus.of(node.replicator().members(), node.replicator().longDdls(), Instant.now());
    }

    @Override
    public ReplicationCounts counts() {
        return node.replicator().counts();
    }

    @Override
    Map<String, NodeSample.MemberProgress> progress() {
        final Map<String, NodeSample.MemberProgress> progress = new HashMap<>();
        node.replicator().members().forEach(member ->
            progress.put(member.id().toString(), new NodeSample.MemberProgress(member.released(), member.donor().toString())));
        return progress;
    }

    @Override
    ConflictsStatus latestConflicts() {
        return ConflictsStatus.withoutKeys(node.settings().name(), node.replicator().conflicts());
    }

    @Override
    Map<String, String> sharedSettings() {
        final ProviderOptions options = node.settings().options();
        final Map<String, String> settings = new TreeMap<>();
        List.of("carillon.log.durability", "carillon.ring.stability", "carillon.ring.token")
            .forEach(name -> settings.put(name, options.text(name)));
        List.of("carillon.min_voters", "gcs.vote_policy", "repl.max_ws_size")
            .forEach(name -> settings.put(name, Long.toString(options.integer(name))));
        List.of("carillon.ddl.passing", "pc.ignore_quorum", "pc.ignore_sb")
            .forEach(name -> settings.put(name, options.bool(name) ? "yes" : "no"));
        return settings;
    }

    @Override
    protected ConflictsStatus conflicts() {
        return ConflictsStatus.of(node.settings().name(), node.replicator().conflicts());
    }

    @Override
    LogReach logReach() throws RequestRefusedException {
        try {
            return node.replicator().readableLog().publish();
        } catch (final CommandRefusedException | UncheckedIOException e) {
            throw new RequestRefusedException(String.valueOf(e.getMessage()));
        }
    }

    @Override
    String drain(final String named, final boolean on, final Consumer<@Nullable String> answer) throws RequestRefusedException {
        final List<MemberState> members = node.replicator().members();
        final List<MemberState> meant = members.stream().filter(one -> one.name().equals(named) || one.id().toString().equals(named))
            .toList();
        if (meant.size() != 1) {
            throw new RequestRefusedException("'" + named + "' names " + meant.size() + " members; there are "
                + String.join(", ", members.stream().map(one -> one.name() + " (" + one.id() + ")").toList()));
        }
        node.replicator().drain(meant.getFirst(), on, answer);
        return meant.getFirst().id().toString();
    }

    @Override
    protected void set(final String text, final Consumer<OptionChange> done) throws RequestRefusedException {
        final ProviderOptions options = node.settings().options();
        try {
            final List<String> warnings = options.withoutEffect(options.changes(text));
            node.change(text, error -> tellProvider(text, new OptionChange(warnings, Objects.requireNonNullElse(error, "")), done));
        } catch (final OptionException e) {
            throw new RequestRefusedException(e.getMessage());
        } catch (final TlsException e) {
            throw new RequestRefusedException(e.getMessage() + "; the previous certificates and keys stay in force");
        }
    }

    /** A server that is away gets all options when it connects. */
    private void tellProvider(final String text, final OptionChange change, final Consumer<OptionChange> done) {
        if (session == null) {
            done.accept(change);
            return;
        }
        session.optionsChanged(text, error -> {
            final List<String> warnings = new ArrayList<>(change.warnings());
            if (!error.isEmpty()) {
                warnings.add("the server's variables may still show the previous values: " + error);
            }
            done.accept(new OptionChange(warnings, change.error()));
        });
    }

    @Override
    protected int clients(final String id) {
        return node.replicator().members().stream().filter(one -> one.id().toString().equals(id)).mapToInt(MemberState::clients)
            .findFirst().orElse(-1);
    }

    @Override
    protected int serverPid() {
        return session == null ? 0 : session.hello().pid();
    }

    @Override
    protected void positions(final Map<String, Long> into) {
        into.put("certified", node.replicator().certifier().position());
        into.put("released", session == null ? -1 : session.released());
    }

    @Override
    protected void queues(final Map<String, Long> into) {
        into.put("toApply", session == null ? 0 : (long) session.queueLength());
        into.put("feedBytes", session == null ? 0 : session.unconsumedBytes());
    }

    @Override
    protected void metrics(final MetricSink into) {
        node.status(into);
    }
}
