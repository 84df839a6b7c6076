// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.login;

import io.carillon.endpoint.command.Command;
import io.carillon.endpoint.command.Conflicts;
import io.carillon.endpoint.command.OwnCommands;
import io.carillon.endpoint.command.ServerConnection;
import io.carillon.endpoint.protocol.Capability;
import io.carillon.endpoint.protocol.ErrorPacket;
import io.carillon.endpoint.protocol.Greeting;
import io.carillon.endpoint.protocol.LoginPacket;
import io.carillon.endpoint.protocol.ServerKind;
import java.util.Locale;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Judges what MariaDB cannot, since it sees the endpoint's process at its Unix socket: whether the client's transport is secure enough,
 * and whether the account lets in that process instead of the client. Asks in the new session, before the client can say anything there.
 * With MySQL the plugin answers both within the login ({@link AccountReport}). Both kinds are asked which account they have chosen.
 *
 * <p><b>Threading:</b> the client's event loop.
 */
public final class LoginGate extends OwnCommands {
    /** Fails where a secure transport is required. A SET, since an account whose password has expired may run nothing else. */
    public static final String TRANSPORT = "SET session_track_schema=IF(@@global.require_secure_transport,2,1)";
    /** Needs no privilege. */
    public static final String ACCOUNT = "SHOW CREATE USER";
    /** MySQL reads a table for {@link #ACCOUNT}, which could begin a transaction. */
    public static final String NAME = "SELECT CAST(CURRENT_USER() AS BINARY) LIMIT 1";
    /** Gives {@code FOUND_ROWS()} the value of a new session again, after {@link #NAME}. */
    public static final String NO_ROWS = "SELECT 1 LIMIT 0";
    public static final ErrorPacket INSECURE = new ErrorPacket(ErrorPacket.INSECURE_TRANSPORT, "08004",
        "The server has require_secure_transport=ON: connect with TLS");
    private static final int UNKNOWN_VARIABLE = 1193;
    private static final int WRONG_VALUE = 1231;
    private static final int WITHOUT_GRANT_TABLES = 1290;
    /** A character set in which each letter has a second spelling. */
    private static final int FILE_NAMES = 17;

    private final ServerConnection server;
    private final ServerConnection.Login login;

    /** Takes over {@code server}, which has accepted {@code credentials}. {@code login} hears if it is lost. */
    public LoginGate(final ServerConnection server, final Credentials credentials, final ServerConnection.Login login) {
        this.server = server;
        this.login = login;
        server.ready(credentials.login.capabilities() | Capability.SESSION_TRACK, this);
    }

    /** Tells whether an account of that server can name the system user whom it lets in. Before, that is who has the account's name. */
    static boolean mapsSystemUsers(final Greeting greeting) {
        return greeting.isAtLeast(11, 6);
    }

    /** Tells whether a server may take the name in {@code login} for that of the endpoint's process, which needs no password. */
    public static boolean namesEndpoint(final LoginPacket login, final String systemUser) {
        // Servers take a name in quotes for the name itself.
        return login.userName().replace("'", "").equalsIgnoreCase(systemUser) || login.charset() == FILE_NAMES;
    }

    public static ErrorPacket denied(final String user, final String why) {
        return new ErrorPacket(ErrorPacket.ACCESS_DENIED, "28000", "Access denied for user '" + user + "' through the endpoint" + why);
    }

    static ErrorPacket changed(final String user) {
        return denied(user, ": the account has changed since the session logged in");
    }

    /** {@code judged} gets the refusal, or null. */
    public void judgeTransport(final Credentials credentials, final Consumer<@Nullable ErrorPacket> judged) {
        if (credentials.transport != Transport.CLEAR || server.kind == ServerKind.MYSQL) {
            judged.accept(null);
            return;
        }
        server.query(TRANSPORT, done -> {
            if (done.errorCode == 0 || done.errorCode == UNKNOWN_VARIABLE) {
                judged.accept(null);
            } else if (done.errorCode == WRONG_VALUE) {
                judged.accept(INSECURE);
            } else if (Conflicts.isUnavailable(done.errorCode)) {
                server.end("it answers with error " + done.errorCode);
            } else {
                judged.accept(new ErrorPacket(done.errorCode, "HY000", "The server answers the first statement with error "
                    + done.errorCode));
            }
        });
    }

    /** {@code read} gets the definition of the session's account. Empty: the server has no accounts; null: it does not tell. */
    public static void readAccount(final ServerConnection server, final Consumer<@Nullable String> read) {
        ask(server, ACCOUNT, read);
    }

    /** {@code read} gets the name of the session's account in MySQL; null: the server does not tell. */
    public static void readName(final ServerConnection server, final Consumer<@Nullable String> read) {
        ask(server, NAME, read);
    }

    private static void ask(final ServerConnection server, final String query, final Consumer<@Nullable String> read) {
        final Command[] asked = new Command[1];
        server.rows(query, rows -> {
            if (rows != null && !rows.isEmpty()) {
                read.accept(rows.getFirst().getFirst());
            } else if (Conflicts.isUnavailable(asked[0].errorCode)) {
                server.end("it answers with error " + asked[0].errorCode);
            } else {
                read.accept(asked[0].errorCode == WITHOUT_GRANT_TABLES ? "" : null);
            }
        });
        asked[0] = server.open().getLast();
    }

    /**
     * Makes {@code credentials} remember what a later login compares. {@code account} is what {@link #readAccount} has given at
     * {@code server}, after {@code exchange}.
     */
    public static void keepAccount(final ServerConnection server, final Credentials credentials, final PasswordExchange exchange,
        final @Nullable String account, final SaltedPasswords salted, final Runnable kept) {
        final AccountDefinition definition = account == null ? null : AccountDefinition.read(account);
        credentials.keepAccount(definition == null ? null : definition.name());
        final String password = definition == null ? null : definition.passwordOf(exchange);
        if (definition == null || password == null) {
            kept.run();
        } else {
            salted.keepPassword(credentials, definition, password, server.member, server.link().channel().eventLoop(), kept);
        }
    }

    /** {@code judged} gets the refusal of the account that a second login with {@code credentials} has got at {@code server}, or null. */
    static void judgeAccount(final ServerConnection server, final Credentials credentials, final SaltedPasswords salted,
        final Consumer<@Nullable ErrorPacket> judged) {
        final String user = credentials.login.userName();
        readAccount(server, account -> {
            final AccountDefinition definition = account == null ? null : AccountDefinition.read(account);
            if (definition == null || !credentials.isOfAccount(definition.name())) {
                judged.accept(changed(user));
            } else if (!credentials.isVouched()) {
                judged.accept(server.mapsSystemUsers ? refusal(user, account) : null);
            } else if (credentials.hasPasswordAmong(definition.passwords().stream().map(Credentials::digest).toList())) {
                judged.accept(null);
            } else if (definition.saltedKeys().isEmpty()) {
                judged.accept(changed(user));
            } else {
                salted.findDatedDigest(credentials, definition, server.member, server.link().channel().eventLoop(), dated -> {
                    if (!server.isClosed()) {
                        judged.accept(refusalOfOtherHash(credentials, dated));
                    }
                });
            }
        });
    }

    private static @Nullable ErrorPacket refusalOfOtherHash(final Credentials credentials, final @Nullable String dated) {
        final String user = credentials.login.userName();
        if (dated == null || credentials.datedDigest() == null) {
            return denied(user, ": this server stores another hash for the account, and mysql.global_priv has not shown that the password"
                + " is the same");
        }
        return dated.equals(credentials.datedDigest()) ? null : changed(user);
    }

    /** The refusal of an account, as {@link #readAccount} gave it, that may have let in an endpoint's process; null: it has not. */
    public static @Nullable ErrorPacket refusal(final String user, final @Nullable String account) {
        if (account == null) {
            return denied(user, ": the server does not show the account. If its password has expired, change it at the server's own port");
        }
        return account.toLowerCase(Locale.ROOT).contains("unix_socket using '")
            ? denied(user, ": the account authenticates by unix_socket. Use the server's own socket") : null;
    }

    @Override
    public void lost(final ServerConnection gone, final String why) {
        login.failed(gone, why);
    }
}
