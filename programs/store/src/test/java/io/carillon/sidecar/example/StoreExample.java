// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.example;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.carillon.sidecar.store.Store;
import io.carillon.sidecar.store.StoreConfig;
import io.carillon.sidecar.store.StoreException;
import io.carillon.sidecar.store.StoreTransaction;
import io.carillon.sidecar.store.StoreTransaction.Isolation;
import java.io.IOException;
import java.nio.file.Path;

/** The program of docs/store.md. */
public final class StoreExample {
    private StoreExample() {
    }

    /** Arguments: name and directory of the node, its address, all addresses, and "new" for the first node of a new cluster. */
    public static void main(final String[] arguments) throws IOException {
        final boolean bootstrap = arguments.length > 4 && arguments[4].equals("new");
        final StoreConfig config = new StoreConfig(arguments[0], Path.of(arguments[1]), "visits", arguments[2], arguments[3], bootstrap);
        try (Store store = Store.open(config)) {
            while (!count(store, config.name())) {
                // Another node was first: all is done again, with what that one left.
            }
            try (StoreTransaction look = store.begin(Isolation.SNAPSHOT)) {
                look.scan("visits", "a".getBytes(UTF_8), "z".getBytes(UTF_8))
                    .forEach((name, count) -> System.out.println(new String(name, UTF_8) + " " + new String(count, UTF_8)));
            }
            System.in.read();
        }
    }

    private static boolean count(final Store store, final String name) {
        final byte[] key = name.getBytes(UTF_8);
        try (StoreTransaction visit = store.begin(Isolation.SERIALIZABLE)) {
            final byte[] before = visit.get("visits", key);
            final int count = before == null ? 0 : Integer.parseInt(new String(before, UTF_8));
            visit.put("visits", key, Integer.toString(count + 1).getBytes(UTF_8));
            visit.commit();
            return true;
        } catch (final StoreException refused) {
            if (refused.reason() != StoreException.Reason.CONFLICT) {
                throw refused;
            }
            return false;
        }
    }
}
