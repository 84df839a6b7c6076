// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.address;

import com.fasterxml.jackson.databind.JsonNode;
import io.carillon.replicator.AddressQuestion;
import io.carillon.replicator.members.AddressLease;
import io.carillon.replicator.members.AddressPlan;
import io.carillon.service.process.StateDirectories;
import io.carillon.sidecar.feed.FeedServer;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.channels.Selector;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * {@code carillon address} from start to end. It is a process of its own for two reasons: only it needs privileges, and it removes the
 * addresses when the sidecar hangs or dies.
 *
 * <p><b>Threading:</b> all work is on the thread that calls {@link #run}.
 */
public final class AddressProcess {
    private static final Logger LOG = LoggerFactory.getLogger(AddressProcess.class);
    private static final long ASK_NS = 50_000_000L;
    /** A sidecar that is replaced, or a view that changes, is nobody's concern. */
    private static final long TROUBLE_NS = 5_000_000_000L;
    private static final long END_S = 5;

    private final AddressSettings settings;
    private final AddressPlan plan;
    private final List<AddressSlot> slots = new ArrayList<>();
    private final CountDownLatch ended = new CountDownLatch(1);
    private volatile boolean isStopped;
    private @Nullable SidecarConnection sidecar;
    /** Questions are numbered by the monotonic clock, so an answer tells when its question was sent. */
    private long askedNs = System.nanoTime();
    private long actedOn = askedNs;
    private long answeredNs = askedNs;
    private String saidTrouble = "";

    public AddressProcess(final AddressSettings settings) {
        this.settings = settings;
        plan = settings.plan();
    }

    /** Runs until a signal ends it. Throws {@link IOException} for the operator if an address cannot be set. */
    public void run() throws IOException {
        final NeighbourAnnouncer announcer = new NeighbourAnnouncer();
        for (final List<InetAddress> addresses : settings.slots()) {
            final List<DeviceAddress> onDevices = new ArrayList<>();
            for (final InetAddress address : addresses) {
                onDevices.add(DeviceAddress.of(address, settings.device()));
            }
            slots.add(new AddressSlot(slots.isEmpty() ? "writer" : "reader", onDevices, announcer));
        }
        Runtime.getRuntime().addShutdownHook(new Thread(this::terminated, "address-shutdown"));
        LOG.info("This node can hold the writer address [{}] and the reader addresses {}", slots.getFirst(),
            slots.subList(1, slots.size()));
        try (Selector selector = Selector.open()) {
            while (!isStopped) {
                step(selector);
            }
        } finally {
            end();
        }
    }

    private void step(final Selector selector) throws IOException {
        final boolean wasHeld = slots.getFirst().isHeld();
        talk(this::readAnswers);
        for (final AddressSlot slot : slots) {
            slot.giveUpIfDue();
        }
        if (System.nanoTime() - askedNs >= ASK_NS || wasHeld && !slots.getFirst().isHeld()) {
            askedNs = System.nanoTime();
            talk(() -> ask(selector));
        }
        long waitNs = ASK_NS;
        for (final AddressSlot slot : slots) {
            slot.holdIfLeased();
            waitNs = Math.min(waitNs, slot.leftNs());
        }
        selector.select(Math.max(TimeUnit.NANOSECONDS.toMillis(Math.min(waitNs, askedNs + ASK_NS - System.nanoTime())), 0) + 1);
        selector.selectedKeys().clear();
    }

    private interface Exchange {
        void run() throws IOException;
    }

    /** A sidecar may start later, end, or be replaced. */
    private void talk(final Exchange exchange) throws IOException {
        try {
            exchange.run();
        } catch (final IOException e) {
            slots.forEach(AddressSlot::lost);
            troubled("no sidecar answers: " + e.getMessage());
            disconnect();
        }
    }

    private void ask(final Selector selector) throws IOException {
        if (sidecar == null) {
            sidecar = new SidecarConnection(settings.state() != null ? settings.state()
                : StateDirectories.PACKAGED.only("the option state", Path::toString, FeedServer.NAME), selector);
        }
        sidecar.ask(new AddressQuestion(askedNs, plan, slots.getFirst().mayBeHeld() ? Long.MIN_VALUE : actedOn));
    }

    private void readAnswers() throws IOException {
        for (final JsonNode answer : sidecar == null ? List.<JsonNode>of() : sidecar.answers()) {
            final long number = answer.path("answer").asLong();
            actedOn = Math.max(actedOn, number);
            for (int slot = 0; slot < slots.size(); slot++) {
                slots.get(slot).answered(number, answer.path("assignedNs").path(slot).asLong(AddressLease.NOT_ASSIGNED));
            }
            if (answer.has("error")) {
                troubled(answer.path("error").asText());
            } else {
                answeredNs = System.nanoTime();
                saidTrouble = "";
            }
        }
    }

    private void troubled(final String why) {
        if (System.nanoTime() - answeredNs >= TROUBLE_NS && !why.equals(saidTrouble)) {
            saidTrouble = why;
            LOG.warn("This node can hold no moving address now: {}", why);
        }
    }

    private void disconnect() throws IOException {
        final SidecarConnection closed = sidecar;
        sidecar = null;
        actedOn = System.nanoTime(); // no answer to an earlier question will come
        if (closed != null) {
            closed.close();
        }
    }

    /** The last question tells the sidecar that it need not hold commits back for the writer address. */
    private void end() throws IOException {
        try {
            for (final AddressSlot slot : slots) {
                slot.end();
            }
            final SidecarConnection last = sidecar;
            if (last != null) {
                talk(() -> last.ask(new AddressQuestion(System.nanoTime(), AddressPlan.NONE, Long.MAX_VALUE)));
            }
            disconnect();
        } finally {
            ended.countDown();
        }
    }

    /** SIGTERM or SIGINT: the process ends when this returns. */
    private void terminated() {
        isStopped = true;
        try {
            if (!ended.await(END_S, TimeUnit.SECONDS)) {
                LOG.info("The kernel will remove the addresses, since this process could not do it in time");
            }
        } catch (final InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
