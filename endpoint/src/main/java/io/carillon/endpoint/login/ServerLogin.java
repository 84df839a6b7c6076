// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.login;

import io.carillon.endpoint.command.ServerConnection;
import io.carillon.endpoint.link.EncryptedLink;
import io.carillon.endpoint.link.ServerLink;
import io.carillon.endpoint.link.ServerLinks;
import io.carillon.endpoint.protocol.Capability;
import io.carillon.endpoint.protocol.ErrorPacket;
import io.carillon.endpoint.protocol.Greeting;
import io.carillon.endpoint.protocol.LoginPacket;
import io.carillon.endpoint.protocol.OkPacket;
import io.carillon.endpoint.protocol.Packets;
import io.carillon.wsrep.ClusterMember;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.ScheduledFuture;
import java.nio.charset.StandardCharsets;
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
    /** No access to the schema, wrong password, no such schema, no such account, account blocked or locked. */
    private static final Pattern DENIED = Pattern.compile("error (1044|1045|1049|1698|4150|4151):");

    private final LoginPacket login;
    private final byte[] header;
    /** Null: of the endpoint itself. */
    private final @Nullable Credentials credentials;
    private final BiConsumer<@Nullable ServerConnection, String> done;
    private boolean isGreeted;
    private @Nullable ScheduledFuture<?> patience;

    private ServerLogin(final LoginPacket login, final byte[] header, final @Nullable Credentials credentials,
        final BiConsumer<@Nullable ServerConnection, String> done) {
        this.login = login;
        this.header = header;
        this.credentials = credentials;
        this.done = done;
    }

    /**
     * Logs in as a client did, whose address {@code header} tells. {@code done} gets the connection, whose {@link ServerConnection#ready}
     * is the caller's to say, or null and the reason.
     */
    public static void begin(final ServerLinks links, final ClusterMember member, final EventLoop loop, final Credentials credentials,
        final byte[] header, final @Nullable String schema, final BiConsumer<@Nullable ServerConnection, String> done) {
        final LoginPacket first = credentials.login;
        final LoginPacket login = first.with(first.capabilities() | Capability.PLUGIN_AUTH,
            Credentials.NATIVE, NONE, schema == null ? first.database() : schema.getBytes(StandardCharsets.UTF_8));
        begin(links, member, loop, new ServerLogin(login, header, credentials.forOneLogin(), done));
    }

    /** Logs in as {@code user}, whom the server takes from this process without a password. */
    public static void beginSystem(final ServerLinks links, final ClusterMember member, final EventLoop loop, final String user,
        final BiConsumer<@Nullable ServerConnection, String> done) {
        begin(links, member, loop, new ServerLogin(systemLogin(user), NONE, null, done));
    }

    /** Tells whether further logins would fail alike, and only count against the account. */
    public static boolean isDenied(final String trouble) {
        return trouble.contains(AccountSecrets.CHANGED) || DENIED.matcher(trouble).find();
    }

    /** What {@link #beginSystem} sends. */
    public static LoginPacket systemLogin(final String user) {
        return new LoginPacket(SYSTEM_CAPABILITIES, PACKET_MAX, UTF8MB4, 0, user.getBytes(StandardCharsets.UTF_8), NONE, NONE,
            Credentials.NATIVE, NONE);
    }

    /** Capabilities of a connection that {@link #beginSystem} made. */
    public static int systemCapabilities() {
        return SYSTEM_CAPABILITIES;
    }

    private static void begin(final ServerLinks links, final ClusterMember member, final EventLoop loop, final ServerLogin login) {
        final ServerConnection connection = new ServerConnection(member, login);
        login.patience = loop.schedule(() -> connection.end("no answer to a login within " + PATIENCE_S + " seconds"), PATIENCE_S,
            TimeUnit.SECONDS);
        links.open(member, loop, connection).addListener(opened -> {
            if (opened.isSuccess()) {
                connection.link((ServerLink) opened.getNow());
            } else {
                connection.end(String.valueOf(opened.cause().getMessage()));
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
            send(from, greeting, header, login.with(login.capabilities(), login.plugin(), proof(greeting.scramble()), login.database()),
                credentials == null ? Transport.UNIX_SOCKET : credentials.transport);
        } else if (first == OkPacket.END_HEADER) {
            in.skipBytes(1);
            final String plugin = new String(Packets.readToZero(in), StandardCharsets.US_ASCII);
            if (!Credentials.NATIVE.equals(plugin)) {
                from.end("it wants a login by " + plugin + ", which only the client can give");
                return;
            }
            final byte[] scramble = new byte[in.readableBytes()];
            in.readBytes(scramble);
            final ByteBuf answer = from.link().channel().alloc().buffer();
            final int start = Packets.begin(answer, sequence);
            answer.writeBytes(proof(scramble));
            Packets.end(answer, start);
            from.link().write(answer);
            from.link().flush();
        } else if (first != OkPacket.HEADER) {
            from.end("it wants more for a login than the endpoint can give");
        } else if (credentials == null) {
            finish(from, "");
        } else {
            new LoginGate(from, credentials, this).judgeTransport(credentials, refusal -> {
                if (refusal == null) {
                    LoginGate.judgeAccount(from, login.userName(), its -> judged(from, its));
                } else {
                    judged(from, refusal);
                }
            });
        }
    }

    private void judged(final ServerConnection from, final @Nullable ErrorPacket refusal) {
        if (refusal == null) {
            finish(from, "");
        } else {
            from.end("error " + refusal.code() + ": " + refusal.message());
        }
    }

    private byte[] proof(final byte[] scramble) {
        return credentials == null ? NONE : credentials.answer(scramble);
    }

    /** Answers a server's greeting: with TLS if, and only if, the client has it and the server offers it. */
    public static void send(final ServerConnection to, final Greeting greeting, final byte[] header, final LoginPacket login,
        final Transport transport) {
        to.mapsSystemUsers = LoginGate.mapsSystemUsers(greeting);
        to.hasTransactionIsolation = greeting.isAtLeast(11, 1);
        final int tls = transport == Transport.TLS ? greeting.capabilities() & Capability.SSL : 0;
        final LoginPacket sent = login.with(login.capabilities() & ~Capability.SSL | Capability.SESSION_TRACK | tls, login.plugin(),
            login.proof(), login.database());
        final ByteBufAllocator memory = to.link().channel().alloc();
        if (header.length > 0) {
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
        if (credentials != null) {
            credentials.forget();
        }
        done.accept(from, why);
    }
}
