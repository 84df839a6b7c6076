// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.restore;

import io.carillon.backup.base.CopyDiffersException;
import io.carillon.backup.base.ServerPrograms;
import io.carillon.backup.base.StepProgress;
import io.carillon.backup.repository.Repository;
import io.carillon.backup.repository.RestorePoint;
import io.carillon.sql.Server;
import io.carillon.sql.StepFailure;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A restored state that lives only until it is closed, in a server without network. The thread that starts the server must live as long.
 */
public final class ScratchServer implements Closeable {
    /** The name of the account at localhost that this server has, and the cluster had not. */
    public static final String ACCOUNT = RestoreSession.USER;

    private final RestoreDirectory directory;
    private final boolean madeDirectory;
    private @Nullable FedServer server;
    private boolean isClosed;

    private ScratchServer(final RestoreDirectory directory, final boolean madeDirectory) {
        this.directory = directory;
        this.madeDirectory = madeDirectory;
    }

    /** {@code directory} is empty or absent, and is so again after a failure and after {@link #close}. */
    public static ScratchServer start(final Repository repository, final RestorePoint point, final ServerPrograms programs,
        final Path directory, final List<String> serverOptions, final Set<Long> accepted, final Set<Long> skipped,
        final StepProgress progress) throws IOException {
        final ServerLaunch launch = new ServerLaunch(programs, MachineSettings.read(serverOptions), serverOptions, false, 0);
        final RestoreState state = RestoreState.of(point.base(), skipped);
        state.accepted.addAll(accepted);
        final RestoreDirectory data = new RestoreDirectory(directory.toAbsolutePath().normalize(), programs.user());
        programs.requireFit(point.base().facts());
        data.requireRoom(point.base());
        final ScratchServer scratch = new ScratchServer(data, !Files.exists(directory));
        // What a killed scratch server has left has no setup, and is replaced.
        final Optional<RestoreState> earlier = data.inspect();
        if (earlier.map(left -> left.setup).isPresent() || !data.tryClaim()) {
            data.close();
            throw new IOException("another restore uses " + directory + ". Choose an empty directory");
        }
        try {
            LoneServer.removeOrphan(earlier.map(left -> left.runtime).orElse(""));
            data.unpack(state, repository, programs, progress);
            scratch.replay(state, point, launch, progress);
            return scratch;
        } catch (final IOException | RuntimeException failure) {
            try (scratch) {
                if (failure instanceof final CopyDiffersException differs) {
                    throw RestoreHalt.of(point.base(), differs);
                }
                throw failure;
            }
        }
    }

    private void replay(final RestoreState state, final RestorePoint point, final ServerLaunch launch, final StepProgress progress)
        throws IOException {
        final FedServer started = new FedServer(directory, state, launch);
        server = started;
        started.start();
        try (Replay replay = new Replay(started, state, new ArchiveCursor.Source(point.timeline()::read, false, started::watch, progress),
            launch.isMySql())) {
            replay.begin();
            replay.reach(point, false);
        }
        progress.clear();
    }

    /** A new session. The server is a ready node, which rejects replicated writes. */
    public Server session() throws StepFailure {
        final Server session = Objects.requireNonNull(server).sql().another();
        session.reset();
        return session;
    }

    /** Kills the server, and removes its data. */
    @Override
    public synchronized void close() throws IOException {
        if (isClosed) {
            return;
        }
        isClosed = true;
        try (directory) {
            if (server != null) {
                server.abandon();
                server.close();
            }
            directory.discard();
            if (madeDirectory) {
                Files.delete(directory.path());
            }
        }
    }
}
