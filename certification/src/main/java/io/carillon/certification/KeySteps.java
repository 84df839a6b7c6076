// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.certification;

/**
 * The work on the keys of one write set, in steps that are short however many keys it has. Each method that returns false is to be called
 * again, and the methods follow each other as they stand here. With few keys each needs one call.
 */
final class KeySteps implements AutoCloseable {
    private final CertifierConfig config;
    private final KeyIndex index;
    private final LargeKeySet large;

    private final Probes probes = new Probes();
    private KeySource keys = KeySource.EMPTY;
    private int keyCount;
    private int tableCount;
    private boolean hasRoom;
    private int unexpired;

    KeySteps(final CertifierConfig config, final KeyIndex index, final LargeKeySet large) {
        this.config = config;
        this.index = index;
        this.large = large;
    }

    void begin(final KeySource newKeys, final int count) {
        keys = probes.split(newKeys);
        keyCount = count - probes.count();
        tableCount = 0;
        hasRoom = false;
        unexpired = count;
        keys.rewind();
    }

    Probes probes() {
        return probes;
    }

    /** Whether the rows would take more memory than a member is sure to have, so that the index gets their tables instead. */
    private boolean isHuge() {
        return keyCount > config.keysPerWriteSetMax();
    }

    private boolean isLarge() {
        return keyCount >= config.parallelKeysMin();
    }

    boolean countTables() {
        return !isHuge() || index.readTables(keys, (_, _) -> tableCount++);
    }

    /** More databases and tables than keys allowed are no server's transaction. */
    boolean hasTooManyTables() {
        return tableCount > config.keysPerWriteSetMax();
    }

    void beginTest(final KeyProbe probe) {
        if (isLarge()) {
            large.beginTest(keys, keyCount, probe);
        }
    }

    boolean test(final KeyProbe probe) {
        if (isLarge()) {
            return large.testStep(keys, probe);
        }
        index.test(keys, probe);
        return true;
    }

    /** Only for a write set that commits. */
    boolean put(final long reference) {
        if (!hasRoom && !makeRoom()) {
            return false;
        }
        if (isHuge()) {
            return index.readTables(keys, (hash, meta) -> index.putTable(hash, meta, reference));
        }
        if (isLarge()) {
            return large.putStep(keys, reference);
        }
        index.put(keys, reference);
        return true;
    }

    private boolean makeRoom() {
        hasRoom = index.makeRoom(isHuge() ? tableCount : keyCount + agedProbes());
        for (int number = 0; hasRoom && !isHuge() && number < agedProbes(); number++) {
            index.age(probes.hash(number));
        }
        if (hasRoom && isHuge()) {
            large.forget();
            keys.rewind();
        } else if (hasRoom && isLarge()) {
            large.beginPut(keys);
        }
        return hasRoom;
    }

    /** Release 1.0.0 takes probes for keys. They count as many here, so that its index reaches as far back after a downgrade. */
    private int agedProbes() {
        return Math.min(probes.count(), config.keysMax() - keyCount);
    }

    /** Gives back the memory of this write set, and that of keys below the floor. */
    boolean cleanUp() {
        keys = KeySource.EMPTY;
        large.forget();
        unexpired = index.expire(unexpired);
        return unexpired == 0;
    }

    @Override
    public void close() {
        large.close();
    }
}
