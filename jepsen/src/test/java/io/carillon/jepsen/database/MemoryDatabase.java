// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.jepsen.database;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * A store in memory with snapshot isolation: a transaction sees the state that it began with, and of two that overlap and
 * write the same key one fails. Each of its faults is one that a test must find.
 */
public final class MemoryDatabase implements Database {
    /** What is wrong with it. */
    public enum Bug {
        NONE,
        /** Whoever commits last wins. */
        LOST_UPDATES,
        /** Each step sees the latest state. */
        NO_SNAPSHOT,
        /** A new transaction may see an old state. */
        STALE_READS,
        /** The same, if it was declared read-only. */
        STALE_DECLARED_READS,
        /** An acknowledged write set is dropped now and then. */
        LOST_COMMITS,
        /** What is given up stays. */
        DIRTY,
        /** The last commit of each node is seen there only. */
        LONG_FORK
    }

    /** What a commit has replaced, key by key; null for nothing. */
    private record Commit(long number, Map<String, String> before) {
    }

    private static final int OLD = 20;

    private final Bug bug;
    private final int size;
    private final Map<String, TreeMap<Long, String>> tables = new HashMap<>();
    private Map<String, TreeMap<Long, String>> old = new HashMap<>();
    private final Map<String, Long> changed = new HashMap<>();
    private final Commit[] latest;
    private long commits;

    public MemoryDatabase(final int size, final Bug bug) {
        this.size = size;
        this.bug = bug;
        latest = new Commit[size];
    }

    @Override
    public int size() {
        return size;
    }

    @Override
    public synchronized void createTables(final String... names) {
        for (final String name : names) {
            tables.put(name, new TreeMap<>());
            old.put(name, new TreeMap<>());
        }
    }

    private static Map<String, TreeMap<Long, String>> copy(final Map<String, TreeMap<Long, String>> state) {
        final Map<String, TreeMap<Long, String>> copy = new HashMap<>();
        state.forEach((name, table) -> copy.put(name, new TreeMap<>(table)));
        return copy;
    }

    /** {@code key} has its table before it. */
    private static String get(final Map<String, TreeMap<Long, String>> state, final String key) {
        return state.get(key.split(" ")[0]).get(Long.valueOf(key.split(" ")[1]));
    }

    private static void put(final Map<String, TreeMap<Long, String>> state, final String key, final String text) {
        final TreeMap<Long, String> table = state.get(key.split(" ")[0]);
        if (text == null) {
            table.remove(Long.valueOf(key.split(" ")[1]));
        } else {
            table.put(Long.valueOf(key.split(" ")[1]), text);
        }
    }

    @Override
    public Session connect(final int node) {
        return new MemorySession(node);
    }

    private final class MemorySession implements Session {
        private final int node;
        private final Set<String> written = new HashSet<>();
        private Map<String, TreeMap<Long, String>> snapshot;
        private long began;

        MemorySession(final int node) {
            this.node = node;
        }

        @Override
        public void begin() {
            synchronized (MemoryDatabase.this) {
                snapshot = copy(bug == Bug.STALE_READS && node > 0 ? old : tables);
                began = commits;
                written.clear();
                if (bug == Bug.LONG_FORK) {
                    hideLatestOfOthers();
                }
            }
        }

        @Override
        public void beginReadOnly() {
            synchronized (MemoryDatabase.this) {
                begin();
                if (bug == Bug.STALE_DECLARED_READS) {
                    snapshot = copy(old);
                }
            }
        }

        private void hideLatestOfOthers() {
            for (int other = 0; other < size; other++) {
                final Commit hidden = other == node ? null : latest[other];
                if (hidden != null) {
                    hidden.before.forEach((key, text) -> {
                        if (changed.get(key) == hidden.number) {
                            put(snapshot, key, text);
                        }
                    });
                    began = Math.min(began, hidden.number - 1);
                }
            }
        }

        private TreeMap<Long, String> table(final String name) {
            synchronized (MemoryDatabase.this) {
                if (bug == Bug.NO_SNAPSHOT) {
                    tables.get(name).forEach((key, text) -> {
                        if (!written.contains(name + " " + key)) {
                            snapshot.get(name).put(key, text);
                        }
                    });
                }
                return snapshot.get(name);
            }
        }

        @Override
        public String read(final String table, final long key) {
            return table(table).get(key);
        }

        @Override
        public void write(final String table, final long key, final String text) {
            table(table).put(key, text);
            written.add(table + " " + key);
            if (bug == Bug.DIRTY) {
                synchronized (MemoryDatabase.this) {
                    tables.get(table).put(key, text);
                }
            }
        }

        @Override
        public void append(final String table, final long key, final String element) {
            final String text = read(table, key);
            write(table, key, text == null ? element : text + "," + element);
        }

        @Override
        public long insert(final String table, final String text) {
            final TreeMap<Long, String> rows = table(table);
            final long number = rows.isEmpty() ? 1 : rows.lastKey() + 1;
            write(table, number, text);
            return number;
        }

        @Override
        public Map<Long, String> scan(final String table, final long first, final long last) {
            return new TreeMap<>(table(table).subMap(first, true, last, true));
        }

        @Override
        public void define(final String statement) {
            // Tables have no columns.
        }

        @Override
        public void commit() {
            if (written.isEmpty()) {
                return; // reads change nothing, not even how old the old state is
            }
            synchronized (MemoryDatabase.this) {
                final boolean checks = bug != Bug.LOST_UPDATES && bug != Bug.DIRTY;
                if (checks && written.stream().anyMatch(key -> changed.getOrDefault(key, 0L) > began)) {
                    throw new Refusal(Refusal.Outcome.FAILED, "somebody else was first");
                }
                if (++commits % OLD == 0) {
                    old = copy(tables);
                    if (bug == Bug.LOST_COMMITS) {
                        return;
                    }
                }
                latest[node] = new Commit(commits, new HashMap<>());
                for (final String key : written) {
                    latest[node].before.put(key, get(tables, key));
                    changed.put(key, commits);
                    put(tables, key, get(snapshot, key));
                }
            }
        }

        @Override
        public void rollback() {
            written.clear();
        }

        @Override
        public boolean isUsable() {
            return true;
        }

        @Override
        public void close() {
            written.clear();
        }
    }
}
