// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.login;

import io.carillon.endpoint.command.ServerConnection;
import io.carillon.endpoint.link.EncryptedLink;
import io.carillon.endpoint.link.ServerLink;
import io.carillon.endpoint.link.ServerLinks;
import io.carillon.endpoint.link.Vouching;
import io.carillon.endpoint.protocol.Capability;
import io.carillon.endpoint.protocol.ErrorPacket;
import io.carillon.endpoint.protocol.Greeting;
import io.carillon.endpoint.protocol.LoginPacket;
import io.carillon.endpoint.protocol.OkPacket;
import io.carillon.endpoint.protocol.Packets;
import io.carillon.endpoint.protocol.ServerKind;
import io.carillon.wsrep.ClusterMember;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.ScheduledFuture;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Logs into a server without asking the client.
 *
 * <p><b>Threading:</b> the event loop that it is given.
 */
public final class ServerLogin implements ServerConnection.Login {
    private static final int SYSTEM_CAPABILITIES = Capability.PROTOCOL_41 | Capability.SECURE_CONNECTION | Capability.PLUGIN_AUTH
        | Capability.SESSION_TRACK | Capability.DEPRECATE_EOF;
    private static final int PACKET_MAX = 1 << 30;
    /** A server that takes connections and says nothing is no better than none. */
    private static final int PATIENCE_S = 5;
    private static final int UTF8MB4 = 45;
    private static final byte[] NONE = {};
    /** What the plugin for MySQL gets in place of a client's address. */
    private static final byte[] OWN_SESSION = "OWN\r\n".getBytes(StandardCharsets.US_ASCII);
    /** No access to the schema, wrong password, no such schema, no such account, password expired, account blocked or locked. */
    private static final Pattern DENIED = Pattern.compile("error (1044|1045|1049|1524|1698|1862|3118|3955|4150|4151):");
    private static final String OTHER_KIND = "a session does not move between MariaDB and MySQL";
    private static final String NEEDS_CLIENT = "which only the client can give";

    private final LoginPacket login;
    private final byte[] header;
    private final Credentials credentials;
    /** Null for the endpoint's own account, which is not compared with an earlier login. */
    private final @Nullable SaltedPasswords salted;
    private final BiConsumer<@Nullable ServerConnection, String> done;
    private boolean isGreeted;
    private @Nullable AccountReport report;
    private @Nullable ScheduledFuture<?> patience;

    /**
     * A login as that of a client, whose address {@code header} tells. {@code done} gets the connection, whose
     * {@link ServerConnection#ready} is the caller's to say, or null and the reason.
     */
    public ServerLogin(final Credentials credentials, final byte[] header, final @Nullable String schema,
        final @Nullable SaltedPasswords salted, final BiConsumer<@Nullable ServerConnection, String> done) {
        final LoginPacket first = credentials.login;
        // Without that capability MySQL refuses an account whose password has expired, as a server does for a new connection.
        final int capabilities = (first.capabilities() | Capability.PLUGIN_AUTH)
            & ~(credentials.isVouched() ? Capability.EXPIRED_PASSWORDS : 0);
        login = first.with(capabilities, credentials.kind == ServerKind.MYSQL ? Sha2Password.PLUGIN : Credentials.NATIVE, NONE,
            schema == null ? first.database() : schema.getBytes(StandardCharsets.UTF_8));
        this.header = credentials.isOwn() && credentials.kind == ServerKind.MYSQL ? OWN_SESSION : header;
        this.credentials = credentials.forOneLogin();
        this.salted = salted;
        this.done = done;
    }

    /** Logs in as {@code user}, whom the server takes from this process without a password. */
    public static void beginSystem(final ServerLinks links, final ClusterMember member, final EventLoop loop, final String user,
        final BiConsumer<@Nullable ServerConnection, String> done) {
        new ServerLogin(Credentials.own(user, ServerKind.of(member.product())), NONE, null, null, done).begin(links, member, loop);
    }

    /** Tells whether further logins would fail alike, and only count against the account. */
    public static boolean isDenied(final String trouble) {
        return trouble.contains(AccountSecrets.CHANGED) || trouble.contains(OTHER_KIND) || trouble.contains(NEEDS_CLIENT)
            || DENIED.matcher(trouble).find();
    }

    static LoginPacket systemLogin(final String user) {
        return new LoginPacket(SYSTEM_CAPABILITIES, PACKET_MAX, UTF8MB4, 0, user.getBytes(StandardCharsets.UTF_8), NONE, NONE,
            Credentials.NATIVE, NONE);
    }

    /** Capabilities of a connection that {@link #beginSystem} made. */
    public static int systemCapabilities() {
        return SYSTEM_CAPABILITIES;
    }

    public void begin(final ServerLinks links, final ClusterMember member, final EventLoop loop) {
        if (!credentials.isReusable() || credentials.kind != ServerKind.of(member.product())) {
            loop.execute(() -> finish(null, credentials.isReusable() ? OTHER_KIND : "the account wants a login " + NEEDS_CLIENT));
            return;
        }
        final ServerConnection connection = new ServerConnection(member, this);
        patience = loop.schedule(() -> connection.end("no answer to a login within " + PATIENCE_S + " seconds"), PATIENCE_S,
            TimeUnit.SECONDS);
        open(links, loop, connection, credentials.isVouched() ? Vouching.BY_ENDPOINT : Vouching.NONE, header);
    }

    /** Gives {@code connection} its link. MySQL learns the client's address before its greeting, and MariaDB by {@link #send}. */
    public static void open(final ServerLinks links, final EventLoop loop, final ServerConnection connection, final Vouching vouching,
        final byte[] header) {
        links.open(connection.member, vouching, loop, connection).addListener(opened -> {
            if (!opened.isSuccess()) {
                connection.end(String.valueOf(opened.cause().getMessage()));
                return;
            }
            connection.link((ServerLink) opened.getNow());
            if (connection.kind == ServerKind.MYSQL && !connection.isClosed()) {
                connection.link().write(Unpooled.wrappedBuffer(header));
                connection.link().flush();
            }
        });
    }

    @Override
    public void packet(final ServerConnection from, final ByteBuf in) {
        final int sequence = in.getUnsignedByte(in.readerIndex() + Packets.SEQUENCE_OFFSET) + 1;
        in.skipBytes(Packets.HEADER_LENGTH);
        final int first = in.getUnsignedByte(in.readerIndex());
        if (first == ErrorPacket.HEADER) {
            final ErrorPacket error = ErrorPacket.read(in);
            from.end("error " + error.code() + ": " + error.message());
        } else if (!isGreeted) {
            isGreeted = true;
            final Greeting greeting = Greeting.read(in);
            from.id = greeting.connection();
            send(from, greeting, header,
                login.with(login.capabilities(), login.plugin(), credentials.answer(greeting.scramble()), login.database()),
                credentials.transport);
        } else if (first == OkPacket.END_HEADER) {
            answerAnew(from, in.skipBytes(1), sequence);
        } else if (first == OkPacket.HEADER) {
            accepted(from);
        } else {
            report = from.kind == ServerKind.MYSQL ? AccountReport.read(in) : null;
            if (report == null) {
                from.end("it wants more for a login than the endpoint can give");
            }
        }
    }

    private void answerAnew(final ServerConnection from, final ByteBuf request, final int sequence) {
        final String plugin = new String(Packets.readToZero(request), StandardCharsets.US_ASCII);
        if (!credentials.canAnswer(plugin)) {
            from.end("it wants a login by " + plugin + ", " + NEEDS_CLIENT);
            return;
        }
        final ByteBuf answer = from.link().channel().alloc().buffer();
        final int start = Packets.begin(answer, sequence);
        answer.writeBytes(credentials.answer(ByteBufUtil.getBytes(request)));
        Packets.end(answer, start);
        from.link().write(answer);
        from.link().flush();
    }

    private void accepted(final ServerConnection from) {
        if (credentials.isOwn()) {
            finish(from, "");
            return;
        }
        final LoginGate gate = new LoginGate(from, credentials, this);
        final AccountReport reported = report;
        if (from.kind == ServerKind.MARIADB) {
            gate.judgeTransport(credentials, refusal -> {
                if (refusal == null) {
                    LoginGate.judgeAccount(from, credentials, Objects.requireNonNull(salted), its -> judged(from, its));
                } else {
                    judged(from, refusal);
                }
            });
        } else if (reported == null || !credentials.hasPasswordAmong(reported.stored())) {
            judged(from, LoginGate.changed(login.userName()));
        } else if (reported.requiresSecureTransport() && credentials.transport == Transport.CLEAR) {
            judged(from, LoginGate.INSECURE);
        } else {
            LoginGate.readName(from, name -> judged(from, credentials.isOfAccount(name) ? null : LoginGate.changed(login.userName())));
        }
    }

    private void judged(final ServerConnection from, final @Nullable ErrorPacket refusal) {
        if (refusal == null) {
            finish(from, "");
        } else {
            from.end("error " + refusal.code() + ": " + refusal.message());
        }
    }

    /** Answers a server's greeting: with TLS if, and only if, the client has it and the server offers it. */
    public static void send(final ServerConnection to, final Greeting greeting, final byte[] header, final LoginPacket login,
        final Transport transport) {
        if (greeting.isOfMysql() && to.kind != ServerKind.MYSQL) { // it would take the endpoint's process for the client
            to.end("it is a server of MySQL whose node does not say so: upgrade Carillon there");
            return;
        }
        to.takesAttributes = (login.capabilities() & Capability.QUERY_ATTRIBUTES) != 0;
        if (to.takesAttributes && (greeting.capabilities() & Capability.QUERY_ATTRIBUTES) == 0) {
            to.end("it takes no query attributes, which another server has offered to the client");
            return;
        }
        to.mapsSystemUsers = to.kind == ServerKind.MARIADB && LoginGate.mapsSystemUsers(greeting);
        to.hasTransactionIsolation = to.kind == ServerKind.MYSQL || greeting.isAtLeast(11, 1);
        final int tls = transport == Transport.TLS ? greeting.capabilities() & Capability.SSL : 0;
        final LoginPacket sent = login.with(login.capabilities() & ~Capability.SSL | Capability.SESSION_TRACK | tls, login.plugin(),
            login.proof(), login.database());
        final ByteBufAllocator memory = to.link().channel().alloc();
        if (header.length > 0 && to.kind == ServerKind.MARIADB) {
            to.link().write(Unpooled.wrappedBuffer(header));
        }
        if (tls != 0) {
            to.link().write(sent.encodeTlsRequest(memory));
            to.link(EncryptedLink.begin(to.link(), to));
        }
        to.link().write(sent.encode(memory, tls == 0 ? 1 : 2));
        to.link().flush();
    }

    @Override
    public void failed(final ServerConnection from, final String why) {
        finish(null, why);
    }

    private void finish(final @Nullable ServerConnection from, final String why) {
        if (patience != null) {
            patience.cancel(false);
        }
        credentials.forget();
        done.accept(from, why);
    }
}
