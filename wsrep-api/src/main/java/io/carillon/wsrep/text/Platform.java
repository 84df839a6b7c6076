// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.wsrep.text;

import java.nio.file.Files;
import java.nio.file.Path;

/** The families of Linux, whose packages of database servers differ in their paths and names. */
public enum Platform {
    DEBIAN("apt-get install", "/etc/mysql", "/run/mysqld/mysqld.sock", "mysql"),
    RHEL("dnf install", "/etc/my.cnf /etc/my.cnf.d", "/var/lib/mysql/mysql.sock", "mysqld");

    /** RHEL, its rebuilds, Fedora and Amazon Linux have that file. Every other system counts as Debian. */
    public static final Platform OF_MACHINE = Files.exists(Path.of("/etc/system-release")) ? RHEL : DEBIAN;

    private final String installer;
    private final String optionFiles;
    private final String socket;
    private final String mySqlUnit;

    Platform(final String installer, final String optionFiles, final String socket, final String mySqlUnit) {
        this.installer = installer;
        this.optionFiles = optionFiles;
        this.socket = socket;
        this.mySqlUnit = mySqlUnit;
    }

    /** The command that installs or upgrades these packages. */
    public String install(final String packages) {
        return installer + " " + packages;
    }

    /** The files and directories with the server's options, as words for a shell. */
    public String optionFiles() {
        return optionFiles;
    }

    /** The socket of a server whose options name none. */
    public String socket() {
        return socket;
    }

    /** The name of systemd's unit for {@code server}, which is {@code mariadb} or {@code mysql}. */
    public String unit(final String server) {
        return server.equals("mysql") ? mySqlUnit : server;
    }
}
