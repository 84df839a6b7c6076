// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.admin.http;

import io.carillon.group.transport.PeerAddress;
import io.carillon.replicator.node.NodeSettings;
import io.carillon.service.http.HttpSecrets;
import io.carillon.service.process.ListenAddress;
import io.carillon.wsrep.options.ProviderOptions;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** What the options {@code carillon.http*} say. */
public record HttpOptions(ListenAddress address, HttpSecrets secrets, Silence silence) {
    private static final String PREFIX = "carillon.http.";

    /** When a client that sends nothing gets the answer of {@code clustercheck} at once. Only {@code NEVER} also withholds it later. */
    public enum Silence {
        ALWAYS, NEVER, WHEN_CHECKS_AGREE
    }

    /** Null if nobody is to ask. Throws {@link IllegalArgumentException} that names the option that is wrong. */
    public static @Nullable HttpOptions of(final ProviderOptions options) {
        final PeerAddress address = NodeSettings.http(options);
        final HttpSecrets secrets =
            new HttpSecrets(PREFIX, path(options, "token_file"), path(options, "ssl_cert"), path(options, "ssl_key"));
        return address == null ? null : new HttpOptions(new ListenAddress(address.host(), address.port()), secrets, silence(options));
    }

    private static Silence silence(final ProviderOptions options) {
        final String name = PREFIX + "answer_silence";
        return options.text(name).equals("auto") ? Silence.WHEN_CHECKS_AGREE : options.bool(name) ? Silence.ALWAYS : Silence.NEVER;
    }

    private static @Nullable Path path(final ProviderOptions options, final String name) {
        final String text = options.text(PREFIX + name);
        return text.isEmpty() ? null : Path.of(text);
    }

    /** A port that was opened to other machines for load balancers has only the health checks until the operator names a token. */
    boolean isOnlyForBalancers() {
        return secrets.tokenFile() == null && !address.isLoopback();
    }

    String page() {
        return (secrets.certificate() == null ? "http://" : "https://") + (address.isWildcard() ? address.at("127.0.0.1") : address)
            + LivePage.PATH;
    }
}
