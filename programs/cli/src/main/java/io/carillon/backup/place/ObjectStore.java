// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.place;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** A store of immutable objects, whose names have folders separated by slashes. Any thread may call it. */
public interface ObjectStore extends AutoCloseable {
    /** No object of Carillon is larger, so a larger one is not read. */
    int OBJECT_LENGTH_MAX = 8 << 20;
    int PAGE = 1000;

    /** An object in a listing. */
    record Entry(String name, long length) {
    }

    /** When this returns, the object is durable. Nobody ever sees a part of it. */
    void put(String name, byte[] content) throws IOException;

    /** Throws {@link UnreadableObjectException} if the object is missing or too large. */
    byte[] get(String name) throws IOException;

    /** The first objects below {@code folder} whose whole names sort after {@code after}; empty only if there are none. */
    List<Entry> list(String folder, String after) throws IOException;

    /** The names of the folders at the top. */
    List<String> folders() throws IOException;

    /** An object that is missing counts as deleted. */
    void delete(String name) throws IOException;

    @Override
    void close();

    /** All objects below {@code folder}, sorted by name. */
    default List<Entry> listAll(final String folder) throws IOException {
        final List<Entry> all = new ArrayList<>();
        for (List<Entry> page = list(folder, ""); !page.isEmpty(); page = list(folder, page.getLast().name())) {
            all.addAll(page);
        }
        return all;
    }
}
