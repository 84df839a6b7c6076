// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.cli.setup;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.carillon.doctor.AdviceText;
import io.carillon.doctor.checks.Advice;
import io.carillon.doctor.checks.Examination;
import io.carillon.doctor.checks.Remedies;
import io.carillon.doctor.program.OptionReading;
import io.carillon.doctor.setup.ExaminedMachine;
import io.carillon.doctor.setup.NodeConfiguration;
import io.carillon.doctor.setup.ServerSession;
import io.carillon.endpoint.process.EndpointSettings;
import io.carillon.service.cli.Terminal;
import io.carillon.service.process.ServerOptions;
import io.carillon.setup.recipe.Recipe;
import io.carillon.sidecar.backup.BackupSettings;
import io.carillon.sidecar.monitor.Level;
import io.carillon.sidecar.trust.Exposure;
import io.carillon.wsrep.options.OptionException;
import io.carillon.wsrep.text.Supervisor;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Lets the doctor examine a configuration before it is written. */
record Preflight(ThisMachine machine, InstalledServer server) {
    /** {@code sessions} has one on the server if its tables are to be examined, too. */
    void examine(final Recipe recipe, final List<ServerSession> sessions) throws IOException {
        final Map<String, List<String>> values = new LinkedHashMap<>(ServerOptions.read(null).values());
        recipe.settings().forEach((name, value) -> values.put(name, List.of(value)));
        final NodeConfiguration planned = InstalledServer.configurationOf(new ServerOptions(values));
        final ExaminedMachine examined = new ExaminedMachine(planned, new ObjectMapper().missingNode(), sessions, true, false,
            Optional.of(server.program()), OptionReading.NONE);
        requireEncryption(planned);
        requireBackupPlace(examined);
        final Advice advice = new Advice(new Remedies(Supervisor.ofMachine(), null));
        Examination.beforeSetup().forEach(check -> advice.take(check, examined));
        machine.transcript().result("findings", advice.findings(), advice.findings().isEmpty() && advice.unchecked().isEmpty() ? ""
            : AdviceText.of(advice, "its option files, with those that this command would add", new Terminal(false)));
        if (advice.count(Level.ERROR) > 0 && !machine.options().skipsDoctor()) {
            throw new IOException("the doctor has found an error, so the server is left as it is. Correct the error and repeat the command,"
                + " or add --skip-doctor");
        }
    }

    private void requireEncryption(final NodeConfiguration planned) throws IOException {
        try {
            if (!planned.options().trust().equals(Optional.of(machine.trust().path()))) {
                throw new IOException("leave carillon.trust out of the options: this command sets it");
            }
        } catch (final OptionException e) {
            throw new IOException(e.getMessage(), e);
        }
        final Optional<String> release = Exposure.releaseWithStrictScripts(server.program().version());
        if (release.isPresent()) {
            throw new IOException("before " + release.get() + ", MariaDB may send a snapshot in clear although it is told to encrypt."
                + " Upgrade the server, and repeat the command");
        }
        if (EndpointSettings.of(null, Map.of()).peerTls() instanceof EndpointSettings.PeerFiles) {
            throw new IOException("the endpoint would ignore the cluster's keys: remove peer_cert, peer_key and peer_ca from "
                + EndpointSettings.USUAL_FILE + ", and repeat the command");
        }
        if (!planned.user().equals(ThisMachine.USER)) {
            throw new IOException("the server runs as user " + planned.user() + ", and Carillon's services as " + ThisMachine.USER
                + ". by-hand.md shows the way by hand");
        }
    }

    /** The directory is not made here: one on this machine's own disk would look like a backup, and hold only a part of it. */
    private static void requireBackupPlace(final ExaminedMachine examined) throws IOException {
        final BackupSettings backup = BackupSettings.of(examined.configuration().options());
        if (backup.isBucket() && backup.s3File().isEmpty()) {
            throw new IOException("a bucket needs --backup-s3-file, with the store's address and keys. backup.md shows such a file");
        }
        if (backup.place().matches("/(tmp|var/tmp|home|root|usr|etc)(/.*)?")) {
            throw new IOException("systemd hides, empties or protects " + backup.place() + ", so it cannot hold a backup. Mount a directory"
                + " that all nodes share at /var/backups/carillon");
        }
        final Path directory = Path.of(backup.place());
        if (!backup.isBucket() && !backup.place().isEmpty() && (!Files.isDirectory(directory) || examined.isDenied("-w", directory))) {
            throw new IOException("the cluster's backup goes to " + directory + ", which is no directory that user " + ThisMachine.USER
                + " can write here. Mount a directory there that all nodes share, and repeat the command");
        }
    }
}
