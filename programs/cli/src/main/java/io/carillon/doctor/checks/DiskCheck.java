// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.doctor.checks;

import io.carillon.doctor.setup.ExaminedMachine;
import io.carillon.doctor.setup.NodeConfiguration;
import io.carillon.service.process.ShellWord;
import io.carillon.sidecar.monitor.Units;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;

/** The place of the node's state, and the room there and for the data. */
final class DiskCheck implements Examination {
    private static final long LOG_BYTES_MIN = 1L << 30;

    @Override
    public String subject() {
        return "disks";
    }

    @Override
    public void run(final ExaminedMachine machine, final Advice advice) throws IOException {
        final NodeConfiguration node = machine.configuration();
        final Path state = node.stateDirectory();
        final Path place = existing(state);
        final String user = ShellWord.of(node.user());
        if (machine.isDenied("-w", place) && !(machine.movesFromGalera() && !Files.exists(state))) {
            advice.error("User " + node.user() + " cannot write to " + state + ", where the node keeps its log. The server would not"
                + " start.", "Give it that directory:",
                "install -d -o " + user + " -g " + user + " -m 700 " + ShellWord.of(state.toString()));
        }
        final FileStore data = Files.getFileStore(existing(node.dataDirectory()));
        // A state directory within the data directory is a link to a place for sockets, and the log's files lie beside that link.
        final boolean isWithData = node.dataDirectory().toAbsolutePath().normalize().equals(state.toAbsolutePath().normalize().getParent());
        final FileStore store = isWithData ? data : Files.getFileStore(place);
        if (isInMemory(store) && !isInMemory(data) && node.named().containsKey("carillon.dir")) {
            advice.warning(state + " is in memory (" + store.type() + "). A reboot would lose the log that is kept there.",
                "Name a directory on a disk in wsrep_provider_options:", "carillon.dir=/var/lib/carillon");
        }
        final long needed = Math.max(LOG_BYTES_MIN, node.options().integer("gcache.size"));
        final long usable = store.getUsableSpace() + machine.status().at("/queues/logBytes").asLong();
        if (usable < needed) {
            advice.warning("The log in " + state + " has room for " + Units.bytes(usable) + ", and needs " + Units.bytes(needed)
                + ". A node that was away would need a snapshot sooner, and on a full disk this node leaves the cluster.",
                "Make room there, or lower gcache.size:", "df -h " + ShellWord.of(place.toString()));
        }
        if (!data.equals(store) && data.getUsableSpace() < Math.min(LOG_BYTES_MIN, data.getTotalSpace() / 10)) {
            advice.error("The disk of " + node.dataDirectory() + " has only " + Units.bytes(data.getUsableSpace())
                + " free. A server that cannot write leaves the cluster.", "Make room there:",
                "df -h " + ShellWord.of(node.dataDirectory().toString()));
        }
    }

    private static boolean isInMemory(final FileStore store) {
        return store.type().equals("tmpfs") || store.type().equals("ramfs");
    }

    /** The path, or the nearest directory above it that exists. */
    private static Path existing(final Path path) {
        Path found = path.toAbsolutePath();
        while (!Files.exists(found) && found.getParent() != null) {
            found = found.getParent();
        }
        return found;
    }
}
