// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.wsrep.tls;

import java.io.IOException;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1Primitive;
import org.bouncycastle.asn1.DERNull;
import org.bouncycastle.asn1.pkcs.PKCSObjectIdentifiers;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.sec.ECPrivateKey;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;
import org.bouncycastle.asn1.x9.X9ObjectIdentifiers;
import org.jspecify.annotations.Nullable;

/** Converts OpenSSL's traditional forms of keys to the form that the JDK reads. Only such a key makes a process load Bouncy Castle. */
final class TraditionalKeys {
    private TraditionalKeys() {
    }

    static byte[] rsaAsPkcs8(final byte[] pkcs1) throws IOException {
        return new PrivateKeyInfo(new AlgorithmIdentifier(PKCSObjectIdentifiers.rsaEncryption, DERNull.INSTANCE), pkcs1).getEncoded();
    }

    /** {@code curve} is the file's block of parameters, if it has one. */
    static byte[] ecAsPkcs8(final byte[] sec1, final byte @Nullable [] curve) throws IOException {
        try {
            final ASN1Encodable parameters = curve != null ? ASN1Primitive.fromByteArray(curve)
                : ECPrivateKey.getInstance(sec1).getParametersObject();
            return new PrivateKeyInfo(new AlgorithmIdentifier(X9ObjectIdentifiers.id_ecPublicKey, parameters), sec1).getEncoded();
        } catch (final RuntimeException malformed) { // the library has several kinds of exception for that
            throw new IOException("the key is malformed", malformed);
        }
    }
}
