// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.login;

import io.carillon.endpoint.protocol.Greeting;
import io.carillon.endpoint.protocol.LoginPacket;
import io.carillon.endpoint.protocol.OkPacket;
import io.carillon.endpoint.protocol.Packets;
import io.carillon.endpoint.protocol.ServerKind;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Follows what a server and a client say about a password, at a login or a change of user, and keeps what a login at another server needs.
 *
 * <p><b>Threading:</b> the client's event loop.
 */
public final class PasswordExchange {
    /** What a packet of the server's is, other than its OK or error. */
    public enum Step {
        /** For the client, which has to answer. */
        QUESTION,
        /** For the client, which does not answer. */
        NOTICE,
        /** For the endpoint alone. */
        REPORT
    }

    /** What follows from a packet that the client has made for the endpoint's RSA key. The caller overwrites {@code payload} after use. */
    public record Reply(boolean isForClient, byte[] payload) {
    }

    /** What a client is told where {@link #decrypt} fails. */
    public static final String OTHER_KEY = ": the password is not encrypted with the endpoint's RSA key. Connect with TLS, or let the"
        + " client request the key";

    private static final byte[] NONE = {};

    private String plugin = "";
    private byte[] scramble = NONE;
    private byte[] proof = NONE;
    private boolean hasProof;
    /** How often the server has asked by each of the client's plugins. */
    private final Map<String, Integer> questions = new HashMap<>(2);
    private boolean wantsClearPassword;
    private @Nullable AccountReport report;

    /** A server has greeted, and nothing that an earlier one has said counts any more. */
    public void greeted(final byte[] itsScramble) {
        scramble = itsScramble;
        report = null;
        questions.clear();
    }

    /** The client's first packet. */
    public void begun(final LoginPacket login) {
        plugin = login.plugin();
        answered(login.proof());
    }

    /** {@code payload} is not consumed. */
    public Step fromServer(final ByteBuf payload, final ServerKind kind) {
        final AccountReport reported = kind == ServerKind.MYSQL ? AccountReport.read(payload) : null;
        if (reported != null) {
            report = reported;
            return Step.REPORT;
        }
        final ByteBuf in = payload.slice();
        if (in.readableBytes() > 1 && in.readUnsignedByte() == OkPacket.END_HEADER) {
            plugin = new String(Packets.readToZero(in), StandardCharsets.US_ASCII);
            questions.merge(plugin, 1, Integer::sum);
            scramble = ByteBufUtil.getBytes(in, in.readerIndex(), Math.min(in.readableBytes(), Greeting.SCRAMBLE_LENGTH));
        }
        wantsClearPassword = isSha2Step(payload, Sha2Password.FULL_AUTHENTICATION);
        return isSha2Step(payload, Sha2Password.FAST_PATH) ? Step.NOTICE : Step.QUESTION;
    }

    private boolean isSha2Step(final ByteBuf payload, final int step) {
        return Sha2Password.PLUGIN.equals(plugin) && payload.isReadable() && payload.readableBytes() <= 2
            && payload.getByte(payload.writerIndex() - 1) == step;
    }

    /** The client's answer to a {@link Step#QUESTION}. Only a proof of {@code mysql_native_password} is kept, and never a password. */
    public void answered(final byte[] answer) {
        hasProof = answer.length > 0;
        proof = isNative() ? answer.clone() : NONE;
    }

    /** Tells whether the client's answer goes to {@link #decrypt}, and not to the server, which expects the clear password. */
    public boolean isEncrypted(final Transport transport) {
        return wantsClearPassword && transport == Transport.CLEAR;
    }

    /** Gives the client the key that it asks for, or the server the password. Fails where the client has used another key. */
    public CompletableFuture<Reply> decrypt(final byte[] answer) {
        return answer.length == 1 && answer[0] == Sha2Password.KEY_REQUEST ? Sha2Password.publicKey().thenApply(key -> new Reply(true, key))
            : Sha2Password.decrypt(answer, scramble).thenApply(password -> new Reply(false, password));
    }

    /** The client's plugin. */
    public String plugin() {
        return plugin;
    }

    /** How many of the account's passwords with that plugin MariaDB has tried in vain. */
    int failedAttempts() {
        return questions.getOrDefault(plugin, 1) - 1;
    }

    /** Tells whether the client has shown any password. */
    public boolean hasProof() {
        return hasProof;
    }

    private boolean isNative() {
        return plugin.isEmpty() || Credentials.NATIVE.equals(plugin);
    }

    /** Tells whether a server of MySQL, which has accepted the password, would have refused the client at its own port. */
    public boolean isTooOpen(final Transport transport) {
        return report != null && report.requiresSecureTransport() && transport == Transport.CLEAR;
    }

    /** A server of that {@code kind} has accepted {@code login}. */
    public Credentials credentials(final LoginPacket login, final Transport transport, final ServerKind kind) {
        if (kind == ServerKind.MYSQL) {
            return Credentials.vouched(login, transport, kind, report == null ? Set.of() : report.current());
        }
        return isNative() ? Credentials.ofNativeProof(login, transport, scramble, proof)
            : Credentials.vouched(login, transport, kind, Set.of());
    }
}
