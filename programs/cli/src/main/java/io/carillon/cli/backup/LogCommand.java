// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.cli.backup;

import io.carillon.backup.changes.ChangeFilter;
import io.carillon.backup.changes.LogSearch;
import io.carillon.backup.changes.LoggedChange;
import io.carillon.backup.changes.RowPrinter;
import io.carillon.backup.feed.FeedSupply;
import io.carillon.backup.log.NodeLog;
import io.carillon.backup.table.TypedNames;
import io.carillon.backup.time.TimeText;
import io.carillon.check.rows.TableName;
import io.carillon.cli.node.NodeAddress;
import io.carillon.cli.sql.OwnServerLogin;
import io.carillon.doctor.setup.FileTrust;
import io.carillon.service.cli.Terminal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code carillon log}. */
@Command(name = "log", sortOptions = false, usageHelpWidth = 120, abbreviateSynopsis = true,
    description = "Shows who has changed which tables, and when. It reads the node's log, and the archive for what is older. With --from "
        + "or --branch it reads only the archive, and needs no node. Run it as root or as the server's user.",
    footer = {"", "Examples:",
        "  $ carillon log --table shop.orders --since 1h",
        "  $ carillon log --min-rows 1000",
        "  $ carillon log 5012 --rows"})
@SuppressWarnings({"FieldCanBeFinal", "UnusedVariable"}) // picocli sets the options, and reads the one for help
public final class LogCommand implements Callable<Integer> {
    private static final int LIMIT_MAX = 100_000;

    @Parameters(paramLabel = "SEQNO", description = "Show only these seqnos.")
    private List<Long> seqnos = new ArrayList<>();

    @Option(names = "--table", paramLabel = "DATABASE.TABLE", description = "Show only changes of this table. May be repeated.")
    private List<String> tables = new ArrayList<>();

    @Option(names = "--database", paramLabel = "NAME", description = "Show only changes in this database. May be repeated.")
    private List<String> databases = new ArrayList<>();

    @Option(names = "--since", paramLabel = "TIME", description = "A time with its zone, or an age such as 1h or '10 minutes ago'.")
    private @Nullable String since;

    @Option(names = "--until", paramLabel = "TIME", description = "Show nothing after this second.")
    private @Nullable String until;

    @Option(names = "--min-rows", paramLabel = "NUMBER", description = "Show only what has changed at least so many rows.")
    private long leastRows;

    @Option(names = "--limit", paramLabel = "NUMBER", defaultValue = "20",
        description = "How many of the newest entries to show; default: ${DEFAULT-VALUE}.")
    private int limit;

    @Option(names = "--rows", description = "Also show the rows, which mariadb-binlog or mysqlbinlog decodes.")
    private boolean showsRows;

    @Option(names = "--json", description = "Print JSON.")
    private boolean printsJson;

    @Mixin
    private NodeAddress node = new NodeAddress();

    @Mixin
    private PlaceOptions place = new PlaceOptions();

    @Option(names = {"-h", "--help"}, usageHelp = true, description = "Show this help.")
    private boolean help;

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() throws IOException, InterruptedException {
        final ChangeFilter filter = filter();
        try (ChangeSources sources = new ChangeSources(place, node)) {
            final NodeLog log = needsNode() ? NodeLog.open(PlaceOptions.stateDirectory(node)) : null;
            final FeedSupply supply = log == null ? sources.archiveAlone() : sources.withArchive(log);
            final long last = log == null ? supply.lastSeqno() : log.certifiedSeqno();
            final LogSearch search = new LogSearch(supply, filter);
            final LogSearch.Found found = seqnos.isEmpty() ? search.newest(limit, last) : search.at(seqnos, last);
            if (printsJson) {
                System.out.println(PrintableJson.of(found));
            } else {
                print(found, supply, filter);
            }
            if (!found.problem().isEmpty()) {
                throw new IOException("the seqnos before " + found.firstSeqno() + " were not searched: "
                    + Terminal.printable(found.problem()));
            }
        }
        return 0;
    }

    private boolean needsNode() {
        return !place.isGiven() && !spec.commandLine().getParseResult().hasMatchedOption("--branch");
    }

    private void print(final LogSearch.Found found, final FeedSupply supply, final ChangeFilter filter)
        throws IOException, InterruptedException {
        final String range = "seqnos " + found.firstSeqno() + " to " + found.lastSeqno();
        if (found.entries().isEmpty()) {
            System.out.println("No such change is among " + (seqnos.isEmpty() ? "the " + range : "these seqnos") + ".");
        } else if (seqnos.isEmpty()) {
            System.out.println("Changes among the " + range + (found.entries().size() == limit ? " (--limit shows older ones):" : ":"));
        }
        final RowPrinter rows = new RowPrinter(this::commandOf, filter, line -> System.out.println("      " + line));
        for (final LoggedChange entry : found.entries()) {
            entry.lines().forEach(System.out::println);
            if (showsRows && entry.tables().stream().anyMatch(table -> table.total() > 0)) {
                rows.print(supply, entry.seqno());
            }
        }
    }

    /** The tool beside the node's server, or else that of the PATH. Root must not run a file that the server's user could replace. */
    private String commandOf(final String tool) throws IOException {
        final Optional<Path> beside = needsNode() ? new OwnServerLogin(PlaceOptions.stateDirectory(node)).programDirectory()
            .map(directory -> directory.resolve(tool)).filter(Files::isExecutable) : Optional.empty();
        return beside.isPresent() && FileTrust.isSafeFromOtherUsers(beside.get()) ? beside.get().toString() : tool;
    }

    private ChangeFilter filter() {
        require(limit >= 1 && limit <= LIMIT_MAX, "--limit must be from 1 to " + LIMIT_MAX);
        require(!showsRows || !printsJson, "--rows cannot be printed as JSON");
        seqnos.forEach(seqno -> require(seqno > 0, "seqnos begin with 1, so there is no " + seqno));
        tables.forEach(table -> require(table.contains("."), "--table needs the database too, as in shop." + table));
        final List<String> plain = tables.stream().map(table -> TypedNames.table(table).map(TableName::toString).orElse(table)).toList();
        try {
            final Instant now = Instant.now();
            // Entries are shown with their second, so that second counts whole.
            return new ChangeFilter(plain, databases.stream().map(TypedNames::unquoted).toList(),
                since == null ? Long.MIN_VALUE : TimeText.parse(since, now).toEpochMilli(),
                until == null ? Long.MAX_VALUE : TimeUnit.SECONDS.toMillis(TimeText.parse(until, now).getEpochSecond() + 1) - 1, leastRows);
        } catch (final IllegalArgumentException wrong) {
            throw new ParameterException(spec.commandLine(), wrong.getMessage(), wrong);
        }
    }

    private void require(final boolean condition, final String otherwise) {
        if (!condition) {
            throw new ParameterException(spec.commandLine(), otherwise);
        }
    }
}
