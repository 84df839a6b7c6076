// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.session;

import io.carillon.endpoint.cluster.ClusterSource;
import io.carillon.wsrep.ClusterMember;
import io.carillon.wsrep.ClusterView;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.ScheduledFuture;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Waits for a member whose server takes the session: looks after each change of the view, and in between, as a server that was refused once
 * may do later without a change.
 *
 * <p><b>Threading:</b> the client's event loop.
 */
final class ServerSearch {
    private static final long LOOK_MS = 20;

    private final ClusterSource cluster;
    private final EventLoop loop;
    private final Function<ClusterView, @Nullable ClusterMember> choice;
    private final long untilNs;

    ServerSearch(final ClusterSource cluster, final EventLoop loop, final Function<ClusterView, @Nullable ClusterMember> choice,
        final long holdMs) {
        this.cluster = cluster;
        this.loop = loop;
        this.choice = choice;
        untilNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(holdMs);
    }

    /** Gives the member, or null when it took too long. {@code not}: session of a server that is given up; null: none is. */
    void find(final @Nullable UUID not, final Consumer<@Nullable ClusterMember> found) {
        final ClusterMember member = choice.apply(cluster.view());
        if (member != null && !member.session().equals(not)) {
            found.accept(member);
        } else if (System.nanoTime() - untilNs >= 0) {
            found.accept(null);
        } else {
            final ScheduledFuture<?> _ = loop.schedule(() -> find(not, found), LOOK_MS, TimeUnit.MILLISECONDS);
        }
    }

    /** Tries again in a moment, since {@code member} did not take the session. */
    void again(final Runnable search) {
        final ScheduledFuture<?> _ = loop.schedule(search, LOOK_MS, TimeUnit.MILLISECONDS);
    }

    boolean isOver() {
        return System.nanoTime() - untilNs >= 0;
    }
}
