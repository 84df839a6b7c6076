// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.cli.node;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.carillon.sidecar.admin.AdminClient;
import java.io.IOException;
import java.io.PrintStream;
import java.util.function.Function;

/**
 * What a sidecar answered to a command.
 *
 * @param text the answer as it came, in one line.
 * @param document the same, read.
 */
public record AdminAnswer(String text, JsonNode document) {
    /** Reads what {@link AdminClient#ask} returned. */
    public static AdminAnswer of(final String text) throws IOException {
        return new AdminAnswer(text.trim(), new ObjectMapper().readTree(text));
    }

    /** Why the sidecar could not do what it was asked for; null if it could. */
    String refusal() {
        return document.has("error") ? document.get("error").asText() : null;
    }

    /** The document. Throws {@link IOException} with the sidecar's words where it is a refusal. */
    public JsonNode granted() throws IOException {
        final String refusal = refusal();
        if (refusal != null) {
            throw new IOException(refusal);
        }
        return document;
    }

    /** Prints the answer as it is if {@code json}, also a refusal; else what {@code format} makes of it. Throws as {@link #granted}. */
    void print(final PrintStream out, final boolean json, final Function<JsonNode, String> format) throws IOException {
        if (json) {
            out.println(text);
        } else {
            out.print(format.apply(granted()));
        }
        out.flush();
    }
}
