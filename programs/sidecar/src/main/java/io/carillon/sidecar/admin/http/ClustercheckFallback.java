// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.admin.http;

import io.carillon.service.http.HttpReply;
import io.carillon.service.http.HttpRoutes;
import io.carillon.sidecar.admin.HealthChecks;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Answers as Galera's {@code clustercheck} does, which ignores the request. A client that names another health check does not pass by that
 * answer, and a silent client gets more time for its request wherever the checks differ.
 *
 * <p><b>Threading:</b> the listener's thread.
 */
final class ClustercheckFallback implements HttpRoutes.Fallback {
    private static final Logger LOG = LoggerFactory.getLogger(ClustercheckFallback.class);
    private static final String SYNCED = "Galera cluster node is synced.\r\n";
    /** The name of a health check as a word anywhere in a path, also in its common misspellings. */
    private static final Pattern NEAR_MISS =
        Pattern.compile("(?i)((?<![a-z])|%2f)(w(ri|ir)t+(er?|re?)|rea?dy|live)[sz]?(?![a-z])");

    private final Supplier<HealthChecks> health;
    private final HttpOptions.Silence silence;
    private final boolean hasPage;
    private boolean isClosedPathLogged;

    ClustercheckFallback(final HttpOptions options, final Supplier<HealthChecks> health) {
        this.health = health;
        silence = options.silence();
        hasPage = !options.isOnlyForBalancers();
    }

    @Override
    public HttpReply reply(final String path) {
        if (NEAR_MISS.matcher(path).find()) {
            return HttpReply.text(HttpResponseStatus.NOT_FOUND,
                "The health checks are /, /live, /ready and /writer. Ask for exactly that path, as in: GET /writer HTTP/1.0");
        }
        if (path.equals("/metrics") && !hasPage && !isClosedPathLogged) {
            isClosedPathLogged = true;
            LOG.warn("A client has asked for {}, and has got the answer of /: a port that other machines can reach has only the health"
                + " checks until carillon.http.token_file is set", path);
        }
        return clustercheck(health.get());
    }

    @Override
    public @Nullable HttpReply earlyReplyToSilence() {
        final HealthChecks checks = health.get();
        return answersAtOnce(checks) ? refreshing(clustercheck(checks)) : null;
    }

    @Override
    public HttpReply lastReplyToSilence() {
        if (silence == HttpOptions.Silence.NEVER) {
            return refreshing(HttpReply.text(HttpResponseStatus.REQUEST_TIMEOUT, "No request has arrived."));
        }
        return refreshing(clustercheck(health.get()));
    }

    private boolean answersAtOnce(final HealthChecks checks) {
        return switch (silence) {
            case ALWAYS -> true;
            case NEVER -> false;
            case WHEN_CHECKS_AGREE -> Stream.of(checks.live() == null, checks.ready() == null, checks.writer() == null)
                .allMatch(passes -> passes == (checks.balancer() == null));
        };
    }

    private static HttpReply clustercheck(final HealthChecks checks) {
        final String why = checks.balancer();
        return HttpReply.bare(why == null, why == null ? SYNCED : "Galera cluster node is not synced. " + why + "\r\n");
    }

    /** A browser connects while its user still types, and then takes the answer to its silence for the page. */
    private HttpReply refreshing(final HttpReply reply) {
        return hasPage ? reply.with("Refresh", "1") : reply;
    }
}
