// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.session;

import io.carillon.endpoint.cluster.Routing;
import io.carillon.endpoint.command.Conflicts;
import io.carillon.endpoint.command.ServerConnection;
import io.carillon.endpoint.link.ClientAddressReader;
import io.carillon.endpoint.link.Compression;
import io.carillon.endpoint.link.Vouching;
import io.carillon.endpoint.login.CertificateProof;
import io.carillon.endpoint.login.Credentials;
import io.carillon.endpoint.login.LoginGate;
import io.carillon.endpoint.login.PasswordExchange;
import io.carillon.endpoint.login.ServerLogin;
import io.carillon.endpoint.login.Transport;
import io.carillon.endpoint.protocol.Capability;
import io.carillon.endpoint.protocol.ErrorPacket;
import io.carillon.endpoint.protocol.Greeting;
import io.carillon.endpoint.protocol.LoginPacket;
import io.carillon.endpoint.protocol.OkPacket;
import io.carillon.endpoint.protocol.Packets;
import io.carillon.endpoint.protocol.ServerKind;
import io.carillon.endpoint.protocol.WantedChanges;
import io.carillon.wsrep.ClusterMember;
import io.carillon.wsrep.ClusterView;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.unix.DomainSocketAddress;
import io.netty.handler.ssl.SslContext;
import io.netty.util.concurrent.ScheduledFuture;
import java.util.Arrays;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A client until it is logged in: a server greets it and judges its login, so every kind of password works. A server that is lost before
 * that is replaced by one that asks anew.
 *
 * <p><b>Threading:</b> the client's event loop.
 */
final class ClientLogin extends ChannelInboundHandlerAdapter implements ServerConnection.Login {
    private static final Logger LOG = LoggerFactory.getLogger(ClientLogin.class);
    private static final int PATIENCE_S = 10;
    private static final int LOOK_MS = 100;
    private static final ErrorPacket BAD_HANDSHAKE = new ErrorPacket(ErrorPacket.HANDSHAKE, ErrorPacket.LINK_FAILURE, "Bad handshake");
    /** Makes a server ask for the password by the plugin of the account, with a scramble of its own. */
    static final String ASKS_ANEW = "carillon_asks_anew";
    private static final byte[] NONE = {};

    private final ClientSessions sessions;
    private final Channel channel;
    private String client;
    private byte[] header;
    private final boolean readsOnly;
    private final @Nullable SslContext tls;
    private final ServerSearch search;
    private @Nullable ServerConnection server;
    private @Nullable Greeting serverGreeting;
    /** Whose greeting or question the client got last. */
    private @Nullable ServerConnection asker;
    /** The client has not answered that yet. */
    private boolean isAsked;
    private Transport transport;
    /** It counts among the long logins of {@link ClientLimits}. */
    private boolean isLong;
    private byte[] firstScramble = NONE;
    /** Bytes of the client's so far. */
    private long received;
    private @Nullable ByteBuf bytes;
    private @Nullable LoginPacket login;
    private final PasswordExchange exchange = new PasswordExchange();
    /** The number of the connection that the client was told. */
    private int announced;
    /** The capabilities that the client was told. */
    private int offered;
    private int clientSequence;
    private int serverSequence;
    private boolean compresses;
    /** The login has the layout from before MySQL 4.1, so the client could not read the answers to commands. */
    private boolean isBefore41;
    /** {@link PasswordExchange#decrypt} works on the client's last packet. */
    private boolean isComputing;
    private boolean isGreeted;
    private boolean isEnded;
    /** Ends a client that does not answer the greeting. */
    private @Nullable ScheduledFuture<?> ends;
    private @Nullable ScheduledFuture<?> looks;

    /** {@code header} tells the server the client's address. */
    ClientLogin(final ClientSessions sessions, final Channel channel, final String client, final byte[] header, final boolean readsOnly,
        final @Nullable SslContext tls) {
        this.sessions = sessions;
        this.channel = channel;
        this.client = client;
        this.header = header;
        this.readsOnly = readsOnly;
        this.tls = tls;
        transport = channel.localAddress() instanceof DomainSocketAddress ? Transport.UNIX_SOCKET : Transport.CLEAR;
        search = new ServerSearch(sessions.cluster(), channel.eventLoop(),
            view -> readsOnly ? sessions.reader(view) : sessions.writer(view), sessions.settings().holdMs());
    }

    void begin() {
        limit(sessions.settings().holdMs() + TimeUnit.SECONDS.toMillis(PATIENCE_S), "No server of the cluster greets");
        looks = channel.eventLoop().scheduleWithFixedDelay(this::look, LOOK_MS, LOOK_MS, TimeUnit.MILLISECONDS);
        connect();
    }

    /** A server that stands still keeps its connections. */
    private void look() {
        final ServerConnection present = server;
        final ClusterView view = sessions.cluster().view();
        if (present != null && Routing.isLost(view, present.member.session())) {
            present.end("it has left the cluster");
        }
    }

    private void connect() {
        search.find(null, member -> {
            if (isEnded) {
                return;
            }
            if (member == null) {
                refuse(ErrorPacket.UNKNOWN_COMMAND, ErrorPacket.LINK_FAILURE, "No server of the cluster takes clients");
            } else {
                open(member);
            }
        });
    }

    private void open(final ClusterMember member) {
        final ServerConnection connection = new ServerConnection(member, this);
        server = connection;
        ServerLogin.open(sessions.links(), channel.eventLoop(), connection, Vouching.NONE, header);
    }

    @Override
    public void failed(final ServerConnection from, final String why) {
        if (isEnded || from != server) {
            return;
        }
        LOG.debug("{} did not finish the login of {}: {}", from.member.name(), client, why);
        if (search.isOver()) {
            refuse(ErrorPacket.UNKNOWN_COMMAND, ErrorPacket.LINK_FAILURE, "No server of the cluster takes clients: " + why);
        } else {
            search.again(this::connect);
        }
    }

    // ---- from the server

    @Override
    public void packet(final ServerConnection from, final ByteBuf in) {
        if (isEnded || from != server) {
            return;
        }
        serverSequence = in.getUnsignedByte(in.readerIndex() + Packets.SEQUENCE_OFFSET);
        final ByteBuf payload = in.slice(in.readerIndex() + Packets.HEADER_LENGTH, in.readableBytes() - Packets.HEADER_LENGTH);
        final int first = payload.isReadable() ? payload.getUnsignedByte(0) : 0;
        if (from.id == 0 && first != ErrorPacket.HEADER) {
            greet(from, in, payload);
        } else if (first == ErrorPacket.HEADER) {
            refused(from, in, payload);
        } else if (first == OkPacket.HEADER) {
            accepted(from, payload);
        } else {
            final PasswordExchange.Step step = exchange.fromServer(payload, from.kind);
            if (step == PasswordExchange.Step.QUESTION) {
                toClient(in);
                ask(from);
            } else if (step == PasswordExchange.Step.NOTICE) {
                toClient(in);
                clientSequence++;
            }
        }
    }

    private void greet(final ServerConnection from, final ByteBuf in, final ByteBuf payload) {
        final Greeting greeting = Greeting.read(payload);
        from.id = greeting.connection();
        serverGreeting = greeting;
        exchange.greeted(greeting.scramble());
        if (isGreeted) {
            final LoginPacket before = login;
            if (before != null && !isAsked) {
                // The client's answer was made for another server's scramble.
                sendLogin(from, before, ASKS_ANEW, NONE);
            }
            return;
        }
        isGreeted = true;
        firstScramble = greeting.scramble();
        announced = greeting.connection();
        final ByteBuf out = channel.alloc().buffer(in.readableBytes()).writeBytes(in);
        offered = greeting.capabilities() & Capability.OFFERED & ~Capability.SSL | Capability.COMPRESS | (tls == null ? 0 : Capability.SSL);
        Greeting.offer(out, offered, greeting.extendedCapabilities() & Capability.EXTENDED_OFFERED);
        channel.writeAndFlush(out);
        limit(TimeUnit.SECONDS.toMillis(PATIENCE_S), "No login within " + PATIENCE_S + " seconds");
        ask(from);
    }

    private void ask(final ServerConnection by) {
        asker = by;
        isAsked = true;
        readAnswer();
    }

    private void limit(final long ms, final String why) {
        if (ends != null) {
            ends.cancel(false);
        }
        ends = channel.eventLoop().schedule(() -> refuse(ErrorPacket.HANDSHAKE, ErrorPacket.LINK_FAILURE, why), ms, TimeUnit.MILLISECONDS);
    }

    private void toClient(final ByteBuf in) {
        final ByteBuf out = channel.alloc().buffer(in.readableBytes()).writeBytes(in);
        out.setByte(Packets.SEQUENCE_OFFSET, isGreeted ? clientSequence + 1 : 0);
        channel.writeAndFlush(out);
    }

    private void refused(final ServerConnection from, final ByteBuf in, final ByteBuf payload) {
        final ErrorPacket error = ErrorPacket.read(payload.duplicate());
        if (login == null && !search.isOver() && Conflicts.isUnavailable(error.code())) {
            from.end("error " + error.code() + ": " + error.message());
            return;
        }
        sessions.count(SessionFigure.LOGINS_REFUSED);
        toClient(in);
        end();
    }

    private void accepted(final ServerConnection from, final ByteBuf payload) {
        final LoginPacket accepted = login;
        if (accepted == null) {
            throw new IndexOutOfBoundsException("an OK before a login");
        }
        final OkPacket ok = new OkPacket();
        ok.read(Unpooled.wrappedBuffer(ByteBufUtil.getBytes(payload)), 0, payload.readableBytes());
        if (exchange.isTooOpen(transport)) {
            refuse(LoginGate.INSECURE);
            return;
        }
        final Credentials credentials = exchange.credentials(accepted, transport, from.kind);
        new LoginGate(from, credentials, this).judgeTransport(credentials, refusal -> {
            if (refusal == null) {
                lookAtAccount(from, credentials, ok);
            } else {
                refuse(refusal);
            }
        });
    }

    private void lookAtAccount(final ServerConnection from, final Credentials credentials, final OkPacket ok) {
        if (from.kind == ServerKind.MYSQL) {
            LoginGate.readName(from, credentials::keepAccount);
            from.query(LoginGate.NO_ROWS, done -> admit(from, credentials, ok, NONE));
            return;
        }
        final CertificateProof certificate = exchange.hasProof() ? CertificateProof.of(channel) : null;
        LoginGate.readAccount(from, account -> {
            final ErrorPacket refusal = from.mapsSystemUsers ? LoginGate.refusal(credentials.login.userName(), account) : null;
            if (refusal != null) {
                refuse(refusal);
                return;
            }
            final byte[] text = certificate == null || account == null ? NONE
                : certificate.text(account, exchange, credentials, firstScramble);
            LoginGate.keepAccount(from, credentials, exchange, account, sessions.saltedPasswords(),
                () -> admit(from, credentials, ok, text));
        });
    }

    private void admit(final ServerConnection from, final Credentials credentials, final OkPacket ok, final byte[] text) {
        if (isEnded || from.isClosed()) { // the login begins anew where its server is lost
            return;
        }
        if (isBefore41) {
            sessions.count(SessionFigure.LOGINS);
            channel.write(OkPacket.plain(channel.alloc(), clientSequence + 1, ok.status()));
            end();
            return;
        }
        isEnded = true;
        stopWaiting();
        final WantedChanges wanted = new WantedChanges((credentials.login.capabilities() & Capability.SESSION_TRACK) != 0);
        channel.write(ok.encode(channel.alloc(), clientSequence + 1, wanted, Unpooled.wrappedBuffer(text)));
        final ClientSession session = new ClientSession(sessions, channel, client, header, readsOnly, credentials, from, announced,
            ok.status());
        sessions.count(SessionFigure.LOGINS);
        sessions.log().loggedIn(credentials, exchange.plugin());
        session.begin();
        channel.pipeline().replace(this, "session", session);
        channel.flush();
        if (compresses) {
            channel.pipeline().addBefore("session", "compression", new Compression());
        }
        final ByteBuf rest = bytes;
        bytes = null;
        if (rest != null) {
            passSentAhead(rest);
        }
    }

    /** What the client sent after its login is decrypted already, so it enters the pipeline after the handler of TLS. */
    private void passSentAhead(final ByteBuf rest) {
        final ChannelHandlerContext decrypting = channel.pipeline().context("tls");
        if (decrypting == null) {
            channel.pipeline().fireChannelRead(rest).fireChannelReadComplete();
        } else {
            decrypting.fireChannelRead(rest).fireChannelReadComplete();
        }
    }

    // ---- from the client

    @Override
    public void channelRead(final ChannelHandlerContext context, final Object message) {
        final ByteBuf in = (ByteBuf) message;
        try {
            received += in.readableBytes();
            if (isEnded) {
                return;
            }
            isLong = isLong || received > ClientLimits.LOGIN_USUAL && sessions.limits().beginLongLogin();
            if (received > (isLong ? ClientLimits.LOGIN_MAX : ClientLimits.LOGIN_USUAL)) {
                refuse(isLong ? BAD_HANDSHAKE : new ErrorPacket(ErrorPacket.TOO_MANY_CONNECTIONS, "08004", "Too many long logins at once"));
                return;
            }
            bytes = (bytes == null ? context.alloc().buffer(in.readableBytes()) : bytes).writeBytes(in);
        } finally {
            in.release();
        }
        readAnswer();
    }

    /** Takes one packet, if one was asked for. What a client sends ahead waits: no server gets it unseen. */
    private void readAnswer() {
        final ByteBuf all = bytes;
        if (isEnded || !isAsked || isComputing || all == null || all.readableBytes() < Packets.HEADER_LENGTH) {
            return;
        }
        final int length = Packets.HEADER_LENGTH + Packets.payloadLength(all, all.readerIndex());
        try {
            if (length > ClientLimits.LOGIN_MAX) {
                refuse(BAD_HANDSHAKE);
            } else if (all.readableBytes() >= length && packet(all.readSlice(length))) {
                bytes = null;
                channel.pipeline().fireChannelRead(all);
            }
        } catch (final IndexOutOfBoundsException e) {
            refuse(BAD_HANDSHAKE);
        }
    }

    /** True: what follows is encrypted. */
    private boolean packet(final ByteBuf in) {
        clientSequence = in.getUnsignedByte(in.readerIndex() + Packets.SEQUENCE_OFFSET);
        in.skipBytes(Packets.HEADER_LENGTH);
        if (login == null) {
            if (in.readableBytes() == LoginPacket.TLS_REQUEST_LENGTH && (in.getIntLE(in.readerIndex()) & Capability.SSL) != 0) {
                if (tls == null || transport == Transport.TLS) {
                    refuse(ErrorPacket.HANDSHAKE, "08S01", "TLS was not offered");
                    return false;
                }
                transport = Transport.TLS;
                channel.pipeline().addFirst("tls", tls.newHandler(channel.alloc()));
                return true;
            }
            first(in);
            return false;
        }
        isAsked = false;
        final byte[] answer = ByteBufUtil.getBytes(in);
        in.setZero(in.readerIndex(), in.readableBytes()); // with TLS it may be the clear password
        exchange.answered(answer);
        if (exchange.isEncrypted(transport)) {
            readEncryptedPassword(login, answer);
        } else {
            answerServer(login, answer);
        }
        return false;
    }

    /** The client counts as asked until the result is there, so that a server that replaces a lost one waits for this exchange. */
    private void readEncryptedPassword(final LoginPacket first, final byte[] answer) {
        isAsked = true;
        isComputing = true;
        exchange.decrypt(answer).whenCompleteAsync((reply, failure) -> {
            isComputing = false;
            if (failure != null) {
                LOG.debug("the password of {}", client, failure);
                refuse(LoginGate.denied(first.userName(), PasswordExchange.OTHER_KEY));
            } else if (reply.isForClient()) {
                channel.writeAndFlush(Packets.of(channel.alloc(), clientSequence + 1, reply.payload()));
                readAnswer();
            } else {
                isAsked = false;
                answerServer(first, reply.payload());
            }
        }, channel.eventLoop());
    }

    /** {@code answer} may be a password, and is overwritten. Where the server is lost, the next one asks anew. */
    private void answerServer(final LoginPacket first, final byte[] answer) {
        final ServerConnection present = server;
        if (present != null && !present.isClosed() && present.id != 0) {
            if (present != asker) {
                sendLogin(present, first, ASKS_ANEW, NONE);
            } else {
                present.link().write(Packets.of(channel.alloc(), serverSequence + 1, answer));
                present.link().flush();
            }
        }
        Arrays.fill(answer, (byte) 0);
    }

    private void first(final ByteBuf in) {
        isBefore41 = LoginPacket.isBefore41(in);
        final LoginPacket sent = isBefore41 ? LoginPacket.readBefore41(in) : LoginPacket.read(in);
        compresses = (sent.capabilities() & Capability.COMPRESS) != 0;
        final LoginPacket first = sent.forServer(offered);
        if (LoginGate.namesEndpoint(first, sessions.settings().systemUser())) {
            refuse(LoginGate.denied(first.userName(), ""));
            return;
        }
        login = first;
        isAsked = false;
        exchange.begun(first);
        final ServerConnection present = server;
        if (present != null && !present.isClosed() && present.id != 0) {
            final boolean isAnswer = present == asker;
            sendLogin(present, first, isAnswer ? first.plugin() : ASKS_ANEW, isAnswer ? first.proof() : NONE);
        }
    }

    private void sendLogin(final ServerConnection to, final LoginPacket from, final String byPlugin, final byte[] withProof) {
        ServerLogin.send(to, Objects.requireNonNull(serverGreeting), header,
            from.with(from.capabilities(), byPlugin, withProof, from.database()), transport);
    }

    private void refuse(final ErrorPacket error) {
        refuse(error.code(), error.state(), error.message());
    }

    private void refuse(final int code, final String state, final String why) {
        if (isEnded) {
            return;
        }
        sessions.count(SessionFigure.LOGINS_REFUSED);
        final ErrorPacket error = new ErrorPacket(code, isGreeted ? state : "", why);
        channel.writeAndFlush(error.encode(channel.alloc(), isGreeted ? clientSequence + 1 : 0));
        end();
    }

    private void end() {
        isEnded = true;
        stopWaiting();
        channel.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
        if (server != null) {
            server.leave();
        }
    }

    private void stopWaiting() {
        if (isLong) {
            isLong = false;
            sessions.limits().endLongLogin();
        }
        if (looks != null) {
            looks.cancel(false);
        }
        if (ends != null) {
            ends.cancel(false);
        }
    }

    /** A balancer told the client's address only now, before the client's first packet. */
    @Override
    public void userEventTriggered(final ChannelHandlerContext context, final Object event) {
        if (event instanceof final ClientAddressReader.Correction correction) {
            client = ClientSessions.text(correction.client());
            header = ClientSessions.header(channel, correction.client());
            final ServerConnection present = server;
            if (!isEnded && present != null && !present.isClosed() && present.kind == ServerKind.MYSQL) { // it has the other address
                present.leave();
                open(present.member);
            }
        } else {
            context.fireUserEventTriggered(event);
        }
    }

    @Override
    public void channelInactive(final ChannelHandlerContext context) {
        if (!isEnded) {
            if (received > 0) { // a load balancer's check of the port has not tried to log in
                sessions.count(SessionFigure.LOGINS_REFUSED);
            }
            end();
        }
        if (bytes != null) {
            bytes.release();
            bytes = null;
        }
    }

    @Override
    public void exceptionCaught(final ChannelHandlerContext context, final Throwable cause) {
        LOG.debug("the login of {}", client, cause);
        context.close();
    }
}
