// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.group.message;

/** Why a member gathers; named in the view that results. The order is the wire's. */
public enum GatherReason {
    STARTED("started"),
    FOUNDED("founded"),
    PEER_LINKED("peer linked"),
    CONNECTION_CLOSED("connection closed"),
    PEER_SILENT("peer silent"),
    HOLDER_SILENT("token holder silent"),
    PEER_GATHERS("peer gathers"),
    MEMBER_JOINS("member joins"),
    RINGS_MERGE("rings merge"),
    COMMIT_TIMEOUT("commit timed out"),
    RECOVERY_TIMEOUT("recovery timed out"),
    STRANDED("left behind by its ring"),
    OPERATOR("operator's word"),
    VIEW_PURGED("view purged before a member had it"),
    TOKEN_LOST("token lost"),
    SERVER_RETURNS("server back at its sidecar");

    private static final GatherReason[] BY_CODE = values();

    private final String text;

    GatherReason(final String text) {
        this.text = text;
    }

    /** The reason of this code on the wire; one that this member does not know counts as the most general. */
    public static GatherReason of(final int code) {
        return code >= 0 && code < BY_CODE.length ? BY_CODE[code] : PEER_GATHERS;
    }

    /** For people. */
    public String text() {
        return text;
    }
}
