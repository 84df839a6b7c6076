// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.service.http;

import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A whole answer.
 *
 * @param headers beside the length and {@code Connection}, in their order.
 */
public record HttpReply(HttpResponseStatus status, Map<String, String> headers, byte[] body) {
    /** Without a header that {@code clustercheck} does not send, since load balancers compare the text. */
    public static HttpReply bare(final boolean isGood, final String text) {
        return new HttpReply(isGood ? HttpResponseStatus.OK : HttpResponseStatus.SERVICE_UNAVAILABLE, Map.of("Content-Type", "text/plain"),
            text.getBytes(StandardCharsets.UTF_8));
    }

    /** The answer of a health check: 200 with {@code good}, or 503 with {@code reason} if there is one. */
    public static HttpReply check(final @Nullable String reason, final String good) {
        return reason == null ? text(HttpResponseStatus.OK, good) : text(HttpResponseStatus.SERVICE_UNAVAILABLE, reason);
    }

    public static HttpReply text(final HttpResponseStatus status, final String line) {
        return of(status, "text/plain; charset=utf-8", (line + "\n").getBytes(StandardCharsets.UTF_8));
    }

    public static HttpReply json(final String document) {
        return of(HttpResponseStatus.OK, "application/json", document.getBytes(StandardCharsets.UTF_8));
    }

    /** No cache keeps it, no browser guesses its type, and no page of another site can embed it. */
    public static HttpReply of(final HttpResponseStatus status, final String type, final byte[] body) {
        return new HttpReply(status, Map.of("Content-Type", type), body).with("Cache-Control", "no-store")
            .with("X-Content-Type-Options", "nosniff").with("Cross-Origin-Resource-Policy", "same-origin");
    }

    public HttpReply with(final String header, final String value) {
        final Map<String, String> more = new LinkedHashMap<>(headers);
        more.put(header, value);
        return new HttpReply(status, more, body);
    }

    /** The status line and the headers. */
    HttpResponse head() {
        final HttpResponse head = new DefaultHttpResponse(HttpVersion.HTTP_1_1, status);
        headers.forEach(head.headers()::set);
        head.headers().set("Connection", "close");
        return head;
    }
}
