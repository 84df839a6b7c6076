// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.feed;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import io.carillon.wsrep.ClusterView;
import io.carillon.wsrep.WriterTerm;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class FeedLinesTest {
    /** The term is a's, and b is to be the writer. An endpoint that knows no terms reads only {@code writer}. */
    @ParameterizedTest
    @CsvSource({"OPEN, a, b", "CLOSING, '', b", "VACANT, '', b", "UNSUPPORTED, b, ''"})
    void writerNamesOnlyAMemberThatTakesStatements(final WriterTerm.Phase phase, final String writer, final String next) throws Exception {
        final ClusterView view = new ClusterView(new UUID(1, 2), 3, true, List.of(), "b", new WriterTerm(phase, 9, "a"));
        final JsonNode line = FeedLines.read(FeedLines.view(view, -1)).path("view");
        assertEquals(writer, line.path("writer").asText());
        assertEquals(next, line.path("term").path("next").asText());
    }
}
