// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.table;

import io.carillon.backup.base.OwnServer;
import io.carillon.backup.base.StepProgress;
import io.carillon.backup.repository.BaseFacts;
import io.carillon.check.rows.RowLiterals;
import io.carillon.check.rows.StoredConstants;
import io.carillon.check.rows.TableDigest;
import io.carillon.check.rows.TableName;
import io.carillon.sql.Quoting;
import io.carillon.sql.ResultRow;
import io.carillon.sql.Server;
import io.carillon.sql.StepFailure;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;

/**
 * Copies a table into a database of the live cluster. The copy has a name that says "incomplete" until its rows have the digest of the
 * source's. It gets its own name by RENAME TABLE, which never replaces a table.
 */
public final class TableRescue {
    private static final Set<String> SYSTEM_DATABASES = Set.of("mysql", "sys", "information_schema", "performance_schema");
    /** A copy with another engine, such as MERGE or FEDERATED, could write its rows into the live tables at which it points. */
    private static final Set<String> ENGINES_WITH_OWN_ROWS = Set.of("InnoDB", "MyISAM", "Aria", "ARCHIVE", "CSV", "MEMORY", "ROCKSDB");
    private static final int NAME_LENGTH_MAX = 64;

    /** {@code notes} say what the copy lacks. */
    public record Rescued(TableName table, long rows, List<String> notes) {
    }

    private final Path stateDirectory;
    private final TableName source;
    private final TableName target;

    private TableRescue(final Path stateDirectory, final TableName source, final TableName target) {
        this.stateDirectory = stateDirectory;
        this.source = source;
        this.target = target;
    }

    /** Checks all that can be checked before the restore, and changes nothing. */
    public static TableRescue prepare(final Path stateDirectory, final String table, final String database) throws IOException {
        final TableName source = TypedNames.table(table).orElseThrow(() -> new IOException("--table is '" + table
            + "'. Write DATABASE.TABLE, with backticks around a name that has a dot"));
        final TableRescue rescue = new TableRescue(stateDirectory, source, new TableName(TypedNames.unquoted(database), source.name()));
        final String name = rescue.target.database();
        if (name.isEmpty() || name.endsWith(" ") || name.length() > NAME_LENGTH_MAX
            || SYSTEM_DATABASES.contains(name.toLowerCase(Locale.ROOT))) {
            throw new IOException("--into is '" + database + "'. Name a database of your own, with at most 64 characters");
        }
        try (OwnServer node = OwnServer.connect(stateDirectory)) {
            rescue.requireWritable(node);
        } catch (final StepFailure failure) {
            throw new IOException(failure.getMessage(), failure);
        }
        return rescue;
    }

    /** The two kinds of server do not read each other's definitions. */
    public void requireFit(final BaseFacts base) throws IOException {
        try (OwnServer node = OwnServer.connect(stateDirectory)) {
            if (node.session().isMariaDb() != base.product().startsWith("MariaDB")) {
                throw new IOException("the backup is of " + base.product() + ", but this node runs " + node.session().series()
                    + ". Restore into a directory with --datadir, and dump the table there");
            }
        }
    }

    public TableName target() {
        return target;
    }

    private void requireWritable(final OwnServer node) throws IOException, StepFailure {
        if (!node.variable("read_only").equals("OFF")) {
            throw new IOException("the server of " + node.session().name() + " is read_only. Run the command on a node that takes writes");
        }
        node.session().catchUp();
        if (describe(node.session(), target).isPresent()) {
            throw new IOException(target + " exists, and a restore never overwrites data. Name another database with --into");
        }
    }

    private static Optional<ResultRow> describe(final Server server, final TableName table) throws StepFailure {
        return server.query("SELECT table_type, engine, IFNULL(table_rows, 0) AS estimate FROM information_schema.tables WHERE "
            + table.condition()).stream().findFirst();
    }

    /** {@code scratch} is a session on a server on which nothing changes. */
    public Rescued copyFrom(final Server scratch, final StepProgress progress) throws IOException {
        try (OwnServer node = OwnServer.connect(stateDirectory)) {
            scratch.reset();
            scratch.run("SET SESSION wait_timeout = 2000000, net_write_timeout = 2000000");
            final ResultRow about = describe(scratch, source).orElseThrow(() -> new IOException("there was no table " + source
                + " at that point. Check its name, or choose a point before it was dropped"));
            if (!Set.of("BASE TABLE", "SYSTEM VERSIONED").contains(about.text("table_type"))) {
                throw new IOException(source + " is a " + about.text("table_type").toLowerCase(Locale.ROOT) + ". Name a table");
            }
            if (!ENGINES_WITH_OWN_ROWS.contains(about.text("engine"))) {
                throw new IOException(source + " has the engine " + about.text("engine") + ", which may keep its rows elsewhere. Name the "
                    + "table that has the rows, or restore into a directory with --datadir");
            }
            final TableStatement definition =
                TableStatement.parse(scratch.query("SHOW CREATE TABLE " + source.quoted()).getFirst().text("create table"));
            final List<String> notes = notes(scratch, about, definition);
            requireWritable(node);
            createDatabase(scratch, node.session());
            progress.begin("Copying " + source + " to " + target, about.number("estimate"));
            final TableName incomplete = createIncomplete(node.session(), definition);
            notes.addAll(inexactConstants(scratch, node.session(), incomplete, definition));
            return new Rescued(target, fill(scratch, node, incomplete, progress::reach), notes);
        } catch (final StepFailure failure) {
            throw new IOException("the table " + source + " was not copied: " + failure.getMessage(), failure);
        } finally {
            progress.clear();
        }
    }

    /** A database that was dropped returns with its character set, which its later tables inherit. */
    private void createDatabase(final Server scratch, final Server live) throws StepFailure {
        final String collation = scratch.query("SELECT default_collation_name AS name FROM information_schema.schemata WHERE schema_name = "
            + Quoting.literal(source.database())).getFirst().text("name");
        live.run("CREATE DATABASE IF NOT EXISTS " + Quoting.identifier(target.database()) + " COLLATE " + Quoting.identifier(collation));
    }

    /** Drops what an interrupted copy of the same table has left. A copy that is still running fails by that, and cannot mix with this. */
    private TableName createIncomplete(final Server live, final TableStatement definition) throws StepFailure {
        final String prefix = "carillon_incomplete_"
            + HexFormat.of().toHexDigits(UUID.nameUUIDFromBytes(source.name().getBytes(StandardCharsets.UTF_8)).hashCode()) + "_";
        final TableName incomplete = new TableName(target.database(), prefix + HexFormat.of().toHexDigits(UUID.randomUUID().hashCode()));
        live.run("SET SESSION " + RowLiterals.SETTINGS);
        for (final ResultRow left : live.query("SELECT table_name FROM information_schema.tables WHERE table_schema = "
            + Quoting.literal(target.database()))) {
            if (left.text("table_name").matches(prefix + "[0-9a-f]{8}")) {
                live.run("DROP TABLE " + new TableName(target.database(), left.text("table_name")).quoted());
            }
        }
        live.run("CREATE TABLE " + incomplete.quoted() + " " + definition.body());
        return incomplete;
    }

    private long fill(final Server scratch, final OwnServer node, final TableName incomplete, final LongConsumer rowsDone)
        throws IOException {
        final Server live = node.session();
        try {
            final RowInserter inserter = new RowInserter(node, RowLiterals.of(live, incomplete).insert(), rowsDone);
            final AtomicLong inexact = new AtomicLong();
            RowLiterals.of(scratch, source).read(scratch, "", (row, isExact) -> {
                inexact.addAndGet(isExact ? 0 : 1);
                inserter.add(row);
            });
            final long rows = inserter.flush();
            final String rename = "RENAME TABLE " + incomplete.quoted() + " TO " + target.quoted();
            if (inexact.get() > 0 || !TableDigest.of(scratch, source).equals(TableDigest.of(live, incomplete))) {
                throw new IOException("all rows were copied, but some values differ from those in the backup. SQL cannot write all values "
                    + "exactly, such as a date within MySQL's JSON. Restore with --datadir for exact data, or accept the copy: " + rename);
            }
            live.run(rename);
            return rows;
        } catch (final StepFailure failure) {
            throw new IOException("the copy has stopped: " + failure.getMessage() + ". Its rows so far are in " + incomplete
                + ", which the same command drops when you run it again", failure);
        }
    }

    private List<String> inexactConstants(final Server scratch, final Server live, final TableName copy, final TableStatement definition)
        throws StepFailure {
        final List<String> ofCopy = StoredConstants.read(live, copy, definition.body()).lines().toList();
        return StoredConstants.read(scratch, source, definition.body()).lines().filter(line -> !line.isEmpty() && !ofCopy.contains(line))
            .map(line -> "The copy's definition differs, so correct it by ALTER TABLE. In the backup " + line.replaceFirst("^-- ", ""))
            .toList();
    }

    private List<String> notes(final Server scratch, final ResultRow about, final TableStatement definition) throws StepFailure {
        final List<String> notes = new ArrayList<>();
        definition.foreignKeys().forEach(key -> notes.add("The copy lacks this foreign key: " + key));
        scratch.query("SELECT trigger_name FROM information_schema.triggers WHERE event_object_schema = "
            + Quoting.literal(source.database()) + " AND event_object_table = " + Quoting.literal(source.name()))
            .forEach(trigger -> notes.add("The copy lacks the trigger " + trigger.text("trigger_name") + "."));
        if (StoredConstants.hidesMembers(scratch, definition.body())) {
            notes.add("A member of an ENUM or SET has a question mark in the copy, which may have been another character.");
        }
        if (about.text("table_type").equals("SYSTEM VERSIONED")) {
            notes.add("The copy has the rows that were current at that point, without their history.");
        }
        if (!about.text("engine").equals("InnoDB")) {
            notes.add("The table's engine is " + about.text("engine") + ". Unless wsrep_mode replicates that engine, the rows are those of "
                + "the base, and only this node has them.");
        }
        return notes;
    }
}
