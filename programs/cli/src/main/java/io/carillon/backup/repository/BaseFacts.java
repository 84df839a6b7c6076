// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.repository;

import java.util.Map;

/**
 * What a restore must know about a base.
 *
 * @param seqno the base has everything up to this seqno.
 * @param consistentSeqno the first target that the base serves. It is higher than {@code seqno} if the base has some later commits.
 * @param product the server's kind and version as its node announces them, such as {@code MySQL 8.4.2}.
 * @param format names the tool that unpacks the base.
 * @param dataBytes the room that the unpacked base needs.
 * @param settings the server's settings on which the data depends.
 * @param hasCatalog the base has the catalog of its node, and was compared with it. Those of release 1.0.0 have none.
 */
public record BaseFacts(long seqno, long consistentSeqno, long startedMs, String node, String product, String serverVersion, String format,
    long dataBytes, Map<String, String> settings, boolean hasCatalog) {
}
