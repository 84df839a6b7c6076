// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.changes;

import io.carillon.service.cli.Terminal;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * An entry of {@code carillon log}. The components are the fields of its JSON; texts that are not known are empty.
 *
 * @param kind "transaction", "fragment", "ddl" or "alter".
 * @param statements the first few, as {@link LoggedStatement#shown} has them.
 * @param note what else a reader must know, in sentences.
 */
public record LoggedChange(long seqno, String kind, String time, String node, long connection, String account, String host,
    List<RowCounts> tables, List<String> statements, String note) {
    LoggedChange withNote(final String text) {
        return new LoggedChange(seqno, kind, time, node, connection, account, host, tables, statements, (note + " " + text).strip());
    }

    public List<String> lines() {
        final String head = Stream.of(Long.toString(seqno), time, node, connection > 0 ? "connection " + connection : "",
            account.isEmpty() ? "" : account + " from " + host).filter(part -> !part.isEmpty()).collect(Collectors.joining("  "));
        final Stream<String> details = Stream.of(tables.stream().map(RowCounts::toString), statements.stream(), Stream.of(note))
            .flatMap(Function.identity()).filter(line -> !line.isEmpty()).map(line -> "    " + line);
        return Stream.concat(Stream.of(head), details).map(Terminal::printable).toList();
    }
}
