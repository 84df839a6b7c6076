// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sql;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.sql.SQLException;
import java.util.Properties;
import org.mariadb.jdbc.Configuration;
import org.mariadb.jdbc.HostAddress;
import org.mariadb.jdbc.util.ConfigurableSocketFactory;

/** Gives the driver a {@link UnixSocket}. The driver's own Unix socket ignores all timeouts, so a command would hang with its server. */
public final class UnixSocketFactory extends ConfigurableSocketFactory {
    private static final String MEMBER = "carillonMember";

    private String path = "";
    private String member = "";

    /** With the option localSocket the driver logs in as MySQL demands on a socket, but it asks a factory only for a TCP address. */
    static Configuration configuration(final ServerAddress socket, final Properties options) throws SQLException {
        options.setProperty("localSocket", socket.host());
        options.setProperty(MEMBER, socket.member());
        options.setProperty("socketFactory", UnixSocketFactory.class.getName());
        final Configuration configuration = Configuration.parse("jdbc:mariadb://localhost/", options);
        configuration.addresses().replaceAll(address -> HostAddress.from("127.0.0.1", address.port, true));
        return configuration;
    }

    @Override
    public void setConfiguration(final Configuration configuration, final String host) {
        path = configuration.localSocket();
        member = configuration.nonMappedOptions().getProperty(MEMBER, "");
    }

    @Override
    public Socket createSocket() throws IOException {
        return new UnixSocket(path, member);
    }

    @Override
    public Socket createSocket(final String host, final int port) throws IOException {
        throw new IOException("a Unix socket has no host and port");
    }

    @Override
    public Socket createSocket(final InetAddress host, final int port) throws IOException {
        throw new IOException("a Unix socket has no host and port");
    }

    @Override
    public Socket createSocket(final String host, final int port, final InetAddress local, final int localPort) throws IOException {
        throw new IOException("a Unix socket has no host and port");
    }

    @Override
    public Socket createSocket(final InetAddress host, final int port, final InetAddress local, final int localPort) throws IOException {
        throw new IOException("a Unix socket has no host and port");
    }
}
