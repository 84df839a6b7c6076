// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.scrub;

/**
 * What status, page and metrics show of the scrub.
 *
 * @param activity what the scrub does, or why it waits. It completes "The scrub ...", and is empty for a member without a server.
 * @param isOverdue whether no round has compared everything for two periods.
 */
public record ScrubState(ScrubRecord record, String activity, boolean isOverdue) {
    public static final ScrubState NONE = new ScrubState(ScrubRecord.empty(""), "", false);
    /** The beginning of the activity while a member has {@code carillon.scrub=no}. */
    public static final String TURNED_OFF = "is turned off on ";
}
