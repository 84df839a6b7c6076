// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.backup;

import io.carillon.sidecar.admin.AdminClient;
import io.carillon.sidecar.admin.AdminSocket;
import io.carillon.wsrep.options.BackupOptionText;
import io.carillon.wsrep.options.ProviderOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;

/**
 * The options below {@code carillon.backup}. An empty text means that the option is not set.
 *
 * @param place {@code s3://BUCKET/FOLDER} or an absolute path, without a slash at its end.
 * @param atMinute the minute of the day in UTC at which a base is taken; -1: at any time.
 */
public record BackupSettings(String place, String keyFile, String s3File, long everyMs, int atMinute, long keepMs) {
    /** The request at the admin socket that a sidecar answers with its settings. */
    public static final String REQUEST = "backup-settings";

    public static BackupSettings of(final ProviderOptions options) {
        return new BackupSettings(placeOf(options),
            BackupOptionText.file(options.text("carillon.backup.key_file")), BackupOptionText.file(options.text("carillon.backup.s3_file")),
            BackupOptionText.periodMs(options.text("carillon.backup.every")),
            BackupOptionText.minuteOfDay(options.text("carillon.backup.at")),
            BackupOptionText.periodMs(options.text("carillon.backup.keep")));
    }

    public static String placeOf(final ProviderOptions options) {
        final String text = options.text("carillon.backup");
        return text.isEmpty() ? "" : BackupOptionText.place(text);
    }

    public boolean isBucket() {
        return place.startsWith("s3://");
    }

    /** The settings that a running node has now. */
    public static BackupSettings ofNode(final Path stateDirectory) throws IOException {
        final String answer = AdminClient.ask(AdminSocket.of(stateDirectory), REQUEST);
        final Object error = BackupJson.read(answer, Map.class).get("error");
        if (error != null) {
            throw new IOException("the sidecar in " + stateDirectory + " has not told its backup settings: " + error);
        }
        return BackupJson.read(answer, BackupSettings.class);
    }
}
