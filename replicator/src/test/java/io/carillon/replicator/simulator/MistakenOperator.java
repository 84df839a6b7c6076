// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator.simulator;

import io.carillon.group.simulator.Xoshiro256;
import io.carillon.wsrep.SavedPosition;
import java.util.List;

/** An operator who changes counts and address lists, empties volumes, bootstraps the wrong nodes, and starts nodes in any order. */
final class MistakenOperator {
    private final OperatorRun run;
    private final Xoshiro256 random;
    private final List<Runnable> mistakes = List.of(this::outage, this::scaleDownToAnEmptyNode, this::bootstrapBothHalves,
        () -> changeSettings(any()), () -> empty(any()), () -> restoreCopy(any()), () -> beginCluster(any()), () -> forceBootstrap(any()),
        () -> halt(any()), () -> discardData(any()), this::startSome);
    private DataVolume backup;

    MistakenOperator(final OperatorRun run) {
        this.run = run;
        random = run.random;
    }

    /** The first start: by count or by one node's flag, and sometimes with the data of a server that had no replication. */
    void install() {
        final int expect = random.chance(0.5) ? run.nodes.size() : 0;
        for (final OperatedNode node : run.nodes) {
            node.addresses = run.nodes;
            node.expect = expect;
            node.volume.isInitialised = random.chance(0.5);
        }
        if (random.chance(0.25)) {
            final DataVolume plain = any().volume;
            plain.isInitialised = true;
            plain.rows.set(run.ledger.newRow());
        }
        if (expect == 0) {
            any().start(true);
        }
        run.nodes.stream().filter(node -> !node.isRunning()).forEach(node -> node.start(false));
        run.time.passUntil(() -> run.nodes.stream().allMatch(OperatedNode::isSynced), 4 * VirtualTime.SECOND);
        pause();
    }

    void makeMistake() {
        mistakes.get(random.below(mistakes.size())).run();
        pause();
    }

    private OperatedNode any() {
        return run.nodes.get(random.below(run.nodes.size()));
    }

    /** Clients write wherever they can. */
    private void pause() {
        run.time.pass(random.spread(20 * VirtualTime.MS, 6 * VirtualTime.SECOND));
        run.nodes.stream().filter(node -> node.isSynced() && random.chance(0.6)).forEach(node -> node.server.insert(run.ledger.newRow()));
        run.time.pass(random.spread(VirtualTime.MS, 100 * VirtualTime.MS));
    }

    private void halt(final OperatedNode node) {
        if (random.chance(0.5)) {
            node.stop();
        }
        node.kill();
        if (backup == null || random.chance(0.3)) {
            backup = node.volume.copyFor(node);
        }
    }

    private void outage() {
        run.shuffledNodes().forEach(this::halt);
    }

    private void startSome() {
        for (final OperatedNode node : run.shuffledNodes()) {
            if (!node.isRunning() && random.chance(0.8)) {
                node.start(false);
                pause();
            }
        }
    }

    private void changeSettings(final OperatedNode node) {
        halt(node);
        node.expect = random.below(run.nodes.size() + 2);
        node.addresses = run.nodes.stream().filter(other -> random.chance(0.5)).toList();
        node.start(false);
    }

    private void empty(final OperatedNode node) {
        halt(node);
        final int what = random.below(4);
        if (what != 0) {
            run.note("empty the data directory of " + node.name);
            node.volume = new DataVolume(node);
            node.volume.isInitialised = random.chance(0.5);
        }
        if (what != 1) {
            node.emptyStateDirectory();
        }
    }

    private void restoreCopy(final OperatedNode node) {
        halt(node);
        run.note("restore " + backup.rows + " at " + backup.position + " on " + node.name);
        node.volume = backup.copyFor(node);
        if (random.chance(0.5)) {
            node.emptyStateDirectory();
        }
    }

    private void scaleDownToAnEmptyNode() {
        outage();
        final OperatedNode node = any();
        empty(node);
        node.addresses = random.chance(0.3) ? List.of(node) : run.nodes;
        node.expect = 1;
        node.start(node.addresses.size() > 1);
        pause();
        startSome();
    }

    /** As Galera's manuals advise, with {@code safe_to_bootstrap: 1}. */
    private void beginCluster(final OperatedNode node) {
        halt(node);
        final SavedPosition saved = node.volume.grastate;
        if (saved != null && random.chance(0.8)) {
            node.volume.grastate = new SavedPosition(saved.uuid(), saved.seqno(), true, saved.isOwn(), saved.othersStayed());
        }
        node.start(true);
    }

    private void forceBootstrap(final OperatedNode node) {
        if (!node.isRunning()) {
            node.start(false);
        }
        run.time.pass(VirtualTime.SECOND);
        if (node.isRunning()) {
            node.bootstrap();
        }
    }

    private static void discardData(final OperatedNode node) {
        if (node.isRunning()) {
            node.discardData("");
        }
    }

    private void bootstrapBothHalves() {
        final List<OperatedNode> nodes = run.shuffledNodes();
        run.partition(nodes.subList(0, nodes.size() / 2));
        final List<OperatedNode> chosen = List.of(nodes.getFirst(), nodes.getLast());
        chosen.forEach(random.chance(0.5) ? this::beginCluster : this::forceBootstrap);
        if (run.time.passUntil(() -> chosen.stream().allMatch(OperatedNode::isSynced), 4 * VirtualTime.SECOND)) {
            run.met(OperatorMark.BOTH_HALVES_PRIMARY);
        }
        pause();
        run.partition(List.of());
    }
}
