// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.base;

import io.carillon.backup.log.NodeLog;
import io.carillon.sidecar.backup.BaseLock;
import io.carillon.sql.Quoting;
import io.carillon.sql.ResultRow;
import io.carillon.sql.StepFailure;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Copies with {@code CLONE LOCAL}, and uploads the clone afterwards. So the server never waits for the store. */
final class MySqlCopy implements DataCopy {
    private static final Pattern OF_TABLES = Pattern.compile("(?!.*(#sql|/fts_)|mysql\\.ibd)\\p{ASCII}*\\.ibd");

    private final OwnServer node;
    private final NodeLog log;
    private final BaseLock lock;
    private final OtherWork otherWork;
    private final StepProgress progress;
    private final Path tar;

    MySqlCopy(final OwnServer node, final NodeLog log, final BaseLock lock, final OtherWork otherWork, final StepProgress progress)
        throws IOException {
        this.node = node;
        this.log = log;
        this.lock = lock;
        this.otherWork = otherWork;
        this.progress = progress;
        tar = ServerPrograms.tar();
        final List<ResultRow> outside = node.query("SELECT path FROM information_schema.innodb_datafiles WHERE path LIKE '/%.ibd' LIMIT 1");
        if (!outside.isEmpty()) {
            throw new IOException("MySQL cannot clone " + outside.getFirst().text("path") + ", which is outside of its data directory. "
                + "Move the tables of that file with ALTER TABLE ... TABLESPACE, or copy them to new tables");
        }
    }

    @Override
    public BaseFormat format() {
        return BaseFormat.CLONE;
    }

    @Override
    public long position() throws IOException {
        return firstRangeEnd(node.query("SELECT @@global.gtid_executed AS gtids").getFirst().text("gtids"), node.session().history());
    }

    @Override
    public Position copyTo(final OutputStream upload, final BaseNotice notice) throws IOException, InterruptedException {
        try (CloneDirectory directory = CloneDirectory.create(node, lock)) {
            final long before = position();
            final long included = cloneInto(directory, notice);
            // A transaction can be in the clone before the server lists its GTID, but not before it is certified.
            final Position position = new Position(before, log.certifiedSeqno());
            if (notice.isHeard()) {
                addCatalog(directory.data(), included, notice);
            }
            notice.close();
            otherWork.requireNoAlterSince();
            copyKeyringSettings(directory.data());
            progress.begin("Storing the clone", FileTrees.size(directory.data()));
            try (ToolProcess tool = ToolProcess.start(ServerUser.own(),
                List.of(tar.toString(), "--create", "--file=-", "--blocking-factor=128", "--directory=" + directory.data(), "."))) {
                tool.output().transferTo(upload);
                tool.awaitSuccess();
            }
            return position;
        }
    }

    /** Returns a late seqno that the clone has for certain. A clone gets its position when it begins to copy the redo log. */
    private long cloneInto(final CloneDirectory directory, final BaseNotice notice) throws IOException, InterruptedException {
        final AtomicLong included = new AtomicLong(position());
        progress.begin("Cloning the data into " + directory.path(), node.dataBytes());
        try (OwnServer cloner = OwnServer.connect(node.stateDirectory())) {
            final String statement = "CLONE LOCAL DATA DIRECTORY = " + Quoting.literal(directory.data().toString());
            new Background<>("base-clone", () -> cloner.query(statement)).await(() -> {
                otherWork.requireNoDonation();
                directory.requireRoom();
                notice.renew();
                final long reached = position();
                if (!node.query("SELECT 1 FROM performance_schema.clone_progress WHERE stage = 'FILE COPY' AND state = 'In Progress'")
                    .isEmpty()) {
                    included.set(reached);
                }
                progress.reach(node.query("SELECT IFNULL(SUM(p.data), 0) AS bytes FROM performance_schema.clone_progress p "
                    + "JOIN performance_schema.clone_status s WHERE s.state = 'In Progress'").getFirst().number("bytes"));
            });
        }
        return included.get();
    }

    /**
     * Only a server could read the clone's dictionary, and that would share the node's keyring. So the clone's tablespaces are compared
     * now, and its dictionary by each restore. The node's catalog is that of the clone if no DDL has run since {@code included}.
     */
    private void addCatalog(final Path clone, final long included, final BaseNotice notice) throws IOException, InterruptedException {
        progress.begin("Comparing the clone with the node's catalog", 0);
        final List<String> tablespaces;
        try (OwnServer reader = OwnServer.connect(node.stateDirectory())) {
            tablespaces = new Background<>("base-catalog", () -> {
                Files.write(clone.resolve(DictionaryCatalog.STORED_AS), DictionaryCatalog.of(reader.session()).lines().toList());
                return tablespacesOf(reader);
            }).await(notice::renew);
        }
        if (notice.lastDdl() > included) {
            throw new CopyDiffersException("it cannot be compared, because DDL has run at its end");
        }
        final CopyCatalog cloned = new CopyCatalog();
        FileTrees.walk(clone, (file, _, _) -> {
            if (isTablespace(clone.relativize(file).toString())) {
                cloned.add(clone.relativize(file).toString(), FileCatalog.ROWS);
            }
        });
        cloned.requireEqual(tablespaces.stream());
    }

    /** The dictionary also lists tablespaces that were discarded. */
    private static List<String> tablespacesOf(final OwnServer server) throws IOException, StepFailure {
        final Path data = server.dataDirectory();
        final List<String> lines = new ArrayList<>();
        server.session().forEachRow("SELECT path FROM information_schema.innodb_datafiles", row -> {
            final String path = new String(row.getFirst(), StandardCharsets.UTF_8).replaceFirst("^\\./", "");
            if (isTablespace(path)) {
                lines.add(CopyCatalog.line(path, Files.exists(data.resolve(path)) ? FileCatalog.ROWS : CopyCatalog.OPTIONAL));
            }
        });
        return lines;
    }

    /** A running ALTER TABLE has files that the dictionary does not list yet. */
    private static boolean isTablespace(final String path) {
        return OF_TABLES.matcher(path).matches();
    }

    /** These files say where the keys of encrypted tables are, and hold no key. A clone lacks them, and would not start. */
    private void copyKeyringSettings(final Path clone) throws IOException {
        for (final String name : List.of("mysqld.my", "component_keyring_file.cnf")) {
            if (Files.exists(node.dataDirectory().resolve(name))) {
                Files.copy(node.dataDirectory().resolve(name), clone.resolve(name));
            }
        }
    }

    /** The position that a set of GTIDs stands for. */
    private static long firstRangeEnd(final String gtids, final String history) {
        final Matcher range = Pattern.compile(Pattern.quote(history) + ":(?:\\d+-)?(\\d+)").matcher(gtids);
        return range.find() ? Long.parseLong(range.group(1)) : -1;
    }
}
