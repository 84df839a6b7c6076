// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.session;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.carillon.endpoint.login.LoginGate;
import io.carillon.endpoint.login.Sha2Password;
import io.carillon.endpoint.protocol.ErrorPacket;
import io.carillon.endpoint.protocol.Greeting;
import io.carillon.endpoint.protocol.LoginPacket;
import io.carillon.endpoint.protocol.OkPacket;
import io.carillon.endpoint.protocol.Packets;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.KeyFactory;
import java.security.KeyPairGenerator;
import java.security.PublicKey;
import java.security.spec.X509EncodedKeySpec;
import java.util.Base64;
import javax.crypto.Cipher;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A client without TLS logs in to an account of {@code caching_sha2_password}, whose server wants the clear password. */
@Timeout(60)
final class Sha2LoginTest {
    private static final String PASSWORD = "a password that is longer than the scramble";

    @TempDir
    Path directory;

    /** The search for an RSA key takes a random time, which on a busy machine can outlast a login's deadline. */
    @BeforeAll
    static void awaitKey() {
        assertTrue(Sha2Password.publicKey().join().length > 0);
    }

    /** Logs in until the server asks for the password itself, and returns the scramble. */
    private static byte[] begin(final SessionBed bed, final SessionClient client) throws Exception {
        bed.server(1).plugins.put("modern", Sha2Password.PLUGIN);
        bed.server(1).passwords.put("modern", PASSWORD);
        bed.server(1).answers(LoginGate.ACCOUNT, MockAnswer.rows("CREATE USER `modern`@`%` IDENTIFIED VIA caching_sha2_password"));
        assertEquals("", client.greeting());
        final byte[] none = {};
        final ByteBuf login = new LoginPacket(SessionClient.MODERN, 1 << 24, 45, 0, "modern".getBytes(StandardCharsets.UTF_8), none, none,
            "mysql_native_password", none).encode(UnpooledByteBufAllocator.DEFAULT, 1);
        final ByteBuf request = client.exchange(ByteBufUtil.getBytes(login.skipBytes(Packets.HEADER_LENGTH)));
        login.release();
        assertEquals(Sha2Password.PLUGIN, new String(Packets.readToZero(request.skipBytes(1)), StandardCharsets.US_ASCII));
        assertEquals("0104", ByteBufUtil.hexDump(client.exchange(new byte[32])));
        return ByteBufUtil.getBytes(request.readSlice(Greeting.SCRAMBLE_LENGTH));
    }

    private static PublicKey requestKey(final SessionClient client) throws Exception {
        final String pem = client.exchange(new byte[] {2}).toString(StandardCharsets.US_ASCII);
        assertTrue(pem.startsWith("\1-----BEGIN PUBLIC KEY-----\n"), pem);
        return KeyFactory.getInstance("RSA").generatePublic(new X509EncodedKeySpec(Base64.getMimeDecoder().decode(pem.split("-----")[2])));
    }

    private static byte[] encrypted(final String password, final byte[] scramble, final PublicKey key) throws Exception {
        final byte[] bytes = (password + '\0').getBytes(StandardCharsets.UTF_8);
        for (int i = 0; i < bytes.length; i++) {
            bytes[i] ^= scramble[i % scramble.length];
        }
        final Cipher cipher = Cipher.getInstance("RSA/ECB/OAEPWithSHA-1AndMGF1Padding");
        cipher.init(Cipher.ENCRYPT_MODE, key);
        return cipher.doFinal(bytes);
    }

    @Test
    void theRightPasswordLogsIn() throws Exception {
        try (SessionBed bed = new SessionBed(directory); SessionClient client = bed.connectByNetwork()) {
            final byte[] scramble = begin(bed, client);
            assertEquals(OkPacket.HEADER, client.exchange(encrypted(PASSWORD, scramble, requestKey(client))).getUnsignedByte(0));
            assertEquals("[1]", client.query("SELECT 1"));
        }
    }

    @Test
    void aWrongPasswordIsDeniedByTheServer() throws Exception {
        try (SessionBed bed = new SessionBed(directory); SessionClient client = bed.connectByNetwork()) {
            final byte[] scramble = begin(bed, client);
            assertEquals(new ErrorPacket(ErrorPacket.ACCESS_DENIED, "28000", "as the test says"),
                ErrorPacket.read(client.exchange(encrypted("wrong", scramble, requestKey(client)))));
        }
    }

    /** Such a client was configured with the public key of a server. */
    @Test
    @Tag("full")
    void aPasswordUnderAnotherKeyIsDeniedWithAdvice() throws Exception {
        final KeyPairGenerator generator = KeyPairGenerator.getInstance("RSA");
        generator.initialize(2048);
        final PublicKey other = generator.generateKeyPair().getPublic();
        try (SessionBed bed = new SessionBed(directory); SessionClient client = bed.connectByNetwork()) {
            final ErrorPacket error = ErrorPacket.read(client.exchange(encrypted(PASSWORD, begin(bed, client), other)));
            assertEquals(ErrorPacket.ACCESS_DENIED, error.code());
            assertTrue(error.message().contains("Connect with TLS"), error.message());
        }
    }
}
