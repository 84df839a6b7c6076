// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.admin;

import io.carillon.endpoint.session.SessionFigure;
import io.carillon.endpoint.session.SessionStatus;
import io.carillon.service.http.HttpReply;
import io.carillon.service.metrics.MetricsText;
import java.util.List;
import java.util.stream.Collectors;

/** What Prometheus reads of an endpoint. */
final class EndpointMetrics {
    private EndpointMetrics() {
    }

    static HttpReply of(final EndpointControl endpoint) {
        final MetricsText metrics = new MetricsText("carillon_endpoint");
        final EndpointStatus status = endpoint.status();
        metrics.info("Version of the endpoint; always 1", "version", status.version());
        metrics.flag("primary", "Whether the node beside the endpoint is in a primary view", status.primary());
        metrics.flag("draining", "Whether the endpoint takes no new clients", status.draining());
        metrics.flag("ready", "Whether the endpoint takes clients and has a server for them, as /ready says", endpoint.unready() == null);
        final Runtime runtime = Runtime.getRuntime();
        metrics.gauge("heap_bytes", "Memory that Java objects take", runtime.totalMemory() - runtime.freeMemory());
        for (final SessionFigure figure : SessionFigure.values()) {
            final long value = status.figures().getOrDefault(figure.shownAs(), 0L);
            if (figure.isGauge()) {
                metrics.gauge(figure.shownAs(), figure.help(), value);
            } else {
                metrics.counter(figure.shownAs(), figure.help(), value);
            }
        }
        final List<SessionStatus> sessions = endpoint.sessions();
        metrics.gauges("clients_by_server", "Clients by the server that they use", "server",
            sessions.stream().collect(Collectors.groupingBy(SessionStatus::server, Collectors.counting())));
        metrics.gauges("pinned_by_reason", "Clients that cannot change their server, by the reason", "reason", sessions.stream()
            .filter(session -> !session.pinnedBy().isEmpty())
            .collect(Collectors.groupingBy(SessionStatus::pinnedBy, Collectors.counting())));
        metrics.process();
        return metrics.reply();
    }
}
