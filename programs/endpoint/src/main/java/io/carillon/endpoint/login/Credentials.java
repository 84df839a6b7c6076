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
import java.util.Collection;
import java.util.HexFormat;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * How a client logged in, for a login at another server in its name. There are two ways, and neither keeps a password.
 *
 * <p>With MariaDB's {@code mysql_native_password} the client's own answer gives the secret for another login, once the hash is known that
 * servers store; it stays here, and is overwritten at the end. For other passwords the endpoint vouches, and keeps a digest of the
 * stored hash by which it notices that the password has changed. Several accounts can have one user and one password, so the name of
 * the account is kept in both cases.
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
    /** User and host; null: the server has not told them, so no other server can be trusted to have chosen the same account. */
    private volatile @Nullable String account;
    /** Of the stored password, in each form that a server may report; empty: not known, so the endpoint cannot vouch. */
    private volatile Set<String> digests = Set.of();
    /** Of an account whose password has a salt, as {@link SaltedPasswords} makes it; null: there is none. */
    private volatile @Nullable String datedDigest;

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

    static Credentials vouched(final LoginPacket login, final Transport transport, final ServerKind kind, final Set<String> digests) {
        final Credentials credentials = new Credentials(login, transport, kind, Way.VOUCHED, NONE, NONE);
        credentials.digests = digests;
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

    /**
     * Tells whether a server's request for the client's {@code plugin} can be answered without the client. Where the endpoint vouches, the
     * server takes any answer. Elsewhere the plugin refuses a native proof by its length, and MariaDB tries the account's next password.
     */
    boolean canAnswer(final String plugin) {
        return kind == ServerKind.MYSQL || NATIVE.equals(plugin) || VOUCHED_IN_MARIADB.contains(plugin);
    }

    /** {@code name} is that of the account, as the server has told it directly after the login. */
    public void keepAccount(final @Nullable String name) {
        account = name;
    }

    /** {@code clause} is the one of {@link AccountDefinition#passwords} that has let the client in. */
    void keepPassword(final String clause) {
        digests = Set.of(digest(clause));
    }

    void keepDatedDigest(final @Nullable String dated) {
        datedDigest = dated;
    }

    @Nullable String datedDigest() {
        return datedDigest;
    }

    /** The user's name for a query. */
    String userLiteral() {
        return Texts.hexadecimal(login.user(), "utf8mb4");
    }

    boolean isOfAccount(final @Nullable String name) {
        return name != null && name.equals(account);
    }

    /** Tells whether the password is among those with the {@code stored} digests. */
    boolean hasPasswordAmong(final Collection<String> stored) {
        return stored.stream().anyMatch(digests::contains);
    }

    static String digest(final String text) {
        return HexFormat.of().formatHex(hash("SHA-256", text.getBytes(StandardCharsets.UTF_8)));
    }

    /** Tells whether another server can be logged into without asking for anything more. */
    public boolean isKnown() {
        return way != Way.NATIVE_PROOF || proof.length == 0 || secret != null;
    }

    /** Tells whether another server can ever be logged into. */
    public boolean isReusable() {
        return way != Way.VOUCHED || !digests.isEmpty();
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
        copy.account = account;
        copy.digests = digests;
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
