// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.group.node;

import io.carillon.group.MemberId;
import io.carillon.group.RingMember;
import io.carillon.group.RingView;
import io.carillon.group.message.PacketType;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Carries what members tell each other for their operators. It needs only a link, so it works without a majority. Packets are neither
 * ordered nor repeated, and nothing that the group decides may depend on them.
 *
 * <p><b>Threading:</b> the loop's thread.
 */
public final class DiagnosticChannel {
    /** Longer payloads are neither sent nor taken. */
    public static final int LENGTH_MAX = 256 << 10;

    private final Supplier<@Nullable RingDriver> membership;
    private BiConsumer<MemberId, byte[]> listener = (from, payload) -> { };

    DiagnosticChannel(final Supplier<@Nullable RingDriver> membership) {
        this.membership = membership;
    }

    /** Sets who gets the payloads of other members. It must return at once. */
    public void listener(final BiConsumer<MemberId, byte[]> newListener) {
        listener = newListener;
    }

    /** Sends to each linked member of {@code view}, and returns those. */
    public List<MemberId> broadcast(final @Nullable RingView view, final byte[] payload) {
        final List<MemberId> reached = new ArrayList<>();
        for (final RingMember member : view == null ? List.<RingMember>of() : view.members()) {
            if (send(member.id(), payload)) {
                reached.add(member.id());
            }
        }
        return reached;
    }

    /** False if there is no link to {@code member}. */
    public boolean send(final MemberId member, final byte[] payload) {
        final RingDriver driver = membership.get();
        if (driver == null || payload.length > LENGTH_MAX) {
            return false;
        }
        final byte[] packet = new byte[1 + payload.length];
        packet[0] = PacketType.DIAGNOSTIC;
        System.arraycopy(payload, 0, packet, 1, payload.length);
        return driver.sendBesideRing(member, new UnsafeBuffer(packet));
    }

    void onPacket(final MemberId from, final DirectBuffer packet, final int offset, final int length) {
        if (length - 1 <= LENGTH_MAX) {
            final byte[] payload = new byte[length - 1];
            packet.getBytes(offset + 1, payload);
            listener.accept(from, payload);
        }
    }
}
