// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.base;

import java.io.IOException;
import java.io.OutputStream;

/** A server's way to copy its data while clients write. */
interface DataCopy {
    /** The copy has everything up to {@code seqno}, and nothing after {@code consistentSeqno}. */
    record Position(long seqno, long consistentSeqno) {
    }

    BaseFormat format();

    /** A copy that begins now has everything up to this seqno; negative if the server has no position yet. */
    long position() throws IOException;

    /**
     * Writes the whole copy to {@code upload}. However that ends, the server is left without locks or work of the copy.
     *
     * @throws CopyDiffersException if the copy must be taken again.
     */
    Position copyTo(OutputStream upload, BaseNotice notice) throws IOException, InterruptedException;
}
