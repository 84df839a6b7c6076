// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.check.report;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import io.carillon.sql.Server;
import java.io.IOException;
import java.io.StringWriter;
import java.util.Collection;
import java.util.Locale;

/** The output of {@code --json}. docs/check.md lists its fields. */
public final class FindingsJson {
    private FindingsJson() {
    }

    public static String of(final Findings findings) throws IOException {
        final StringWriter text = new StringWriter();
        try (JsonGenerator json = new JsonFactory().createGenerator(text)) {
            json.writeStartObject();
            json.writeStringField("result", findings.result().name().toLowerCase(Locale.ROOT));
            json.writeArrayFieldStart("nodes");
            for (final Server node : findings.nodes) {
                json.writeStartObject();
                json.writeStringField("name", node.name());
                json.writeStringField("address", node.address().toString());
                json.writeStringField("server", node.version());
                json.writeEndObject();
            }
            json.writeEndArray();
            json.writeNumberField("definitions", findings.definitions);
            json.writeNumberField("tables", findings.tables());
            json.writeNumberField("rows", findings.rows());
            json.writeNumberField("firstSeqno", findings.firstSeqno);
            json.writeNumberField("lastSeqno", findings.lastSeqno);
            json.writeNumberField("longestPauseMs", findings.longestPauseMs);
            json.writeNumberField("seconds", findings.seconds());
            json.writeArrayFieldStart("differences");
            for (final Difference difference : findings.differences) {
                write(json, difference);
            }
            json.writeEndArray();
            json.writeNumberField("differencesOmitted", findings.differencesOmitted);
            json.writeArrayFieldStart("unchecked");
            for (final Findings.Unchecked unchecked : findings.unchecked) {
                json.writeStartObject();
                json.writeStringField("what", unchecked.what());
                json.writeStringField("reason", unchecked.reason());
                json.writeEndObject();
            }
            json.writeEndArray();
            write(json, "notes", findings.notes);
            json.writeEndObject();
        }
        return text + "\n";
    }

    private static void write(final JsonGenerator json, final Difference difference) throws IOException {
        json.writeStartObject();
        json.writeStringField("kind", difference.kind());
        json.writeStringField("database", difference.database());
        json.writeStringField("name", difference.name());
        if (difference.where() != null) {
            json.writeStringField("where", difference.where());
        }
        write(json, "minority", difference.minority());
        json.writeArrayFieldStart("groups");
        for (final Difference.Group group : difference.groups()) {
            json.writeStartObject();
            write(json, "nodes", group.nodes());
            if (group.rows() != null) {
                json.writeNumberField("rows", group.rows());
            } else {
                json.writeStringField("definition", group.definition());
            }
            json.writeEndObject();
        }
        json.writeEndArray();
        json.writeEndObject();
    }

    private static void write(final JsonGenerator json, final String field, final Collection<String> texts) throws IOException {
        json.writeArrayFieldStart(field);
        for (final String text : texts) {
            json.writeString(text);
        }
        json.writeEndArray();
    }
}
