// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.admin;

import io.carillon.service.http.HttpReply;
import io.carillon.service.http.HttpRoutes;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** What an endpoint answers by HTTP. */
public final class EndpointRoutes {
    private static final long HANG_MS = 2000;

    private EndpointRoutes() {
    }

    /** For the option {@code metrics}: that port shows the metrics to anybody, and nothing else. */
    public static HttpRoutes metricsOnly(final EndpointControl endpoint) {
        return new HttpRoutes().check("/metrics", () -> EndpointMetrics.of(endpoint));
    }

    /** For the option {@code http}. */
    public static HttpRoutes all(final EndpointControl endpoint) {
        final ControlRequests requests = new ControlRequests(endpoint);
        final Supplier<CompletionStage<String>> status = () -> CompletableFuture.completedFuture(requests.answer(ControlRequests.STATUS));
        return new HttpRoutes()
            .open("/live", () -> unlessHanging(endpoint, () -> HttpReply.check(null, "The endpoint is live.")))
            .open("/ready", () -> unlessHanging(endpoint, () -> HttpReply.check(endpoint.unready(), "The endpoint is ready.")))
            .open("/writer", () -> unlessHanging(endpoint, () -> HttpReply.check(whyNotAtWriter(endpoint), "This node is the writer.")))
            .guarded("/metrics", () -> CompletableFuture.completedFuture(EndpointMetrics.of(endpoint)))
            .guarded("/api/status", () -> status.get().thenApply(HttpReply::json))
            .events("/api/events", status);
    }

    private static CompletionStage<HttpReply> unlessHanging(final EndpointControl endpoint, final Supplier<HttpReply> reply) {
        return endpoint.ping().thenApply(_ -> true).completeOnTimeout(false, HANG_MS, TimeUnit.MILLISECONDS)
            .thenApply(runs -> runs ? reply.get() : HttpReply.check("The endpoint hangs.", ""));
    }

    private static @Nullable String whyNotAtWriter(final EndpointControl endpoint) {
        final String unready = endpoint.unready();
        final EndpointStatus status = endpoint.status();
        return unready != null ? unready : status.writer().equals(status.node()) ? null : "Another node is the writer.";
    }
}
