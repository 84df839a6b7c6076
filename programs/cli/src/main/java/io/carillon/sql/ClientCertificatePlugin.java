// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sql;

import io.carillon.wsrep.tls.CertifiedKey;
import io.carillon.wsrep.tls.OwnKey;
import io.carillon.wsrep.tls.PemFile;
import io.carillon.wsrep.tls.TlsException;
import java.sql.SQLException;
import java.util.Properties;
import javax.net.ssl.KeyManager;
import org.mariadb.jdbc.Configuration;
import org.mariadb.jdbc.export.ExceptionFactory;
import org.mariadb.jdbc.plugin.tls.main.DefaultTlsSocketPlugin;

/** Gives the driver a client's certificate and key from PEM files. By itself the driver reads only Java's key stores. */
public final class ClientCertificatePlugin extends DefaultTlsSocketPlugin {
    private static final String TYPE = "CARILLON_PEM";
    private static final String CERTIFICATE = "carillonCertificate";
    private static final String KEY = "carillonKey";

    static void configure(final Properties driver, final String certificate, final String key) {
        driver.setProperty("tlsSocketType", TYPE);
        driver.setProperty(CERTIFICATE, certificate);
        driver.setProperty(KEY, key);
    }

    static CertifiedKey read(final String certificate, final String key) throws TlsException {
        return CertifiedKey.read(PemFile.read("ssl-cert", certificate), PemFile.read("ssl-key", key), null);
    }

    @Override
    public String type() {
        return TYPE;
    }

    @Override
    public KeyManager[] getKeyManager(final Configuration configuration, final ExceptionFactory exceptions) throws SQLException {
        final Properties options = configuration.nonMappedOptions();
        try {
            final CertifiedKey own = read(options.getProperty(CERTIFICATE), options.getProperty(KEY));
            return new KeyManager[] {new OwnKey(own.key(), own.chain())};
        } catch (final TlsException unreadable) {
            throw new SQLException(unreadable.getMessage(), unreadable);
        }
    }
}
