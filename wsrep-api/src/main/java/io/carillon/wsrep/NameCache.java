// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.wsrep;

import java.security.Security;

/** Java's memory of host names. By default it keeps addresses for 30 s and their lack for 10 s, while a restarted pod has a new address. */
public final class NameCache {
    private NameCache() {
    }

    /**
     * Keeps addresses for a second, and their lack not at all, unless the JVM's options say otherwise. To be called before the first
     * look-up of a process. The launcher cannot do this: the runtime's {@code java.security} overrides the command line.
     */
    public static void shorten() {
        Security.setProperty("networkaddress.cache.ttl", System.getProperty("sun.net.inetaddr.ttl", "1"));
        Security.setProperty("networkaddress.cache.negative.ttl", System.getProperty("sun.net.inetaddr.negative.ttl", "0"));
    }
}
