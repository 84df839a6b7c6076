// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.doctor.checks;

import io.carillon.doctor.program.ServerProgram;
import io.carillon.doctor.setup.ExaminedMachine;
import io.carillon.doctor.setup.NodeConfiguration;
import io.carillon.group.transport.PeerAddress;
import io.carillon.service.process.ServerOptions;
import io.carillon.service.process.ShellWord;
import io.carillon.setup.recipe.Recipe;
import io.carillon.setup.trust.TrustDirectory;
import io.carillon.sidecar.trust.Exposure;
import io.carillon.sidecar.trust.MemberTrust;
import io.carillon.wsrep.options.OptionException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.nio.file.Path;
import java.util.Optional;

/** Whether links or snapshots would be unprotected after the next start, and the directory of {@code carillon.trust}. */
final class ExposureCheck implements Examination {
    @Override
    public String subject() {
        return "security";
    }

    @Override
    public void run(final ExaminedMachine machine, final Advice advice) throws IOException {
        final NodeConfiguration node = machine.configuration();
        if (!node.namesCarillon()) {
            return;
        }
        try {
            trust(machine, advice);
            if (isOnlyOnLoopback(node)) {
                return;
            }
            // CertificateCheck has the better remedy for socket.dynamic.
            if (Exposure.hasOpenLinks(node.options()) && !node.options().encrypts() && !isInStatus(machine, Exposure.OPEN_LINKS)
                && !isInStatus(machine, Exposure.HALF_SECURED)) {
                advice.warning(Exposure.openLinksOf("this node"), Exposure.SECURE_ADVICE, Exposure.SECURE_COMMAND);
            }
        } catch (final OptionException e) {
            return; // CertificateCheck reports it
        }
        if (Exposure.isReachable(node.options())) {
            snapshots(machine, advice);
        }
    }

    /** No stranger reaches a cluster that is all on one machine without a network, whichever addresses it listens at. */
    private static boolean isOnlyOnLoopback(final NodeConfiguration node) throws IOException {
        return node.members().stream().map(PeerAddress::host).allMatch(Exposure::isLoopback)
            && NetworkInterface.networkInterfaces().flatMap(NetworkInterface::inetAddresses).allMatch(InetAddress::isLoopbackAddress);
    }

    private static boolean isInStatus(final ExaminedMachine machine, final String code) {
        return machine.status().at("/overview/problems").findValuesAsText("code").contains(code);
    }

    private static void trust(final ExaminedMachine machine, final Advice advice) throws OptionException {
        final NodeConfiguration node = machine.configuration();
        final Optional<Path> directory = node.options().trust();
        try {
            MemberTrust.requireNotForgotten(node.stateDirectory(), node.options());
            if (directory.isPresent()) {
                new TrustDirectory(directory.get()).readMember();
                if (machine.isDenied("-w", directory.get())) {
                    advice.error("User " + node.user() + " cannot write to " + directory.get() + ". The server would not start.",
                        "Give it the directory:", "chown -R " + ShellWord.of(node.user()) + " " + ShellWord.of(directory.get().toString()));
                }
            }
        } catch (final IOException e) {
            advice.error("The server would not start: " + e.getMessage() + ".", "This explains the option:",
                "carillon options carillon.trust");
        }
    }

    private static void snapshots(final ExaminedMachine machine, final Advice advice) throws IOException {
        final NodeConfiguration node = machine.configuration();
        final ServerOptions scripts = ServerOptions.readSection(advice.remedies().serverFile(), Recipe.SNAPSHOT_SECTION);
        if (!Exposure.hasClearSnapshots(node.isMySql(), node.server(), scripts)) {
            machine.program().map(ServerProgram::version).flatMap(Exposure::releaseWithStrictScripts).ifPresent(release ->
                advice.warning("Before " + release + ", MariaDB sends a snapshot in clear if it lacks stunnel or a usable certificate.",
                    "Upgrade the server on all nodes.", ""));
        } else if (!isInStatus(machine, Exposure.CLEAR_SNAPSHOTS)) {
            advice.warning(Exposure.clearSnapshotsOf("this node"), Exposure.SNAPSHOT_ADVICE, "");
        }
    }
}
