// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.doctor.setup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;

/**
 * The doctor runs the server's program, which loads the plugins that an option file names. So it takes no such file on the word of a
 * process unless only root and the caller can change that file.
 */
public final class FileTrust {
    private static final int GROUP_OR_OTHERS_WRITE = 0b000_010_010;
    private static final int STICKY = 0b1_000_000_000;

    private FileTrust() {
    }

    /** False also for a path that is relative, leads nowhere, or has a symbolic link in it. */
    public static boolean isSafeFromOtherUsers(final Path file) throws IOException {
        if (!file.isAbsolute() || !Files.isRegularFile(file)) {
            return false;
        }
        Path part = Path.of("/");
        for (final Path name : file) {
            part = part.resolve(name);
            final String owner = Files.getOwner(part, LinkOption.NOFOLLOW_LINKS).getName();
            final int mode = (int) Files.getAttribute(part, "unix:mode", LinkOption.NOFOLLOW_LINKS);
            if (!List.of("root", System.getProperty("user.name")).contains(owner)
                || (mode & GROUP_OR_OTHERS_WRITE) != 0 && (mode & STICKY) == 0) {
                return false;
            }
        }
        return true;
    }
}
