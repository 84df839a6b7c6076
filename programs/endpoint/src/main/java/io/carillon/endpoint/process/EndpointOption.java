// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.process;

import io.carillon.wsrep.options.NearestName;
import java.util.Arrays;
import java.util.Locale;

/** What may stand in {@code endpoint.conf} as {@code name = value}, and on the command line as {@code --name value}. */
public enum EndpointOption {
    LISTEN("ADDRESS", ":3307", "address for clients; `off`: none"),
    LISTEN_READS("ADDRESS", ":3308", "address for clients that only read, on this machine's server; `off`: none"),
    LISTEN_SOCKET("PATH", "", "Unix socket for clients on this machine, who count as `127.0.0.1`"),
    WRITERS("WHICH", "one", "`one`: all clients use one server, which the group chooses; `all`: clients use this machine's server"),
    SERVER("PATH", "", "Unix socket of this machine's server; without it the one that the server's option files name"),
    STATE("DIR", "", "state directory of the node's sidecar; without it that of the only node on this machine"),
    SEEDS("LIST", "", "run without a server, and find the cluster at the endpoints of these hosts; a name stands for all its addresses"),
    SERVER_USER("NAME", "mysql", "with `seeds`: the system user as whom the nodes' endpoints run"),
    PEERS("ADDRESS", ":4569", "address for endpoints of other nodes; `off`: none"),
    ADVERTISE("ADDRESS", "", "where they find it; without it the host of `wsrep_node_incoming_address` and the port of `peers`"),
    PEER_CERT("FILE", "", "certificate for other endpoints; without it the node's `socket.ssl_cert`"),
    PEER_KEY("FILE", "", "its key; without it the node's `socket.ssl_key`"),
    PEER_CA("FILE", "", "CA of all nodes' certificates; without it the node's `socket.ssl_ca`"),
    TRUST("DIR", "", "keys and roster that `carillon join` has made, in place of `peer_cert`; without it the node's `carillon.trust`"),
    SSL("on|off", "on", "offer TLS to clients"),
    SSL_CERT("FILE", "", "certificate for clients; without it the endpoint makes a self-signed certificate at each start"),
    SSL_KEY("FILE", "", "its key"),
    PROXY_NETWORKS("LIST", "", "load balancers that may send the PROXY protocol, such as `10.0.0.0/24, 10.0.1.7`"),
    CONNECTIONS_MAX("NUMBER", "2000", "clients at a time; further ones get error 1040"),
    HOLD("DURATION", "10s", "how long a statement waits while no server takes it"),
    REPLAY("on|off", "on", "replay transactions that lost a conflict"),
    IDLE_READ_TIMEOUT("DURATION", "20s", "how long a transaction that only reads may stay idle on a former writer"),
    DRAIN_TIMEOUT("DURATION", "0", "how long clients may finish their transactions when the endpoint stops"),
    METRICS("ADDRESS", "off", "address at which anybody can read `/metrics`, and nothing else"),
    HTTP("ADDRESS", "off", "address for health checks, metrics and status by HTTP"),
    HTTP_TOKEN_FILE("FILE", "", "token that clients of `http` need for metrics and status; without it only this machine gets these"),
    HTTP_SSL_CERT("FILE", "", "certificate with which `http` offers TLS"),
    HTTP_SSL_KEY("FILE", "", "key of that certificate");

    private final String form;
    private final String standard;
    private final String help;

    EndpointOption(final String form, final String standard, final String help) {
        this.form = form;
        this.standard = standard;
        this.help = help;
    }

    /** Its name in the file. */
    public String shownAs() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Its name on the command line. */
    public String argument() {
        return "--" + shownAs().replace('_', '-');
    }

    /** What a value is, in a word. */
    public String form() {
        return form;
    }

    /** The value where nobody sets one; empty: none. */
    public String standard() {
        return standard;
    }

    /** What it is for, in words that a page can have, too: names are between backquotes. */
    public String help() {
        return help;
    }

    /** The option that a file calls {@code name}. Throws {@link IllegalArgumentException} that says which one may be meant. */
    static EndpointOption named(final String name) {
        for (final EndpointOption option : values()) {
            if (option.shownAs().equals(name)) {
                return option;
            }
        }
        throw new IllegalArgumentException("there is no option '" + name + "'"
            + NearestName.hint(name, Arrays.stream(values()).map(EndpointOption::shownAs).toList()));
    }
}
