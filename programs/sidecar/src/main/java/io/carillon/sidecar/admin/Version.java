// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.admin;

/** Version of this build. */
public final class Version {
    private static final String UNKNOWN = "development";

    private Version() {
    }

    public static String text() {
        final String version = Version.class.getPackage().getImplementationVersion();
        return version == null ? UNKNOWN : version;
    }
}
