// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.login;

import io.carillon.endpoint.cluster.ClusterSource;
import io.carillon.endpoint.cluster.Routing;
import io.carillon.endpoint.command.OwnCommands;
import io.carillon.endpoint.command.ServerConnection;
import io.carillon.endpoint.link.ServerLinks;
import io.carillon.endpoint.protocol.ServerKind;
import io.carillon.wsrep.ClusterMember;
import io.carillon.wsrep.ClusterView;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.ScheduledFuture;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Statements that the endpoint sends under its own account. When a server fails, hundreds of sessions have the same question: it is sent
 * once for the first, and once more for all who come meanwhile. So no answer is older than its question.
 *
 * <p><b>Threading:</b> any thread; answers come on the caller's event loop.
 */
public final class SystemQueries {
    public static final String IS_READY = "SELECT VARIABLE_VALUE = 'ON' AND @@wsrep_reject_queries = 'NONE'"
        + " FROM information_schema.GLOBAL_STATUS WHERE VARIABLE_NAME = 'WSREP_READY'";

    private static final String IS_READY_IN_MYSQL = "SELECT VARIABLE_VALUE = 'ON' AND @@wsrep_reject_queries = 'NONE'"
        + " FROM performance_schema.global_status WHERE VARIABLE_NAME = 'wsrep_ready' LIMIT 1";
    private static final String CLOSED_BY_PLUGIN = "SELECT VARIABLE_VALUE FROM performance_schema.global_status"
        + " WHERE VARIABLE_NAME = 'wsrep_local_closed_connections' LIMIT 1";
    private static final int PATIENCE_S = 15;

    /** {@code rows} null: there are none because of {@code trouble}. {@code certified}: beside the server, when it answered. */
    record Answer(@Nullable List<List<@Nullable String>> rows, String trouble, long certified) {
    }

    private record Question(UUID server, String text) {
    }

    private record Asker(long afterSeqno, EventLoop loop, Consumer<Answer> told) {
    }

    private final ClusterSource cluster;
    private final ServerLinks links;
    private final String user;
    /** Questions at a server, each with those who wait for its next round. */
    private final Map<Question, List<Asker>> open = new HashMap<>();

    public SystemQueries(final ClusterSource cluster, final ServerLinks links, final String user) {
        this.cluster = cluster;
        this.links = links;
        this.user = user;
    }

    /**
     * Tells whether the server takes statements, once it has committed {@code afterSeqno}. One that denies the account lives, too. The view
     * must agree: a server hears late that its group is gone.
     */
    public void isReady(final ClusterMember member, final long afterSeqno, final EventLoop loop, final Consumer<Boolean> told) {
        ask(member, ServerKind.of(member.product()) == ServerKind.MYSQL ? IS_READY_IN_MYSQL : IS_READY, afterSeqno, loop, answer -> {
            final ClusterView view = cluster.view();
            told.accept(view.isPrimary() && !Routing.isLost(view, member.session())
                && (List.of(List.of("1")).equals(answer.rows) || ServerLogin.isDenied(answer.trouble)));
        });
    }

    /**
     * Tells whether somebody has meant to end {@code closed}, by a KILL or a timeout. It was not meant if its server has left the cluster,
     * or if the plugin for MySQL has closed it to roll its transaction back or to leave a commit in doubt.
     */
    public void wasMeantToEnd(final ServerConnection closed, final EventLoop loop, final Consumer<Boolean> told) {
        isReady(closed.member, -1, loop, isReady -> {
            if (!isReady || closed.kind == ServerKind.MARIADB) {
                told.accept(isReady);
                return;
            }
            ask(closed.member, CLOSED_BY_PLUGIN, -1, loop, answer -> told.accept(answer.rows == null || answer.rows.stream()
                .noneMatch(row -> ("," + row.getFirst() + ",").contains("," + Integer.toUnsignedString(closed.id) + ","))));
        });
    }

    /** Gives {@code told} the rows of {@code text}, or null, and a seqno beyond which the server had committed nothing by then. */
    public void rows(final ClusterMember member, final String text, final EventLoop loop,
        final ObjLongConsumer<@Nullable List<List<@Nullable String>>> told) {
        rows(member, text, -1, loop, told);
    }

    /** The same once the server has committed {@code afterSeqno}. */
    public void rows(final ClusterMember member, final String text, final long afterSeqno, final EventLoop loop,
        final ObjLongConsumer<@Nullable List<List<@Nullable String>>> told) {
        ask(member, text, afterSeqno, loop, answer -> told.accept(answer.rows, answer.certified));
    }

    /** Sends {@code text} once the server has committed {@code afterSeqno}; -1: at once. */
    synchronized void ask(final ClusterMember member, final String text, final long afterSeqno, final EventLoop loop,
        final Consumer<Answer> told) {
        final Question question = new Question(member.session(), text);
        final Asker asker = new Asker(afterSeqno, loop, told);
        final List<Asker> next = open.get(question);
        if (next == null) {
            begin(member, question, List.of(asker));
        } else {
            next.add(asker);
        }
    }

    private void begin(final ClusterMember member, final Question question, final List<Asker> askers) {
        open.put(question, new ArrayList<>());
        final EventLoop loop = askers.getFirst().loop;
        loop.execute(() -> ServerLogin.beginSystem(links, member, loop, user, (server, why) -> {
            if (server == null) {
                answer(member, question, askers, new Answer(null, user + " cannot log in there: " + why, -1));
            } else {
                send(server, question, askers, loop);
            }
        }));
    }

    private void send(final ServerConnection server, final Question question, final List<Asker> askers, final EventLoop loop) {
        final ScheduledFuture<?> patience = loop.schedule(() -> server.end("no answer within " + PATIENCE_S + " seconds"), PATIENCE_S,
            TimeUnit.SECONDS);
        server.readyForOwnQueries(ServerLogin.systemCapabilities(), new OwnCommands() {
            @Override
            public void lost(final ServerConnection gone, final String why) {
                patience.cancel(false);
                answer(server.member, question, askers, new Answer(null, why, -1));
            }
        });
        server.await(askers.stream().mapToLong(Asker::afterSeqno).max().orElseThrow());
        server.rows(question.text, rows -> {
            patience.cancel(false);
            server.leave();
            answer(server.member, question, askers,
                new Answer(rows, rows == null ? "it refuses a query of " + user : "", server.link().certified()));
        });
    }

    private synchronized void answer(final ClusterMember member, final Question question, final List<Asker> askers, final Answer answer) {
        askers.forEach(asker -> asker.loop.execute(() -> asker.told.accept(answer)));
        final List<Asker> next = open.remove(question);
        if (next != null && !next.isEmpty()) {
            begin(member, question, next);
        }
    }
}
