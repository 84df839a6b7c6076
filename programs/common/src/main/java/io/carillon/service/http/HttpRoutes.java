// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.service.http;

import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** What a listener answers, by path. Sources run on the listener's thread, and must not block it. */
public final class HttpRoutes {
    /** An answer that may take a moment. It must complete within a few seconds. */
    @FunctionalInterface
    public interface Source {
        CompletionStage<HttpReply> reply();
    }

    /** The answer to whatever is no request for a route. */
    public interface Fallback {
        /** The client has asked for {@code path}. That is empty if the client has ended without a request, or speaks no HTTP. */
        HttpReply reply(String path);

        /** The client has been silent for a moment, and its request may still come. Null means that the listener waits longer. */
        @Nullable HttpReply earlyReplyToSilence();

        /** The listener waits no longer for a silent client, whose request may still be on its way. */
        HttpReply lastReplyToSilence();
    }

    sealed interface Route {
    }

    /** Anybody may ask. */
    record Open(Source source) implements Route {
    }

    /** Only those may ask whom {@link HttpAccess} admits. */
    record Guarded(Source source) implements Route {
    }

    /** Guarded, too. */
    record Events(EventStream stream) implements Route {
    }

    private final Map<String, Route> routes = new LinkedHashMap<>();
    private @Nullable Fallback fallback;

    /** A health check, which anybody may ask. */
    public HttpRoutes check(final String path, final Supplier<HttpReply> reply) {
        return open(path, () -> CompletableFuture.completedFuture(reply.get()));
    }

    public HttpRoutes open(final String path, final Source source) {
        routes.put(path, new Open(source));
        return this;
    }

    public HttpRoutes guarded(final String path, final Source source) {
        routes.put(path, new Guarded(source));
        return this;
    }

    /** Server-sent events: each second one named {@code status}, with a JSON document in one line that all clients share. */
    public HttpRoutes events(final String path, final Supplier<CompletionStage<String>> document) {
        routes.put(path, new Events(new EventStream(document)));
        return this;
    }

    /** Without a fallback, other paths get 404. */
    public HttpRoutes otherwise(final Fallback reply) {
        fallback = reply;
        return this;
    }

    @Nullable Route find(final String path) {
        return routes.get(path);
    }

    @Nullable Fallback fallback() {
        return fallback;
    }

    HttpReply notFound() {
        return HttpReply.text(HttpResponseStatus.NOT_FOUND, "This port answers at " + String.join(", ", routes.keySet()));
    }
}
