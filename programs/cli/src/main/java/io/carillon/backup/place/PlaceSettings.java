// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.place;

import io.carillon.sidecar.backup.BackupSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * How to reach a backup.
 *
 * @param place a directory, or {@code s3://BUCKET/PREFIX}.
 * @param keyFile empty if the backup is not encrypted.
 * @param s3File empty for a directory.
 */
public record PlaceSettings(String place, String keyFile, String s3File) {
    private static final Pattern BUCKET = Pattern.compile("(?i)s3://([\\w.-]+)(?:/+(.*?))?/*");
    private static final Duration DEADLINE = Duration.ofSeconds(90);

    public static PlaceSettings of(final BackupSettings node) {
        return new PlaceSettings(node.place(), node.keyFile(), node.s3File());
    }

    /** Reads the settings for S3, but sends no request yet. */
    public ObjectStore open() throws IOException {
        final Matcher bucket = BUCKET.matcher(place);
        if (bucket.matches()) {
            final String prefix = bucket.group(2) == null || bucket.group(2).isEmpty() ? "" : bucket.group(2) + "/";
            return new DeadlinePlace(new BucketPlace(S3File.client(s3File), bucket.group(1), prefix), DEADLINE);
        }
        final String directory = place.replaceFirst("(?i)^file://(?=/)", "");
        if (directory.isEmpty() || directory.contains("://")) { // not shown, because such a URL may have a secret
            throw new IOException("the place of a backup is a directory or s3://BUCKET/PREFIX. "
                + "The address and the keys of an S3 server belong into the S3 file");
        }
        return new DeadlinePlace(new DirectoryPlace(Path.of(directory).toAbsolutePath().normalize()), DEADLINE);
    }
}
