// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.admin;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.util.Map;

/** The command line's requests as text, and what {@link AdminService} answers as JSON. */
public final class AdminRequests {
    /** The request after which another process takes the place of this one. */
    public static final String RESTART = "restart";
    /** Followed by options as in {@code wsrep_provider_options}. */
    public static final String SET = "set ";
    /** Followed by the header of an encrypted file, in hexadecimal digits. */
    public static final String FILE_KEY = "file-key ";

    /** Asks how far the log may be read, and for its keys. */
    public static final String LOG_REACH = "log-reach";
    /** Followed by the UUID of a cluster, or by nothing. */
    public static final String DISCARD_DATA = "discard-data";
    private static final String DRAIN_ON = "drain on ";
    private static final String DRAIN_OFF = "drain off ";

    private final AdminService service;

    public AdminRequests(final AdminService service) {
        this.service = service;
    }

    /** A JSON document for {@code request}. */
    public String answer(final String request) {
        try {
            return Json.MAPPER.writeValueAsString(document(request));
        } catch (final JsonProcessingException e) {
            return "{\"error\":\"no answer could be made\"}";
        }
    }

    private Object document(final String request) {
        try {
            return switch (request) {
                case "status" -> service.status();
                case "ring" -> service.ring();
                case LOG_REACH -> service.logReach();
                case BaseConditions.REQUEST -> service.baseConditions();
                case "conflicts" -> service.conflicts();
                case "blackbox" -> Map.of("file", service.blackBox().toString());
                case "bootstrap" -> Map.of("said", service.bootstrap(false));
                case "bootstrap force" -> Map.of("said", service.bootstrap(true));
                case "confirm-loss" -> Map.of("said", service.confirmLoss());
                case RESTART -> Map.of("said", "Process " + service.restart() + " takes the place of this sidecar");
                case String drain when drain.startsWith(DRAIN_ON) -> Map.of("id", service.drain(drain.substring(DRAIN_ON.length()), true));
                case String drain when drain.startsWith(DRAIN_OFF) -> drainOff(drain.substring(DRAIN_OFF.length()));
                case String discard when discard.startsWith(DISCARD_DATA) ->
                    Map.of("said", service.discardData(discard.substring(DISCARD_DATA.length()).strip()));
                case String key when key.startsWith(FILE_KEY) -> Map.of("key", service.fileKey(key.substring(FILE_KEY.length())));
                case String set when set.startsWith(SET) -> Map.of("warnings", service.set(set.substring(SET.length())).warnings());
                default -> throw new RequestRefusedException("unknown request '" + request + "'");
            };
        } catch (final RequestRefusedException e) {
            return Map.of("error", e.getMessage());
        }
    }

    private Object drainOff(final String named) throws RequestRefusedException {
        return Map.of("id", service.drain(named, false), "said", "Endpoints may send clients to " + named + " again.");
    }

    /** Made when somebody first asks: it takes long at first, and many a process starts while clients wait. */
    private static final class Json {
        private static final ObjectMapper MAPPER = new ObjectMapper();
    }
}
