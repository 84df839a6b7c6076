// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.setup.recipe;

import io.carillon.setup.certificate.Encodings;
import io.carillon.setup.certificate.Issuer;
import io.carillon.setup.trust.X509Signatures;
import io.carillon.wsrep.file.WholeFile;
import io.carillon.wsrep.tls.CertifiedKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;

/** Passwords, a key for backups, and one certificate for containers that all mount the same directory. */
public final class SharedSecrets {
    static final String CERTIFICATE = "tls.crt";
    static final String KEY = "tls.key";
    static final String AUTHORITY = "ca.crt";
    private static final int KEY_BYTES = 32;
    private static final int PASSWORD_BYTES = 24;

    private SharedSecrets() {
    }

    /** A line for a file of keys, or for a file with an HTTP token. */
    public static String newKey() {
        return HexFormat.of().formatHex(random(KEY_BYTES)) + "\n";
    }

    /** It has only letters and digits, which no URL or shell interprets. */
    private static String newPassword() {
        return Base64.getEncoder().encodeToString(random(PASSWORD_BYTES)).replace('+', 'x').replace('/', 'y') + "\n";
    }

    /** Its fixed beginning has several characters of each class that a server's policy may demand. */
    public static String newStrongPassword() {
        return "aQ1-bW2.cE3_dR4+" + newPassword();
    }

    private static byte[] random(final int bytes) {
        return new X509Signatures().random(bytes).toByteArray();
    }

    /** Makes the files that are missing or empty. */
    public static void make(final Path directory) throws IOException {
        for (final String name : List.of("root-password", "password", "http-token")) {
            makeOnce(directory.resolve(name), newPassword());
        }
        makeOnce(directory.resolve("backup-key"), newKey());
        if (isMissing(directory.resolve(CERTIFICATE))) {
            // The CA's key is not kept, so nobody can admit another node, or renew the certificate.
            final CertifiedKey authority = Issuer.authority(Issuer.newKeys(), "Carillon");
            final CertifiedKey own = Issuer.signedBy(authority, Issuer.Usage.SERVER_AND_CLIENT,
                List.of("endpoint", "localhost", "127.0.0.1"), Issuer.NEVER);
            WholeFile.secret(directory.resolve(AUTHORITY), null).write(Encodings.certificateAsPem(Encodings.der(authority.chain()[0])));
            WholeFile.secret(directory.resolve(KEY), null).write(Encodings.keyAsPem(own.key().getEncoded()));
            makeOnce(directory.resolve(CERTIFICATE), Encodings.certificateAsPem(Encodings.der(own.chain()[0])));
        }
    }

    private static void makeOnce(final Path file, final String text) throws IOException {
        if (isMissing(file)) {
            WholeFile.secret(file, null).write(text);
        }
    }

    private static boolean isMissing(final Path file) throws IOException {
        return !Files.exists(file) || Files.size(file) == 0;
    }
}
