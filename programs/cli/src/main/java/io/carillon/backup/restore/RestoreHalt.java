// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.restore;

import io.carillon.backup.base.CopyDiffersException;
import io.carillon.backup.repository.BaseManifest;
import io.carillon.service.cli.Terminal;
import java.io.IOException;

/** The restore cannot continue until the operator decides something. The same command would fail in the same way again. */
public final class RestoreHalt extends IOException {
    RestoreHalt(final String message) {
        super(message);
    }

    static RestoreHalt of(final BaseManifest base, final CopyDiffersException differs) {
        return new RestoreHalt(difference(base, differs) + ". Name another base with --base, or add --accept "
            + base.facts().consistentSeqno() + " to use this one as it is");
    }

    static String difference(final BaseManifest base, final CopyDiffersException differs) {
        return Terminal.printable("the base " + base.id() + " differs from the catalog of its node: " + differs.getMessage());
    }
}
