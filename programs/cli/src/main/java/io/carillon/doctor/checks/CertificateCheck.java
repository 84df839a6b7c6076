// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.doctor.checks;

import io.carillon.doctor.setup.ExaminedMachine;
import io.carillon.group.transport.tls.TlsCredentials;
import io.carillon.group.transport.tls.TlsSettings;
import io.carillon.service.process.ShellWord;
import io.carillon.wsrep.options.OptionException;
import io.carillon.wsrep.options.ProviderOptions;
import io.carillon.wsrep.tls.TlsException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.time.Duration;
import java.time.Instant;

/** The certificate and the key with which the node encrypts its links. */
final class CertificateCheck implements Examination {
    private static final Duration NOTICE = Duration.ofDays(30);

    @Override
    public String subject() {
        return "certificates";
    }

    @Override
    public void run(final ExaminedMachine machine, final Advice advice) throws IOException {
        final ProviderOptions options = machine.configuration().options();
        final TlsSettings files = new TlsSettings(options.text("socket.ssl_cert"), options.text("socket.ssl_key"),
            options.text("socket.ssl_ca"), options.text("socket.ssl_password_file"), options.text("socket.ssl_cipher"), false);
        final String show = "openssl x509 -noout -subject -issuer -dates -in " + ShellWord.of(files.certificate());
        try {
            if (options.trust().isPresent() || !options.encrypts()) {
                return;
            }
            final TlsCredentials credentials = TlsCredentials.read(files);
            credentials.untrusted().ifPresent(why -> advice.error("socket.ssl_cert: " + why + ". Nodes with the same CAs would refuse this"
                + " node.", "Have the cluster's CA sign it, or add its CA to socket.ssl_ca on all nodes. This shows its issuer:", show));
            final Instant expiry = credentials.chain()[0].getNotAfter().toInstant();
            if (expiry.isBefore(Instant.now().plus(NOTICE))) {
                advice.warning("The node's certificate expires at " + expiry + ". From then on the other nodes refuse new links to it.",
                    "Replace the file; a running node notices that by itself. This shows the dates:", show);
            }
        } catch (final OptionException | TlsException e) {
            advice.error(e.getMessage() + ". The server would not start.", "Correct the file or the option. This explains the options:",
                "carillon options socket.ssl");
            return;
        }
        for (final Path file : files.files()) {
            readable(machine, file, advice);
        }
        secret(machine, Path.of(files.key()), "join the cluster and read all writes", advice);
        if (options.bool("socket.dynamic")) {
            advice.warning("socket.dynamic is on, so nodes without a certificate can still join, and read all writes.",
                "When all nodes have certificates, remove it from wsrep_provider_options, and restart one node after the other.", "");
        }
    }

    static void readable(final ExaminedMachine machine, final Path file, final Advice advice) throws IOException {
        final String user = machine.configuration().user();
        if (machine.isDenied("-r", file)) {
            advice.error("User " + user + " cannot read " + file + ", so the node could not use it.",
                "Give it the file, and let it enter the directories above:",
                "chown " + ShellWord.of(user) + " " + ShellWord.of(file.toString()));
        }
    }

    static void secret(final ExaminedMachine machine, final Path file, final String misuse, final Advice advice) throws IOException {
        if (Files.getPosixFilePermissions(file).contains(PosixFilePermission.OTHERS_READ)) {
            advice.warning("Every user of this machine can read " + file + ", and with it " + misuse + ".",
                "Give it to the server's user alone:", "chown " + ShellWord.of(machine.configuration().user()) + " "
                    + ShellWord.of(file.toString()) + " && chmod 600 " + ShellWord.of(file.toString()));
        }
    }
}
