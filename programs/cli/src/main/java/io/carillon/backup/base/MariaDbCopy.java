// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.base;

import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.List;

/**
 * Copies with {@code mariadb-backup}. For the tool's last stages the server desyncs and pauses the node, which makes the position exact.
 * Both end with the tool's connection.
 */
final class MariaDbCopy implements DataCopy {
    private static final int BUFFER_BYTES = 256 << 10;

    private final OwnServer node;
    private final OtherWork otherWork;
    private final StepProgress progress;
    private final Path program;

    MariaDbCopy(final OwnServer node, final OtherWork otherWork, final StepProgress progress) throws IOException {
        if (node.variable("wsrep_mode").contains("BF_ABORT_MARIABACKUP")) {
            throw new IOException("wsrep_mode has BF_ABORT_MARIABACKUP, with which a base would have no exact position. Remove that mode");
        }
        this.node = node;
        this.otherWork = otherWork;
        this.progress = progress;
        program = ServerPrograms.mariabackup(Path.of(node.variable("basedir")));
    }

    @Override
    public BaseFormat format() {
        return BaseFormat.MBSTREAM;
    }

    @Override
    public long position() throws IOException {
        return Long.parseLong(node.statusValue("wsrep_last_committed"));
    }

    @Override
    public Position copyTo(final OutputStream upload, final BaseNotice notice) throws IOException, InterruptedException {
        progress.begin("Copying the data", node.dataBytes());
        try (Spool spool = new Spool(node.dataDirectory()); ToolProcess tool = ToolProcess.start(ServerUser.own(), command())) {
            ServerPrograms.requireSeries(program, node.session().version()); // for each attempt, as a package may be upgraded meanwhile
            final Background<GaleraInfo> copying = new Background<>("base-watch", () -> watch(tool, spool, notice));
            final byte[] buffer = new byte[BUFFER_BYTES];
            for (int length = spool.read(buffer); length >= 0; length = spool.read(buffer)) {
                upload.write(buffer, 0, length);
            }
            final long seqno = copying.await(() -> { }).seqno();
            return new Position(seqno, seqno);
        }
    }

    /** Ends the tool at once after a failure, also while the upload hangs. */
    private GaleraInfo watch(final ToolProcess tool, final Spool spool, final BaseNotice notice) throws IOException, InterruptedException {
        final MbstreamFiles files = new MbstreamFiles();
        try (tool) {
            final GaleraInfo position = new Background<>("base-relay", () -> relay(tool, spool, files)).await(() -> {
                otherWork.requireNoDonation();
                notice.renew();
            });
            notice.close();
            otherWork.requireNoAlterSince();
            if (notice.isHeard()) {
                files.requireEqualToSource();
            }
            return position;
        } finally {
            spool.end();
        }
    }

    /** The tool asks the server for its settings. Option files could make it leave out tables, or skip its locks. */
    private List<String> command() throws IOException {
        final Path data = node.dataDirectory();
        final String account = node.query("SELECT CURRENT_USER() AS account").getFirst().text("account");
        return List.of(program.toString(), "--no-defaults", "--backup", "--galera-info", "--stream=mbstream", "--protocol=socket",
            "--socket=" + data.resolve(node.variable("socket")), "--user=" + account.substring(0, account.lastIndexOf('@')), "--skip-ssl",
            "--datadir=" + data, "--loose-aria-log-dir-path=" + data.resolve(node.variable("aria_log_dir_path")),
            "--target-dir=" + node.stateDirectory(), "--innodb-use-native-aio=0",
            "--log-copy-interval=50"); // commits wait for one such interval, which by default is a second
    }

    private static GaleraInfo relay(final ToolProcess tool, final Spool spool, final MbstreamFiles files)
        throws IOException, InterruptedException {
        try {
            final String position = new MbstreamRelay(tool.output(), spool, files).run();
            tool.awaitSuccess();
            return GaleraInfo.parse(position);
        } catch (final EOFException cut) {
            tool.awaitSuccess(); // which has the reason
            throw cut;
        }
    }
}
