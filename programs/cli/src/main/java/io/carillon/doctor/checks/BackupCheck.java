// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.doctor.checks;

import com.fasterxml.jackson.databind.JsonNode;
import io.carillon.certification.log.LogKeys;
import io.carillon.doctor.setup.ExaminedMachine;
import io.carillon.service.process.ShellWord;
import io.carillon.sidecar.backup.BackupSettings;
import io.carillon.sidecar.monitor.Level;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** What can be restored, and the backup's directory and files. The running node reports the problems of the archive itself. */
final class BackupCheck implements Examination {
    @Override
    public String subject() {
        return "backup";
    }

    @Override
    public void run(final ExaminedMachine machine, final Advice advice) throws IOException {
        final BackupSettings settings = BackupSettings.of(machine.configuration().options());
        if (!machine.status().at("/overview/backup/sentence").asText().isEmpty()) {
            running(machine.status().at("/overview/backup"), settings, advice);
        }
        if (settings.place().isEmpty()) {
            return;
        }
        if (settings.isBucket()) {
            s3File(machine, settings.s3File(), advice);
        } else {
            directory(machine, Path.of(settings.place()), advice);
        }
        keyFile(machine, settings.keyFile(), advice);
    }

    private static void running(final JsonNode backup, final BackupSettings settings, final Advice advice) {
        final String place = backup.path("place").asText();
        final String sentence = backup.path("sentence").asText();
        if (place.isEmpty()) {
            advice.add(Level.NOTE, sentence, "Replication copies a mistake to all nodes. This explains the option:",
                "carillon options carillon.backup");
            return;
        }
        advice.add(Level.NOTE, sentence + " " + backup.path("detail").asText(), "", "");
        if (!place.equals(settings.place())) {
            advice.warning("The cluster archives to " + place + ", but this node's option files do not name that place. After a restart"
                + " the node would not archive there.", "Write this into wsrep_provider_options:", "carillon.backup=" + place);
        }
    }

    private static void directory(final ExaminedMachine machine, final Path place, final Advice advice) throws IOException {
        final String user = machine.configuration().user();
        if (!Files.isDirectory(place)) {
            advice.error("carillon.backup names " + place + ", which is no directory, so this node cannot archive.",
                "Mount a directory there that all nodes share.", "");
        } else if (machine.isDenied("-w", place)) {
            advice.error("User " + user + " cannot write to " + place + ", so this node cannot archive.",
                "Give it the directory, and let it enter the directories above:",
                "chown " + ShellWord.of(user) + " " + ShellWord.of(place.toString()));
        }
    }

    private static void s3File(final ExaminedMachine machine, final String file, final Advice advice) throws IOException {
        if (file.isEmpty() || !Files.isRegularFile(Path.of(file))) {
            advice.error("carillon.backup names a bucket, but carillon.backup.s3_file " + (file.isEmpty() ? "is not set"
                : "names " + file + ", which is no file") + ".", "This explains the option:", "carillon options carillon.backup.s3_file");
            return;
        }
        CertificateCheck.readable(machine, Path.of(file), advice);
        CertificateCheck.secret(machine, Path.of(file), "fetch or delete the backup", advice);
    }

    private static void keyFile(final ExaminedMachine machine, final String file, final Advice advice) throws IOException {
        if (file.isEmpty()) {
            advice.add(Level.NOTE, "The backup is not encrypted. A node whose log is encrypted refuses to archive without a key.",
                "This explains the option:", "carillon options carillon.backup.key_file");
            return;
        }
        try {
            LogKeys.read(Path.of(file));
        } catch (final IOException e) {
            advice.error("This node cannot archive: " + e.getMessage() + ".", "All nodes need the same carillon.backup.key_file.", "");
            return;
        }
        CertificateCheck.readable(machine, Path.of(file), advice);
        CertificateCheck.secret(machine, Path.of(file), "decrypt the backup", advice);
    }
}
