// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.cli.demo;

import io.carillon.sidecar.store.Store;
import io.carillon.sidecar.store.StoreConfig;
import io.carillon.sidecar.store.StoreException;
import io.carillon.sidecar.store.StoreTransaction;
import io.carillon.sidecar.store.StoreTransaction.Isolation;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.ThreadLocalRandom;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** A node of {@code carillon demo}: a bank that does what it reads from its standard input. */
@Command(name = DemoNodeCommand.NAME, hidden = true, description = "A node of 'carillon demo'.")
public final class DemoNodeCommand implements Callable<Integer> {
    static final String NAME = "demo-node";
    private static final String ACCOUNTS = "accounts";
    private static final int COUNT = 100;
    private static final long EACH = 1000;
    static final String EXPECTED = text(COUNT, COUNT * EACH);

    @Parameters(index = "0")
    private String name;
    @Parameters(index = "1")
    private Path directory;
    @Parameters(index = "2")
    private String address;
    @Parameters(index = "3")
    private String members;

    @Override
    public Integer call() throws IOException {
        final boolean first = address.equals(members.split(",")[0]) && !Files.exists(directory);
        try (Store store = Store.open(new StoreConfig(name, directory, "demo", address, members, first));
            BufferedReader commands = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))) {
            System.out.println("ready");
            for (String line = commands.readLine(); line != null; line = commands.readLine()) {
                switch (line.split(" ")[0]) {
                    case "fill" -> fill(store);
                    case "move" -> {
                        transfer(store); // not counted: now it is at work
                        System.out.println("moving");
                        System.out.println("moved " + move(store, Integer.parseInt(line.split(" ")[1])));
                    }
                    case "look" -> System.out.println("done " + look(store));
                    default -> throw new IOException("no command: " + line);
                }
            }
        }
        return 0;
    }

    private static void fill(final Store store) {
        try (StoreTransaction transaction = store.begin(Isolation.SERIALIZABLE)) {
            for (int account = 0; account < COUNT; account++) {
                transaction.put(ACCOUNTS, bytes(account), bytes(EACH));
            }
            transaction.commit();
        }
        System.out.println("done");
    }

    private static String move(final Store store, final int seconds) {
        final long endNs = System.nanoTime() + seconds * 1_000_000_000L;
        long lastNs = System.nanoTime();
        long longestNs = 0;
        int moved = 0;
        int again = 0;
        while (System.nanoTime() - endNs < 0) {
            if (!transfer(store)) {
                again++;
                continue;
            }
            moved++;
            longestNs = Math.max(longestNs, System.nanoTime() - lastNs);
            lastNs = System.nanoTime();
        }
        return String.format(Locale.ROOT, "%,d transfers, longest wait %d ms, %,d more conflicted", moved,
            longestNs / 1_000_000, again);
    }

    /** False if another transfer was first, or the nodes were just finding out who is there. */
    private static boolean transfer(final Store store) {
        final ThreadLocalRandom random = ThreadLocalRandom.current();
        final int from = random.nextInt(COUNT);
        final int to = (from + 1 + random.nextInt(COUNT - 1)) % COUNT;
        final long amount = 1 + random.nextInt(10);
        try (StoreTransaction transaction = store.begin(Isolation.SERIALIZABLE)) {
            add(transaction, from, -amount);
            add(transaction, to, amount);
            transaction.commit();
            return true;
        } catch (final StoreException refused) {
            return false; // whatever became of it: the total is the same
        }
    }

    private static void add(final StoreTransaction transaction, final int account, final long amount) {
        transaction.put(ACCOUNTS, bytes(account), bytes(ByteBuffer.wrap(transaction.get(ACCOUNTS, bytes(account))).getLong() + amount));
    }

    private static String look(final Store store) {
        try (StoreTransaction transaction = store.begin(Isolation.SERIALIZABLE)) {
            final var accounts = transaction.scan(ACCOUNTS, bytes(0), bytes(Long.MAX_VALUE));
            return text(accounts.size(), accounts.values().stream().mapToLong(balance -> ByteBuffer.wrap(balance).getLong()).sum());
        }
    }

    private static String text(final int count, final long total) {
        return String.format(Locale.ROOT, "%,d in %d accounts", total, count);
    }

    private static byte[] bytes(final long number) {
        return ByteBuffer.allocate(Long.BYTES).putLong(number).array();
    }
}
