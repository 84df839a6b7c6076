// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.link;

import io.netty.channel.epoll.Epoll;
import io.netty.handler.ssl.OpenSsl;

/** Native code that the endpoint needs: Unix sockets by epoll, and BoringSSL, whose handshakes cost less than half of the JDK's. */
public final class NativeLibraries {
    private NativeLibraries() {
    }

    /** Throws an {@link IllegalStateException} for the operator where one cannot be loaded. To be called before event loops are made. */
    public static void check() {
        if (!Epoll.isAvailable()) {
            throw unusable("epoll", Epoll.unavailabilityCause());
        }
        if (!OpenSsl.isAvailable()) {
            throw unusable("BoringSSL", OpenSsl.unavailabilityCause());
        }
    }

    private static IllegalStateException unusable(final String name, final Throwable cause) {
        return new IllegalStateException("The native library for " + name + " cannot be loaded: " + FailureReason.of(cause)
            + ". The endpoint runs on Linux on amd64 or arm64, and unpacks the library into " + System.getProperty("java.io.tmpdir")
            + ", which must not be mounted with 'noexec'; -Djava.io.tmpdir names another directory", cause);
    }
}
