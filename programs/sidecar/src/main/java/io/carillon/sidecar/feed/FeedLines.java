// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.feed;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.carillon.replicator.WriteSetOutcomes;
import io.carillon.wsrep.ClusterMember;
import io.carillon.wsrep.ClusterView;
import io.carillon.wsrep.SessionGroup;
import io.carillon.wsrep.TableChanges;
import io.carillon.wsrep.WriterTerm;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The feed's lines, as docs/internals/formats.md has them ("Feed of the endpoint"). */
final class FeedLines {
    private static final ObjectMapper MAPPER = new ObjectMapper();

    private FeedLines() {
    }

    static JsonNode read(final byte[] line) throws JsonProcessingException {
        return MAPPER.readTree(new String(line, StandardCharsets.UTF_8));
    }

    static List<SessionGroup> sessions(final JsonNode groups) {
        return groups.valueStream().map(group -> new SessionGroup(group.path("server").asText(), group.path("user").asText(),
            group.path("pinnedBy").asText(), group.path("count").asInt())).toList();
    }

    private static byte[] line(final ObjectNode document) {
        return (document + "\n").getBytes(StandardCharsets.UTF_8);
    }

    static byte[] view(final ClusterView view, final long certified) {
        final ObjectNode line = MAPPER.createObjectNode().put("certified", certified);
        // An endpoint that knows no terms sends statements to the writer at once, so it is told of none that may not take them.
        final ObjectNode body = line.putObject("view").put("history", view.history().toString()).put("number", view.number())
            .put("primary", view.isPrimary()).put("writer", view.presentWriter());
        final WriterTerm term = view.term();
        if (term.phase() != WriterTerm.Phase.UNSUPPORTED) {
            body.putObject("term").put("phase", term.phase().name()).put("number", term.number()).put("holder", term.holder())
                .put("next", view.writer());
        }
        final ArrayNode members = body.putArray("members");
        for (final ClusterMember member : view.members()) {
            members.addObject().put("id", member.id()).put("session", member.session().toString()).put("name", member.name())
                .put("incoming", member.incoming()).put("segment", member.segment()).put("weight", member.weight())
                .put("state", member.state().name()).put("comment", member.comment()).put("self", member.isSelf())
                .put("endpoint", member.endpoint()).put("draining", member.isDraining()).put("lost", member.isLost())
                .put("readOnly", member.isReadOnly()).put("product", member.product());
        }
        return line(line);
    }

    static byte[] trouble(final @Nullable String why) {
        return line(MAPPER.createObjectNode().put("trouble", why));
    }

    static byte[] released(final long question, final boolean isReleased) {
        return line(answer(question).put("released", isReleased));
    }

    static byte[] alive(final long question, final long certified) {
        return line(answer(question).put("alive", true).put("certified", certified));
    }

    static byte[] fates(final long question, final WriteSetOutcomes outcomes) {
        final ObjectNode answer = answer(question).put("beyond", outcomes.after()).put("settled", outcomes.settled());
        final ArrayNode fates = answer.putArray("fates");
        for (final WriteSetOutcomes.Outcome one : outcomes.all()) {
            fates.addObject().put("connection", one.connection()).put("seqno", one.seqno()).put("commits", one.commits())
                .put("ends", one.isEnd());
        }
        return line(answer);
    }

    static byte[] changes(final long question, final TableChanges changes) {
        final ObjectNode answer = answer(question).put("beyond", changes.after()).put("until", changes.until());
        final ObjectNode tables = answer.putObject("tables");
        changes.tables().forEach((key, table) -> {
            final ObjectNode its = tables.putObject(key);
            add(its.putArray("changed"), table.changed);
            add(its.putArray("unlisted"), table.unlisted);
            final ArrayNode columns = its.putArray("columns");
            for (final TableChanges.Column column : table.columns) {
                final ObjectNode one = columns.addObject().put("width", column.width);
                add(one.putArray("unlisted"), column.unlisted);
                final ArrayNode values = one.putArray("values");
                column.values.forEach((value, seqnos) -> add(values.add(value), seqnos));
            }
        });
        return line(answer);
    }

    private static void add(final ArrayNode to, final TableChanges.Seqnos seqnos) {
        if (!seqnos.equals(TableChanges.Seqnos.NONE)) {
            to.add(seqnos.first()).add(seqnos.last());
        }
    }

    static byte[] assigned(final long question, final List<Long> assignedNs) {
        final ObjectNode answer = answer(question);
        assignedNs.forEach(answer.putArray("assignedNs")::add);
        return line(answer);
    }

    static byte[] failure(final long question, final String why) {
        return line(answer(question).put("error", why));
    }

    private static ObjectNode answer(final long question) {
        return MAPPER.createObjectNode().put("answer", question);
    }
}
