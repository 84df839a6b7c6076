// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sql;

import io.carillon.wsrep.tls.CertifiedKey;
import io.carillon.wsrep.tls.PemFile;
import io.carillon.wsrep.tls.TlsException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateEncodingException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * How a command secures its connections by TCP.
 *
 * @param mode whether TLS is used, and how the server's certificate is verified.
 * @param authorities the certificates of the trusted CAs, in PEM; null for those of the Java runtime.
 * @param certificate the path of the client's certificate; null if the client has none.
 * @param key the path of that certificate's key.
 */
public record ClientTls(Mode mode, @Nullable String authorities, @Nullable String certificate, @Nullable String key) {
    /** As the {@code mysql} client's {@code --ssl-mode}. */
    public enum Mode {
        DISABLED("disable"), PREFERRED("trust"), REQUIRED("trust"), VERIFY_CA("verify-ca"), VERIFY_IDENTITY("verify-full");

        private final String ofDriver;

        Mode(final String ofDriver) {
            this.ofDriver = ofDriver;
        }
    }

    static final ClientTls NONE = new ClientTls(Mode.DISABLED, null, null, null);
    static final String SSL = "ssl";
    static final String VERIFY_SERVER = "ssl-verify-server-cert";

    /** Takes the options that MariaDB's and MySQL's clients take. Wrong input is an IllegalArgumentException. */
    static ClientTls of(final Map<String, String> given) {
        final Map<String, String> options = new HashMap<>(given);
        options.values().removeIf(String::isEmpty);
        final Mode mode = modeOf(options);
        if (mode == Mode.DISABLED) {
            return NONE;
        }
        final boolean verifies = mode == Mode.VERIFY_CA || mode == Mode.VERIFY_IDENTITY;
        if (verifies && (options.containsKey("ssl-crl") || options.containsKey("ssl-crlpath"))) {
            throw new IllegalArgumentException("the option file names revoked certificates, and Carillon's commands cannot read such "
                + "lists. To connect without them, give ssl-crl and ssl-crlpath empty values in a last section [carillon-check]");
        }
        final String certificate = options.get("ssl-cert");
        final String key = options.getOrDefault("ssl-key", certificate);
        try {
            if (certificate != null && key != null) {
                ClientCertificatePlugin.read(certificate, key);
            }
            return new ClientTls(mode, verifies ? authoritiesOf(options) : null, certificate, key);
        } catch (final TlsException wrong) {
            throw new IllegalArgumentException(wrong.getMessage(), wrong);
        }
    }

    private static Mode modeOf(final Map<String, String> options) {
        final String name = options.get("ssl-mode");
        if (name != null) {
            return Arrays.stream(Mode.values()).filter(mode -> mode.name().equalsIgnoreCase(name)).findAny().orElseThrow(
                () -> new IllegalArgumentException("ssl-mode is '" + name + "', and must be one of " + Arrays.toString(Mode.values())));
        }
        if (isOn(options, VERIFY_SERVER, false)) {
            return Mode.VERIFY_IDENTITY;
        }
        if (options.containsKey("ssl-ca") || options.containsKey("ssl-capath")) {
            return Mode.VERIFY_CA;
        }
        return isOn(options, SSL, true) ? Mode.PREFERRED : Mode.DISABLED;
    }

    private static boolean isOn(final Map<String, String> options, final String name, final boolean byDefault) {
        final String value = options.get(name);
        return value == null ? byDefault : switch (value.toLowerCase(Locale.ROOT)) {
            case "1", "on", "true", "yes" -> true;
            case "0", "off", "false", "no" -> false;
            default -> throw new IllegalArgumentException(name + " is '" + value + "', and must be ON or OFF");
        };
    }

    private static @Nullable String authoritiesOf(final Map<String, String> options) throws TlsException {
        final List<PemFile> files = new ArrayList<>();
        final String file = options.get("ssl-ca");
        if (file != null) {
            files.add(PemFile.read("ssl-ca", file));
        }
        final String directory = options.get("ssl-capath");
        if (directory != null) {
            for (final String hashed : hashedFiles(directory)) {
                files.add(PemFile.read("ssl-capath", hashed));
            }
        }
        final StringBuilder text = new StringBuilder();
        for (final PemFile each : files) {
            for (final X509Certificate certificate : each.certificates()) {
                text.append(pem(certificate));
            }
        }
        return text.isEmpty() ? null : text.toString();
    }

    /** OpenSSL trusts only those files of a directory that are named by the hash of their subject. */
    private static List<String> hashedFiles(final String directory) throws TlsException {
        try (Stream<Path> all = Files.list(Path.of(directory))) {
            final List<String> hashed = all.map(Path::toString).filter(path -> path.matches("(?s).*/\\p{XDigit}{8}\\.\\d+")).toList();
            if (hashed.isEmpty()) {
                throw new TlsException("ssl-capath = '" + directory + "' has no certificate under its hash. Run openssl rehash on it");
            }
            return hashed;
        } catch (final IOException unreadable) {
            throw new TlsException("ssl-capath = '" + directory + "' is no directory that you can read", unreadable);
        }
    }

    private static String pem(final X509Certificate certificate) throws TlsException {
        try {
            return "-----BEGIN CERTIFICATE-----\n" + Base64.getMimeEncoder().encodeToString(certificate.getEncoded())
                + "\n-----END CERTIFICATE-----\n";
        } catch (final CertificateEncodingException damaged) {
            throw new TlsException("the CA's certificate " + CertifiedKey.subject(certificate) + " is damaged", damaged);
        }
    }

    void configure(final Properties driver) {
        driver.setProperty("sslMode", mode.ofDriver);
        if (authorities != null) {
            driver.setProperty("serverSslCert", authorities);
        }
        // From 11.4 on, MariaDB proves by the account's password that a certificate without a known CA is its own.
        driver.setProperty("deferCertificateValidation", Boolean.toString(authorities == null));
        if (certificate != null && key != null) {
            ClientCertificatePlugin.configure(driver, certificate, key);
        }
    }
}
