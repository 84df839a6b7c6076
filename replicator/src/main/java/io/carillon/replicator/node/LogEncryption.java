// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator.node;

import io.carillon.certification.log.LogKey;
import io.carillon.certification.log.LogKeys;
import io.carillon.wsrep.options.ProviderOptions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Decides from the options whether a node encrypts its log, and with which keys. By default it does so if it has a key. */
final class LogEncryption {
    private static final Logger LOG = LoggerFactory.getLogger(LogEncryption.class);
    private static final String ENCRYPTION = "carillon.log.encryption";

    private LogEncryption() {
    }

    /** The keys of the key file are newer than those that the process was {@code given}, as by the keyring of its server. */
    static LogKeys keys(final ProviderOptions options, final List<LogKey> given) {
        final List<LogKey> all = new ArrayList<>(given);
        final String file = options.text("carillon.log.key_file");
        if (!file.isEmpty()) {
            all.addAll(read(Path.of(file)));
        }
        final boolean encrypts = options.text(ENCRYPTION).isEmpty() ? !all.isEmpty() : options.bool(ENCRYPTION);
        if (encrypts && all.isEmpty()) {
            throw new IllegalArgumentException("carillon.log.encryption=yes needs a key: set carillon.log.key_file, or give a MySQL server"
                + " a keyring that it can write to");
        }
        return new LogKeys(all, encrypts);
    }

    private static List<LogKey> read(final Path file) {
        try {
            final List<LogKey> keys = LogKeys.read(file);
            if (Files.getPosixFilePermissions(file).contains(PosixFilePermission.OTHERS_READ)) {
                LOG.warn("Every user of this machine may read the key file {}: run chmod 600 on it", file);
            }
            return keys;
        } catch (final IOException e) {
            throw new UncheckedIOException("carillon.log.key_file: " + e.getMessage(), e);
        }
    }
}
