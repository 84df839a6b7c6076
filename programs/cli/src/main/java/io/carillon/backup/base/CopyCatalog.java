// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.base;

import java.util.Iterator;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The objects of a copy, each with a value that stands for its definition: docs/internals/copies.md. */
final class CopyCatalog {
    /** The value of something that a copy may have or lack. */
    static final String OPTIONAL = "optional";

    private final NavigableMap<String, String> objects = new TreeMap<>();

    void add(final String name, final String value) {
        objects.put(name, value);
    }

    static String line(final String name, final String value) {
        return name + "\t" + value;
    }

    Stream<String> lines() {
        return objects.entrySet().stream().map(object -> line(object.getKey(), object.getValue()));
    }

    /** Uses this catalog up. */
    void requireEqual(final Stream<String> linesOfSource) throws CopyDiffersException {
        String first = "";
        long count = 0;
        for (final Iterator<String> lines = linesOfSource.iterator(); lines.hasNext();) {
            final String[] wanted = lines.next().split("\t", 2);
            final String found = objects.remove(wanted[0]);
            final String value = wanted.length == 2 ? wanted[1] : "";
            if (!value.equals(OPTIONAL) && !value.equals(found) && count++ == 0) {
                first = (found == null ? "it lacks " : "it differs in ") + wanted[0];
            }
        }
        final Map.Entry<String, String> additional = objects.firstEntry();
        if (count == 0 && additional != null) {
            first = "it has the additional " + additional.getKey();
        }
        count += objects.size();
        if (count > 0) {
            throw new CopyDiffersException(first + (count == 1 ? "" : ", which is the first of " + count + " differences"));
        }
    }
}
