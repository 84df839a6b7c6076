// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.tidy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Holds the provider's C files to the folders of docs/internals/architecture.md, "The provider". */
class ProviderLayersTest {
    private static final String NATIVE = "mysql-plugin-bridge/native/";
    private static final List<String> FOLDERS =
        List.of("base", "sql", "write_set", "keys", "digest", "mariadb", "guard", "session", "order", "client", "reader", "wsrep", "mysql",
            "test");
    private static final Pattern INCLUDED_FOLDER = Pattern.compile("(?m)^#include \"([\\w.]+)/");

    @Test
    void aFolderIncludesOnlyTheFoldersBeforeIt() {
        final List<SourceFile> files = SourceFile.all().stream().filter(file -> file.path().matches(NATIVE + ".*\\.[ch]")).toList();
        assertTrue(files.size() > 100, "only " + files.size() + " C files found");
        final List<String> violations = new ArrayList<>();
        for (final SourceFile file : files) {
            final int layer = FOLDERS.indexOf(file.path().substring(NATIVE.length()).split("/", 2)[0]);
            if (layer < 0) {
                violations.add(file.path() + " is in none of the folders");
            }
            final List<String> allowed = FOLDERS.subList(0, layer + 1);
            INCLUDED_FOLDER.matcher(file.text()).results().map(found -> found.group(1)).filter(folder -> !allowed.contains(folder))
                .forEach(folder -> violations.add(file.path() + " includes " + folder + "/"));
        }
        assertEquals(List.of(), violations);
    }
}
