// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.state;

import io.carillon.wsrep.DataContents;
import io.carillon.wsrep.LastView;
import io.carillon.wsrep.PositionStore;
import io.carillon.wsrep.SavedPosition;
import io.carillon.wsrep.grastate.GrastateFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * {@code grastate.dat} with a {@link DataStamp} beside it. That file alone cannot tell whose data it describes: operators and cluster
 * managers write it anew after a crash, too.
 *
 * <p><b>Threading:</b> the engine's thread.
 */
public final class StampedPositions implements PositionStore {
    /** What mariabackup leaves in a directory that it restores; the name changed with MariaDB 11.1. */
    private static final List<String> BACKUP_INFO = List.of("xtrabackup_info", "mariadb_backup_info");

    private final Path dataDirectory;
    private final GrastateFile file;
    private final DataStamp stamp;

    public StampedPositions(final Path dataDirectory, final DataStamp stamp) {
        this.dataDirectory = dataDirectory;
        this.stamp = stamp;
        file = new GrastateFile(dataDirectory);
    }

    @Override
    public Origin origin() {
        if (!stamp.isReplaced()) {
            return Origin.OWN;
        }
        return BACKUP_INFO.stream().map(dataDirectory::resolve).anyMatch(Files::exists) ? Origin.BACKUP : Origin.REPLACED;
    }

    @Override
    public boolean isNeverAdopted() {
        return stamp.isMissing();
    }

    @Override
    public DataContents contents() {
        return DataDirectoryContents.of(dataDirectory);
    }

    @Override
    public List<String> databases() {
        return DataDirectoryContents.databases(dataDirectory);
    }

    @Override
    public boolean hasUserTables() {
        return DataDirectoryContents.hasUserTables(dataDirectory);
    }

    @Override
    public @Nullable LastView lastView() {
        return new LastViewFile(dataDirectory).read();
    }

    @Override
    public void noteView(final LastView view) {
        stamp.inBackground(() -> new LastViewFile(dataDirectory).write(view));
    }

    @Override
    public @Nullable UUID discardedFor() {
        return new DiscardFile(dataDirectory).read();
    }

    @Override
    public void discardFor(final @Nullable UUID group) {
        new DiscardFile(dataDirectory).write(group);
    }

    @Override
    public OptionalLong keptUpTo() {
        return new KeepFile(dataDirectory).read();
    }

    @Override
    public void keepUpTo(final OptionalLong seqno) {
        new KeepFile(dataDirectory).write(seqno);
    }

    @Override
    public void requestInitialisation() {
        DataDirectoryContents.requestInitialisation(dataDirectory);
    }

    @Override
    public void adopt() {
        DataDirectoryContents.endFirstStart(dataDirectory);
        stamp.adopt();
    }

    @Override
    public boolean isKept() {
        return true;
    }

    @Override
    public @Nullable SavedPosition read() {
        return file.read();
    }

    @Override
    public void write(final SavedPosition position) {
        file.write(position);
        stamp.advance();
    }

    @Override
    public void note(final SavedPosition position) {
        file.note(position);
    }

    @Override
    public String toString() {
        return file.toString();
    }
}
