// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.login;

import io.carillon.endpoint.protocol.Greeting;
import io.carillon.endpoint.protocol.LoginPacket;
import io.carillon.endpoint.protocol.ServerKind;
import io.carillon.endpoint.state.Texts;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * How a client logged in, for a login at another server in its name. There are two ways, and neither keeps a password.
 *
 * <p>With MariaDB's {@code mysql_native_password} the client's own answer gives the secret for another login, once the hash is known that
 * servers store; it stays here, and is overwritten at the end. For other passwords the endpoint vouches, and keeps a digest of the
 * account by which it notices that the password has changed.
 */
public final class Credentials {
    public static final String NATIVE = "mysql_native_password";
    private static final int HASH_LENGTH = 20;
    private static final byte[] NONE = {};
    /** The clients' plugins whose counterparts in MariaDB let the endpoint vouch. */
    private static final Set<String> VOUCHED_IN_MARIADB = Set.of("client_ed25519", "parsec", Sha2Password.PLUGIN);

    private enum Way {
        NATIVE_PROOF, VOUCHED, OWN
    }

    public final LoginPacket login;
    public final Transport transport;
    /** A session stays with one kind of server, since its settings and statements mean something else to the other. */
    public final ServerKind kind;
    private final Way way;
    private final byte[] scramble;
    private final byte[] proof;
    private byte @Nullable [] secret;
    /** Of the account as it was at the login; null: not known, so the endpoint cannot vouch. */
    private volatile byte @Nullable [] digest;
    /** Of an account whose password has a salt, as {@link SaltedPasswords} makes it; null: there is none. */
    private volatile byte @Nullable [] datedDigest;

    private Credentials(final LoginPacket login, final Transport transport, final ServerKind kind, final Way way, final byte[] scramble,
        final byte[] proof) {
        this.login = login;
        this.transport = transport;
        this.kind = kind;
        this.way = way;
        this.scramble = scramble.clone();
        this.proof = proof.clone();
    }

    /** {@code proof} is what the client made of the password with {@code scramble}, by {@link #NATIVE}; empty: there is no password. */
    static Credentials ofNativeProof(final LoginPacket login, final Transport transport, final byte[] scramble, final byte[] proof) {
        return new Credentials(login, transport, ServerKind.MARIADB, Way.NATIVE_PROOF, scramble, proof);
    }

    static Credentials vouched(final LoginPacket login, final Transport transport, final ServerKind kind, final byte @Nullable [] digest) {
        final Credentials credentials = new Credentials(login, transport, kind, Way.VOUCHED, NONE, NONE);
        credentials.digest = digest;
        return credentials;
    }

    /** Of the endpoint itself, whose system {@code user} the servers take without a password. */
    public static Credentials own(final String user, final ServerKind kind) {
        return new Credentials(ServerLogin.systemLogin(user), Transport.UNIX_SOCKET, kind, Way.OWN, NONE, NONE);
    }

    boolean isOwn() {
        return way == Way.OWN;
    }

    /** Tells whether the next server is to leave the password unchecked. */
    boolean isVouched() {
        return way == Way.VOUCHED || way == Way.OWN && kind == ServerKind.MYSQL;
    }

    /** Tells whether a login by the client's {@code plugin} becomes reusable by {@link SaltedPasswords#keepAccount}. */
    public boolean needsAccount(final String plugin) {
        return kind == ServerKind.MARIADB && way == Way.VOUCHED && VOUCHED_IN_MARIADB.contains(plugin);
    }

    /** {@code definition} is that of the account, as MariaDB has shown it directly after the login. */
    void keepAccount(final String definition) {
        digest = digest(definition);
    }

    void keepDatedDigest(final byte @Nullable [] dated) {
        datedDigest = dated;
    }

    byte @Nullable [] datedDigest() {
        return datedDigest;
    }

    /** The user's name for a query. */
    String userLiteral() {
        return Texts.hexadecimal(login.user(), "utf8mb4");
    }

    boolean hasAccount(final String definition) {
        return hasDigest(digest(definition));
    }

    boolean hasDigest(final byte @Nullable [] other) {
        final byte[] own = digest;
        return own != null && Arrays.equals(own, other);
    }

    static byte[] digest(final String definition) {
        return hash("SHA-256", definition.getBytes(StandardCharsets.UTF_8));
    }

    /** Tells whether another server can be logged into without asking for anything more. */
    public boolean isKnown() {
        return way != Way.NATIVE_PROOF || proof.length == 0 || secret != null;
    }

    /** Tells whether another server can ever be logged into. */
    public boolean isReusable() {
        return way != Way.VOUCHED || digest != null;
    }

    /** Tries a stored hash of the password's hash. False: it is another account's, or of another password. */
    boolean accept(final byte[] stored) {
        if (stored.length != HASH_LENGTH || proof.length != HASH_LENGTH) {
            return false;
        }
        final byte[] candidate = xor(proof, sha1(scramble, stored));
        final boolean fits = MessageDigest.isEqual(sha1(candidate), stored);
        if (fits) {
            secret = candidate;
        }
        return fits;
    }

    /** Tells whether {@code stored} is the hash of the client's password, and keeps nothing of it. */
    boolean fits(final byte[] stored) {
        final Credentials trial = new Credentials(login, transport, kind, way, scramble, proof);
        final boolean fits = trial.accept(stored);
        trial.forget();
        return fits;
    }

    /** The answer to another server's scramble. */
    byte[] answer(final byte[] otherScramble) {
        if (proof.length == 0) {
            return new byte[0];
        }
        final byte[] known = secret;
        if (known == null) {
            throw new IllegalStateException("the secret is not known yet");
        }
        return xor(known, sha1(Arrays.copyOf(otherScramble, Greeting.SCRAMBLE_LENGTH), sha1(known)));
    }

    /** A copy for one login, which must not send a wrong password if the session ends meanwhile. That would count against the account. */
    Credentials forOneLogin() {
        final Credentials copy = new Credentials(login, transport, kind, way, scramble, proof);
        copy.secret = secret == null ? null : secret.clone();
        copy.digest = digest;
        copy.datedDigest = datedDigest;
        return copy;
    }

    /** The session ends. */
    public void forget() {
        Arrays.fill(proof, (byte) 0);
        if (secret != null) {
            Arrays.fill(secret, (byte) 0);
        }
    }

    private static byte[] xor(final byte[] one, final byte[] other) {
        final byte[] result = new byte[one.length];
        for (int i = 0; i < result.length; i++) {
            result[i] = (byte) (one[i] ^ other[i]);
        }
        return result;
    }

    private static byte[] sha1(final byte[]... parts) {
        return hash("SHA-1", parts);
    }

    private static byte[] hash(final String algorithm, final byte[]... parts) {
        try {
            final MessageDigest digest = MessageDigest.getInstance(algorithm);
            for (final byte[] part : parts) {
                digest.update(part);
            }
            return digest.digest();
        } catch (final NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }
}
