// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.admin;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.util.Map;

/** The command line's requests as text, and what {@link EndpointControl} answers as JSON. */
final class ControlRequests {
    static final String STATUS = "status";
    static final String SESSIONS = "sessions";
    static final String DRAIN = "drain";
    /** The id of a session follows. */
    static final String KILL = "kill ";
    /** Of an answer that is a refusal. */
    static final String ERROR = "error";
    /** Of an answer that is a sentence. */
    static final String SAID = "said";

    private final EndpointControl endpoint;
    private final ObjectMapper mapper = new ObjectMapper();

    ControlRequests(final EndpointControl endpoint) {
        this.endpoint = endpoint;
    }

    /** A JSON document for {@code request}. */
    String answer(final String request) {
        try {
            return mapper.writeValueAsString(document(request));
        } catch (final JsonProcessingException e) {
            return "{\"" + ERROR + "\":\"no answer could be made\"}";
        }
    }

    private Object document(final String request) {
        if (request.startsWith(KILL)) {
            return kill(request.substring(KILL.length()));
        }
        return switch (request) {
            case STATUS -> endpoint.status();
            case SESSIONS -> endpoint.sessions();
            case DRAIN -> {
                endpoint.drain();
                yield Map.of(SAID, "The endpoint takes no new clients");
            }
            default -> Map.of(ERROR, "unknown request '" + request + "'");
        };
    }

    private Map<String, String> kill(final String id) {
        try {
            return endpoint.kill(Long.parseLong(id)) ? Map.of(SAID, "Session " + id + " ends")
                : Map.of(ERROR, "there is no session " + id + "; 'carillon endpoint sessions' shows all");
        } catch (final NumberFormatException e) {
            return Map.of(ERROR, "'" + id + "' is no session: a number is expected, the client's connection id");
        }
    }
}
