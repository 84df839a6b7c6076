// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.service.http;

import io.carillon.service.tls.FileWatch;
import io.carillon.service.tls.TlsFiles;
import io.carillon.wsrep.tls.CertifiedKey;
import io.carillon.wsrep.tls.TlsException;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.ssl.SslContext;
import io.netty.util.NetUtil;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.concurrent.ScheduledExecutorService;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Who may read more than the health checks. Without a token file that is whoever runs on this machine. With one it is whoever sends the
 * token, also on this machine, since a proxy there would make every client look local.
 *
 * <p><b>Threading:</b> any thread.
 */
public final class HttpAccess implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(HttpAccess.class);
    private static final Pattern PORT = Pattern.compile(":\\d*$");

    private record Loaded(@Nullable String token, @Nullable SslContext tls) {
    }

    private final HttpSecrets secrets;
    private final FileWatch watch;
    /** Null until the files could be read. */
    private volatile @Nullable Loaded loaded;

    /** Admits nobody until {@link #load} has succeeded. Files that change are loaded on {@code timer}. */
    public HttpAccess(final HttpSecrets secrets, final ScheduledExecutorService timer) {
        this.secrets = secrets;
        watch = new FileWatch(secrets.files(), timer);
        if (!secrets.files().isEmpty()) {
            watch.start(this::loadOrWarn, FileWatch.PERIOD_MS);
        }
    }

    /** Reads the files. If that fails, what was read before stays in force. */
    public void load() throws IOException {
        try {
            final CertifiedKey certificate = secrets.readCertificate();
            loaded = new Loaded(secrets.readToken(), certificate == null ? null : TlsFiles.contextForClients(certificate));
        } catch (final TlsException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    public void loadOrWarn() {
        try {
            load();
        } catch (final IOException e) {
            LOG.warn("The token or the certificate for HTTP cannot be used: {}", e.getMessage());
        }
    }

    @Nullable SslContext tls() {
        final Loaded now = loaded;
        return now == null ? null : now.tls;
    }

    /** Null if the request is admitted. */
    @Nullable HttpReply refusal(final HttpHeaders headers, final boolean isLocal, final boolean isEncrypted) {
        final String host = headers.get(HttpHeaderNames.HOST, "localhost");
        final String origin = headers.get(HttpHeaderNames.ORIGIN);
        if (origin != null && !origin.replaceFirst("^https?://", "").equalsIgnoreCase(host)) {
            return forbidden("Pages of other sites may not read this.");
        }
        final Loaded now = loaded;
        if (now == null) {
            return HttpReply.text(HttpResponseStatus.SERVICE_UNAVAILABLE, "The token or the certificate cannot be read; the log says why.");
        }
        if (now.tls != null && !isEncrypted && !isLocal) {
            return forbidden("Clients on other machines must use https.");
        }
        if (now.token != null) {
            return isSame(now.token, tokenIn(headers.get(HttpHeaderNames.AUTHORIZATION, ""))) ? null : unauthorized();
        }
        if (!isLocal) {
            return forbidden("Clients on other machines need a token. Set " + secrets.tokenOption() + ".");
        }
        // A foreign site can point its own name at 127.0.0.1, and its pages would then count as this page.
        return isLoopbackName(host) ? null
            : forbidden("Use the host localhost or 127.0.0.1. Other names need a token: set " + secrets.tokenOption() + ".");
    }

    private static HttpReply forbidden(final String reason) {
        return HttpReply.text(HttpResponseStatus.FORBIDDEN, reason);
    }

    private HttpReply unauthorized() {
        return HttpReply.text(HttpResponseStatus.UNAUTHORIZED,
                "Send the token of " + secrets.tokenOption() + " as a bearer token, or as the password of any user.")
            .with("WWW-Authenticate", "Basic realm=\"Carillon: any user, and the token as the password\"");
    }

    private static boolean isLoopbackName(final String host) {
        final String name = PORT.matcher(host).replaceFirst("");
        final InetAddress literal = NetUtil.createInetAddressFromIpAddressString(name);
        return literal == null ? name.equalsIgnoreCase("localhost") : literal.isLoopbackAddress();
    }

    /** Empty if the header has none. */
    private static String tokenIn(final String authorization) {
        final String[] words = authorization.strip().split(" +", 2);
        if (words.length == 2 && words[0].equalsIgnoreCase("Bearer")) {
            return words[1];
        }
        if (words.length < 2 || !words[0].equalsIgnoreCase("Basic")) {
            return "";
        }
        try {
            final String pair = new String(Base64.getDecoder().decode(words[1]), StandardCharsets.UTF_8);
            return pair.substring(pair.indexOf(':') + 1);
        } catch (final IllegalArgumentException notBase64) {
            return "";
        }
    }

    /** The time depends only on the length of what was sent. */
    private static boolean isSame(final String token, final String sent) {
        return MessageDigest.isEqual(sent.getBytes(StandardCharsets.UTF_8), token.getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public void close() {
        watch.close();
    }
}
