// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.setup.roster;

import com.google.protobuf.ByteString;
import io.carillon.setup.roster.RosterMessages.KeyRecord;

/** The cryptography that the roster needs. */
public interface Signatures {
    /** A member's first CA. The member's id is derived from its key, so nobody can apply under the id of another member. */
    KeyRecord firstAuthority();

    /** The id of the member whose first CA this is. */
    String idOf(ByteString authority);

    KeyRecord nextAuthority(String id);

    KeyRecord linkCertificate(KeyRecord authority, long expiresMs);

    KeyRecord serverCertificate(KeyRecord authority);

    ByteString sign(KeyRecord authority, ByteString message);

    boolean verifies(ByteString authority, ByteString message, ByteString signature);

    ByteString random(int bytes);
}
