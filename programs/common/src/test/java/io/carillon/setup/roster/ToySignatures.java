// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.setup.roster;

import com.google.protobuf.ByteString;
import io.carillon.setup.roster.RosterMessages.KeyRecord;
import java.util.Random;

/** Keys that are only text, for the simulator. A certificate is its owner's id and a number, and a signature names both its parts. */
final class ToySignatures implements Signatures {
    private final Random random;

    ToySignatures(final Random random) {
        this.random = random;
    }

    @Override
    public KeyRecord firstAuthority() {
        return nextAuthority(Long.toHexString(random.nextLong()));
    }

    @Override
    public String idOf(final ByteString authority) {
        return authority.toStringUtf8().split(" ")[0];
    }

    @Override
    public KeyRecord nextAuthority(final String id) {
        return KeyRecord.newBuilder().setCertificate(ByteString.copyFromUtf8(id + " " + random.nextLong())).build();
    }

    @Override
    public KeyRecord linkCertificate(final KeyRecord authority, final long expiresMs) {
        return authority.toBuilder().setExpiresMs(expiresMs).build();
    }

    @Override
    public KeyRecord serverCertificate(final KeyRecord authority) {
        return authority;
    }

    @Override
    public ByteString sign(final KeyRecord authority, final ByteString message) {
        return authority.getCertificate().concat(message);
    }

    @Override
    public boolean verifies(final ByteString authority, final ByteString message, final ByteString signature) {
        return signature.equals(authority.concat(message));
    }

    @Override
    public ByteString random(final int bytes) {
        final byte[] drawn = new byte[bytes];
        random.nextBytes(drawn);
        return ByteString.copyFrom(drawn);
    }
}
