// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.admin.http;

import io.carillon.service.http.HttpReply;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;

/**
 * The live page, as one document with its styles and scripts. So it needs no further request that a browser could send on a connection
 * that has waited too long, and its policy can name the only scripts that may run.
 */
final class LivePage {
    static final String PATH = "/ui";
    private static final String CHARTS = "/META-INF/resources/webjars/uplot/1.6.30/dist/";
    private static final List<String> STYLES = List.of(CHARTS + "uPlot.min.css", "page/page.css");
    private static final List<String> SCRIPTS =
        List.of(CHARTS + "uPlot.iife.min.js", "page/dom.js", "page/ring.js", "page/curves.js", "page/sections.js", "page/page.js");

    /** Made at the first request. */
    private static final class Made {
        static final HttpReply REPLY = make();
    }

    private LivePage() {
    }

    static HttpReply reply() {
        return Made.REPLY;
    }

    private static HttpReply make() {
        final String style = STYLES.stream().map(LivePage::resource).collect(Collectors.joining("\n"));
        final String script = SCRIPTS.stream().map(LivePage::resource).collect(Collectors.joining("\n"));
        final String page = resource("page/page.html").replace("<style></style>", "<style>" + style + "</style>")
            .replace("<script></script>", "<script>" + script + "</script>");
        return HttpReply.of(HttpResponseStatus.OK, "text/html; charset=utf-8", page.getBytes(StandardCharsets.UTF_8))
            .with("Content-Security-Policy", "default-src 'none'; script-src " + hash(script) + "; style-src " + hash(style)
                + "; connect-src 'self'; img-src data:; base-uri 'none'; form-action 'none'; frame-ancestors 'none'")
            .with("Referrer-Policy", "no-referrer");
    }

    private static String resource(final String name) {
        try (InputStream in = Objects.requireNonNull(LivePage.class.getResourceAsStream(name), name)) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String hash(final String text) {
        try {
            final byte[] digest = MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8));
            return "'sha256-" + Base64.getEncoder().encodeToString(digest) + "'";
        } catch (final NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }
}
