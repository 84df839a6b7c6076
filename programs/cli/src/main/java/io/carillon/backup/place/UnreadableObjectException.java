// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.place;

import java.io.IOException;
import java.io.InputStream;

/** The place answers, but an object is missing, damaged, foreign, or encrypted with another key. A retry does not help. */
public class UnreadableObjectException extends IOException {
    /** {@code trouble} continues a sentence that begins with the object. */
    public UnreadableObjectException(final String name, final String trouble) {
        super("the backup's object " + name + " " + trouble);
    }

    static UnreadableObjectException missing(final String name) {
        return new UnreadableObjectException(name, "is missing");
    }

    static byte[] requireSmall(final String name, final InputStream content) throws IOException {
        final byte[] bytes = content.readNBytes(ObjectStore.OBJECT_LENGTH_MAX + 1);
        if (bytes.length > ObjectStore.OBJECT_LENGTH_MAX) {
            throw new UnreadableObjectException(name, "is damaged: it is larger than any object that Carillon writes");
        }
        return bytes;
    }
}
