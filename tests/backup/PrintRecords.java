// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.carillon.backup.feed.RecordReader;
import io.carillon.backup.feed.FeedRecord;
import io.carillon.backup.log.NodeLog;
import java.io.IOException;
import java.nio.file.Path;

/** PrintRecords FIRST LAST STATE_DIRECTORY...: prints the records of these seqnos in each node's log, as lines of JSON. */
public final class PrintRecords {
    private static final ObjectMapper MAPPER = new ObjectMapper();
    private static final long POLL_MS = 100;

    private PrintRecords() {
    }

    public static void main(final String[] arguments) throws IOException, InterruptedException {
        final long last = Long.parseLong(arguments[1]);
        for (int nth = 2; nth < arguments.length; nth++) {
            final NodeLog log = NodeLog.open(Path.of(arguments[nth]));
            while (log.lastSeqno() < last) {
                Thread.sleep(POLL_MS);
            }
            try (RecordReader reader = log.read(Long.parseLong(arguments[0]))) {
                for (FeedRecord next = reader.next(); next != null && next.seqno() <= last; next = reader.next()) {
                    final ObjectNode line = MAPPER.valueToTree(next);
                    System.out.println(line.put("kind", next.getClass().getSimpleName()).put("seqno", next.seqno()));
                }
            }
            System.out.println();
        }
    }
}
