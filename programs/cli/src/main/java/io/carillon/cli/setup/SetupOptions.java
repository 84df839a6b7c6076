// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.cli.setup;

import io.carillon.cli.roster.Transcript;
import io.carillon.setup.trust.TrustDirectory;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that {@code init}, {@code join} and {@code secure} share. */
final class SetupOptions {
    private static final Path LOCK = Path.of("/run/carillon-setup.lock");

    @Option(names = "--address", paramLabel = "HOST", description = "The IP address or host name at which the other members reach this "
        + "machine; default: its only address, or the one that leads to the cluster.")
    private @Nullable String address;

    @Option(names = "--skip-doctor", description = "Go on although the doctor finds an error.")
    private boolean skipsDoctor;

    @Option(names = "--dry-run", description = "Check everything, print the steps and settings, and change nothing.")
    private boolean isDryRun;

    @Option(names = "--json", description = "Print one JSON document.")
    private boolean json;

    /** The work of a command. */
    @FunctionalInterface
    interface Work {
        void run(ThisMachine machine) throws IOException;
    }

    Optional<String> address() {
        return Optional.ofNullable(address).map(typed -> typed.strip().replaceFirst("^\\[(.*)]$", "$1"));
    }

    boolean skipsDoctor() {
        return skipsDoctor;
    }

    /** Returns the exit status. */
    int run(final Work work) throws IOException {
        final Transcript transcript = new Transcript(json, isDryRun);
        return transcript.conclude(() -> {
            if (!System.getProperty("user.name").equals("root")) {
                throw new IOException("run this command as root: it writes to /etc, and starts services");
            }
            Unit.requireSystemd();
            try (FileChannel file = FileChannel.open(LOCK, Set.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")))) {
                if (file.tryLock() == null) {
                    throw new IOException("another 'carillon init', 'join' or 'secure' runs on this machine: wait for it");
                }
                work.run(new ThisMachine(this, transcript, new TrustDirectory(TrustDirectory.USUAL)));
            }
        });
    }
}
