// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.process;

import io.carillon.group.transport.EngineLoop;
import io.carillon.sidecar.backup.BackupJson;
import io.carillon.sidecar.backup.BackupSettings;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** Connects backups to a node's engine. */
final class NodeBackup {
    private static final long ENGINE_PATIENCE_S = 5;

    private final EngineLoop loop;
    private final NodeHost host;

    NodeBackup(final EngineLoop loop, final NodeHost host) {
        this.loop = loop;
        this.host = host;
    }

    /** What the admin socket answers: this class {@link BackupSettings#REQUEST}, and {@code others} the rest. */
    Function<String, String> answering(final Function<String, String> others) {
        return request -> request.equals(BackupSettings.REQUEST) ? settings() : others.apply(request);
    }

    private String settings() {
        try {
            return BackupJson.write(CompletableFuture.supplyAsync(() -> BackupSettings.of(host.node().settings().options()), loop::execute)
                .orTimeout(ENGINE_PATIENCE_S, TimeUnit.SECONDS).join());
        } catch (final CompletionException e) {
            return BackupJson.write(Map.of("error", "its engine does not answer: " + e.getCause()));
        }
    }
}
