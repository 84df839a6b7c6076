// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import io.carillon.endpoint.cluster.WriteSetFates.WriteSetFate;
import io.carillon.wsrep.ClusterMember;
import io.carillon.wsrep.ClusterView;
import io.carillon.wsrep.NodeState;
import io.carillon.wsrep.TableChanges;
import io.carillon.wsrep.WriterTerm;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/** What the feed's lines mean (docs/internals/formats.md, "Feed of the endpoint"). Fields of later versions are ignored. */
final class FeedReader {
    private FeedReader() {
    }

    /** Throws {@link IllegalArgumentException} where it is none. */
    static ClusterView view(final JsonNode view) {
        final List<ClusterMember> members = new ArrayList<>();
        for (final JsonNode member : view.path("members")) {
            members.add(new ClusterMember(text(member, "id"), uuid(member, "session"), text(member, "name"), text(member, "incoming"),
                member.path("segment").asInt(), member.path("weight").asInt(), state(text(member, "state")), text(member, "comment"),
                member.path("self").asBoolean(), text(member, "endpoint"), member.path("draining").asBoolean(),
                member.path("lost").asBoolean(), member.path("product").asText(), member.path("readOnly").asBoolean()));
        }
        final JsonNode term = view.path("term");
        return new ClusterView(uuid(view, "history"), view.path("number").asLong(-1), view.path("primary").asBoolean(), members,
            term.isObject() ? text(term, "next") : text(view, "writer"), term.isObject() ? term(term) : WriterTerm.UNSUPPORTED);
    }

    /** In a phase that a later version may add, no transaction begins. */
    private static WriterTerm term(final JsonNode term) {
        for (final WriterTerm.Phase phase : List.of(WriterTerm.Phase.OPEN, WriterTerm.Phase.CLOSING)) {
            if (phase.name().equals(text(term, "phase"))) {
                return new WriterTerm(phase, term.path("number").asLong(), text(term, "holder"));
            }
        }
        return WriterTerm.VACANT;
    }

    private static String text(final JsonNode of, final String field) {
        return of.path(field).asText("");
    }

    private static UUID uuid(final JsonNode of, final String field) {
        return UUID.fromString(text(of, field));
    }

    /** A state that a later version may add is none in which a server is used. */
    private static NodeState state(final String name) {
        for (final NodeState state : NodeState.values()) {
            if (state.name().equals(name)) {
                return state;
            }
        }
        return NodeState.UNDEFINED;
    }

    /** An error tells nothing, and a sidecar of an earlier version answers with one. */
    static TableChanges changes(final JsonNode answer) {
        if (!answer.path("tables").isObject()) {
            return TableChanges.UNKNOWN;
        }
        final Map<String, TableChanges.Table> tables = new HashMap<>();
        for (final Map.Entry<String, JsonNode> told : answer.path("tables").properties()) {
            final TableChanges.Table table = new TableChanges.Table();
            table.changed = seqnos(told.getValue().path("changed"), 0);
            table.unlisted = seqnos(told.getValue().path("unlisted"), 0);
            told.getValue().path("columns").forEach(column -> table.columns.add(column(column)));
            tables.put(told.getKey(), table);
        }
        return new TableChanges(answer.path("beyond").asLong(Long.MAX_VALUE), answer.path("until").asLong(-1), tables);
    }

    private static TableChanges.Column column(final JsonNode told) {
        final TableChanges.Column column = new TableChanges.Column(told.path("width").asInt());
        column.unlisted = seqnos(told.path("unlisted"), 0);
        final JsonNode values = told.path("values");
        for (int at = 0; at < values.size(); at += 3) {
            column.values.put(values.path(at).asLong(), seqnos(values, at + 1));
        }
        return column;
    }

    private static TableChanges.Seqnos seqnos(final JsonNode numbers, final int at) {
        return numbers.has(at + 1) ? new TableChanges.Seqnos(numbers.path(at).asLong(), numbers.path(at + 1).asLong())
            : TableChanges.Seqnos.NONE;
    }

    static WriteSetFates fates(final JsonNode answer) {
        final List<WriteSetFate> fates = new ArrayList<>();
        for (final JsonNode fate : answer.path("fates")) {
            fates.add(new WriteSetFate(fate.path("connection").asLong(), fate.path("seqno").asLong(), fate.path("commits").asBoolean(),
                fate.path("ends").asBoolean()));
        }
        return new WriteSetFates(answer.path("beyond").asLong(), answer.path("settled").asLong(), fates);
    }
}
