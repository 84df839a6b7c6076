// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.sql;

/**
 * How a client's character set matters for quoting. In a few old ones the second byte of a character may look like a backslash, a backtick
 * or a letter; in all others each ASCII byte is what it seems.
 */
enum SqlEncoding {
    ASCII_SAFE(0, 0, 0, 0, 0),
    GBK(0x81, 0xFE, 0x81, 0xFE, 0x80),
    BIG5(0xA1, 0xF9, 0xA1, 0xF9, 0xA1),
    SHIFT_JIS(0x81, 0x9F, 0xE0, 0xFC, 0x80);

    /** Collations 1024 above another one differ from it in the padding only. */
    private static final int NO_PAD = 1024;

    private final int leadFrom;
    private final int leadTo;
    private final int otherLeadFrom;
    private final int otherLeadTo;
    private final int highTrailFrom;

    SqlEncoding(final int leadFrom, final int leadTo, final int otherLeadFrom, final int otherLeadTo, final int highTrailFrom) {
        this.leadFrom = leadFrom;
        this.leadTo = leadTo;
        this.otherLeadFrom = otherLeadFrom;
        this.otherLeadTo = otherLeadTo;
        this.highTrailFrom = highTrailFrom;
    }

    /** That of the collation {@code id}, as login packets and column definitions number them. */
    static SqlEncoding of(final int id) {
        return switch (id > NO_PAD && id < 2 * NO_PAD ? id - NO_PAD : id) {
            case 1, 84 -> BIG5;
            case 13, 88, 95, 96 -> SHIFT_JIS; // sjis and cp932
            case 28, 87, 248, 249, 250 -> GBK; // and gb18030, whose longer characters have digits where it matters
            default -> ASCII_SAFE;
        };
    }

    /** A collation of the character set with that name, or of another one that is quoted alike. */
    static int collation(final String characterSet) {
        return switch (characterSet) {
            case "big5" -> 1;
            case "sjis", "cp932" -> 13;
            case "gbk", "gb18030" -> 28;
            default -> 45;
        };
    }

    /** Tells whether the two bytes are one character. Exact where the second is ASCII; else it does not matter. */
    boolean isPair(final int lead, final int trail) {
        return (lead >= leadFrom && lead <= leadTo || lead >= otherLeadFrom && lead <= otherLeadTo)
            && (trail >= 0x40 && trail <= 0x7E || trail >= highTrailFrom && trail <= 0xFE);
    }
}
