// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.setup.recipe;

import io.carillon.setup.trust.TrustDirectory;
import java.nio.file.Path;
import java.util.Map;

/** Puts together the settings that make a server a node. Each method adds one group of them. */
public final class Recipe {
    public static final String PACKAGED_PROVIDER = "/usr/lib/carillon/libcarillon.so";
    public static final String PLUGIN = "libcarillon_mysql.so";
    public static final String PROVIDER_OPTIONS = "wsrep_provider_options";
    public static final String SNAPSHOT_SECTION = "sst";
    private static final int GTID_DOMAIN = 4567;

    private final Product product;
    private final OptionFile file = new OptionFile();

    public Recipe(final Product product) {
        this.product = product;
    }

    public OptionFile file() {
        return file;
    }

    /** The settings of the server's own section. */
    public Map<String, String> settings() {
        return file.section(product.section());
    }

    public Recipe set(final String name, final Object value) {
        file.set(product.section(), name, value);
        return this;
    }

    public void unset(final String name) {
        file.unset(product.section(), name);
    }

    /** What replication and endpoints need, alike on all nodes. {@code user} is the server's system user. */
    public Recipe replication(final String provider, final String user) {
        if (product == Product.MYSQL) {
            return set("early_plugin_load", PLUGIN).set("plugin_load_add", "mysql_clone.so").set("wsrep", "FORCE_PLUS_PERMANENT")
                .set("gtid_mode", "ON").set("enforce_gtid_consistency", "ON");
        }
        // Without snapshot isolation, a transaction could overwrite what another node has committed after its snapshot.
        set("binlog_format", "ROW").set("innodb_snapshot_isolation", "ON");
        // These three matter once somebody adds log_bin: all nodes then have the same GTIDs, apart from what a node logs by itself.
        return set("wsrep_gtid_mode", "ON").set("wsrep_gtid_domain_id", GTID_DOMAIN).set("log_slave_updates", "ON")
            .set("proxy_protocol_networks", "localhost").set("wsrep_on", "ON").set("wsrep_provider", provider)
            .set("wsrep_slave_threads", 4).snapshotMethod(user);
    }

    /** MariaDB's other methods need stunnel to encrypt, or cannot. The account of the system user needs no password. */
    public Recipe snapshotMethod(final String user) {
        return set("wsrep_sst_method", "mariabackup").set("wsrep_sst_auth", user + ":");
    }

    public Recipe node(final String cluster, final String members, final String name, final String address) {
        return set("wsrep_cluster_name", cluster).set("wsrep_cluster_address", "gcomm://" + members).set("wsrep_node_name", name)
            .set("wsrep_node_address", address);
    }

    /** Adds to the one line of provider options, in which a later option wins. */
    public Recipe options(final String more) {
        final String before = settings().getOrDefault(PROVIDER_OPTIONS, "");
        return more.isBlank() ? this : set(PROVIDER_OPTIONS, before.isEmpty() ? more : before + "; " + more);
    }

    public Recipe option(final String name, final Object value) {
        return options(name + "=" + value.toString().replace(";", "\\;"));
    }

    /** Links and snapshots with the keys of a {@link TrustDirectory}. */
    public Recipe trust(final Path directory, final boolean hasOwnCertificate) {
        return option("carillon.trust", directory).trustedSnapshots(directory, hasOwnCertificate);
    }

    /** A MySQL server that {@code hasOwnCertificate} keeps it. The roster then lists the CA of that certificate. */
    public Recipe trustedSnapshots(final Path directory, final boolean hasOwnCertificate) {
        if (product == Product.MYSQL && !hasOwnCertificate) {
            // MySQL 8.4 reloads no certificate that it cannot verify.
            set("ssl_cert", directory.resolve(TrustDirectory.SERVER)).set("ssl_key", directory.resolve(TrustDirectory.SERVER))
                .set("ssl_ca", directory.resolve(TrustDirectory.NODES));
        }
        final Path link = directory.resolve(TrustDirectory.LINK);
        // The mode VERIFY_CA needs the program openssl, which a bare Debian lacks.
        return snapshots(link, link, directory.resolve(TrustDirectory.NODES), "REQUIRED");
    }

    /** Links, snapshots and clients with a certificate in the files of {@link SharedSecrets}, whoever has made it. */
    public Recipe sharedCertificate(final Path directory, final boolean hasOwnCertificate) {
        final Path certificate = directory.resolve(SharedSecrets.CERTIFICATE);
        final Path key = directory.resolve(SharedSecrets.KEY);
        final Path authority = directory.resolve(SharedSecrets.AUTHORITY);
        if (!hasOwnCertificate) {
            // With the CA the server sends the whole chain. Without that, the client of MariaDB 11.4 and later refuses even the socket.
            set("ssl_cert", certificate).set("ssl_key", key).set("ssl_ca", authority);
        }
        return option("socket.ssl", "yes").option("socket.ssl_cert", certificate).option("socket.ssl_key", key)
            .option("socket.ssl_ca", authority).snapshots(certificate, key, authority, "VERIFY_CA");
    }

    private Recipe snapshots(final Path certificate, final Path key, final Path authorities, final String mode) {
        if (product == Product.MYSQL) {
            // With a CA, a joiner requires TLS and verifies its donor. mysqld --initialize loads no clone plugin, hence "loose".
            return set("loose_clone_ssl_ca", authorities);
        }
        file.set(SNAPSHOT_SECTION, "encrypt", 4); // in either mode, each side verifies the other's certificate, and no host name
        file.set(SNAPSHOT_SECTION, "ssl-mode", mode);
        file.set(SNAPSHOT_SECTION, "transferfmt", "socat"); // with nc, the script would ignore the lines above
        file.set(SNAPSHOT_SECTION, "tcert", certificate);
        file.set(SNAPSHOT_SECTION, "tkey", key);
        file.set(SNAPSHOT_SECTION, "tca", authorities);
        return this;
    }
}
