// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.setup.roster;

import com.google.protobuf.ByteString;
import io.carillon.setup.certificate.Encodings;
import io.carillon.setup.roster.RosterMessages.Place;
import io.carillon.setup.roster.RosterMessages.Role;
import io.carillon.wsrep.text.SavedText;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;

/**
 * What an operator carries to a new machine. Its text is {@code carillon1_}, the number of the characters that follow as three hexadecimal
 * digits, the fields in Base64, and a checksum. It has no hyphen, so no part of a broken line looks like an option.
 *
 * @param role only tells the command what to prepare. The cluster's own record of the token decides.
 */
public record JoinToken(long clusterId, Role role, ByteString secret, List<Contact> contacts) {
    public static final int TEXT_LENGTH_MAX = 16 << 10;
    static final int SECRET_BYTES = 32;
    private static final String PREFIX = "carillon1_";
    private static final int HEAD_LENGTH = PREFIX.length() + 3;
    private static final int CHECKSUM_LENGTH = 8;
    private static final String QUOTES = "\\'\"`‘’“”";
    private static final String COPY_AGAIN = " Copy the whole token again";

    /** A node that can be asked, and the {@link Identity#fingerprint} that it must show. */
    public record Contact(Place place, String fingerprint) {
    }

    static String idOf(final ByteString secret) {
        return Encodings.digest(secret.toByteArray());
    }

    /** What the roster has in place of the secret. */
    public String id() {
        return idOf(secret);
    }

    public String text() {
        final ByteBuffer fields = ByteBuffer.allocate(TEXT_LENGTH_MAX).putLong(clusterId).put((byte) role.getNumber())
            .put(secret.toByteArray());
        for (final Contact contact : contacts) {
            final byte[] host = contact.place.getHost().getBytes(StandardCharsets.US_ASCII);
            fields.put((byte) host.length).put(host).putShort((short) contact.place.getPort())
                .put(HexFormat.of().parseHex(contact.fingerprint));
        }
        return framed(Arrays.copyOf(fields.array(), fields.position()));
    }

    static String framed(final byte[] fields) {
        final String body = Base64.getUrlEncoder().withoutPadding().encodeToString(fields).replace('-', '.');
        return PREFIX + "%03x".formatted(body.length() + CHECKSUM_LENGTH) + body + checksum(body);
    }

    /** Blanks, line breaks and quotes may stand anywhere, and the command's words before it. No message repeats any of the text. */
    public static JoinToken parse(final String pasted) throws IOException {
        if (pasted.length() > TEXT_LENGTH_MAX) {
            throw new IOException("that is no token: it has more than " + TEXT_LENGTH_MAX + " characters");
        }
        final StringBuilder kept = new StringBuilder();
        pasted.codePoints().filter(each -> !SavedText.isBlank(each) && QUOTES.indexOf(each) < 0).forEach(kept::appendCodePoint);
        final String text = kept.substring(Math.max(0, kept.indexOf(PREFIX)));
        requireWhole(text);
        final String body = text.substring(HEAD_LENGTH, text.length() - CHECKSUM_LENGTH);
        if (!text.endsWith(checksum(body))) {
            throw damaged();
        }
        try {
            return decode(ByteBuffer.wrap(Base64.getUrlDecoder().decode(body.replace('.', '-'))));
        } catch (final IllegalArgumentException | BufferUnderflowException malformed) {
            throw damaged();
        }
    }

    private static void requireWhole(final String text) throws IOException {
        if (text.isEmpty()) {
            throw new IOException("the token is empty. 'carillon token' prints one on a node of the cluster");
        }
        if (!text.startsWith(PREFIX) && !PREFIX.startsWith(text)) {
            throw new IOException(text.matches("(?s)carillon[0-9]+_.*") ? "this token is from a newer Carillon: install that version here"
                : "that is no token, or its beginning is cut off: a token begins with " + PREFIX + "." + COPY_AGAIN);
        }
        if (text.length() < HEAD_LENGTH + CHECKSUM_LENGTH) {
            throw new IOException("the token is cut off after " + text.length() + " characters." + COPY_AGAIN);
        }
        if (!text.substring(PREFIX.length(), HEAD_LENGTH).chars().allMatch(HexFormat::isHexDigit)) {
            throw damaged();
        }
        final int length = HEAD_LENGTH + HexFormat.fromHexDigits(text, PREFIX.length(), HEAD_LENGTH);
        if (text.length() < length) {
            throw new IOException("the token is cut off: it has " + text.length() + " of its " + length + " characters." + COPY_AGAIN
                + ", and put it in quotes if it has a line break");
        }
        if (text.length() > length) {
            throw new IOException("the text has " + (text.length() - length) + " characters more than its token. Copy one token alone");
        }
    }

    private static JoinToken decode(final ByteBuffer fields) throws IOException {
        final long clusterId = fields.getLong();
        final Role role = Role.forNumber(fields.get());
        final ByteString secret = ByteString.copyFrom(take(fields, SECRET_BYTES));
        final List<Contact> contacts = new ArrayList<>();
        do {
            final String host = new String(take(fields, Byte.toUnsignedInt(fields.get())), StandardCharsets.US_ASCII);
            contacts.add(new Contact(Rosters.place(host, Short.toUnsignedInt(fields.getShort())),
                HexFormat.of().formatHex(take(fields, Encodings.DIGEST_BYTES))));
        } while (fields.hasRemaining());
        if (role == null || role == Role.NO_ROLE || !contacts.stream().map(Contact::place).allMatch(Rosters::isUsable)) {
            throw damaged();
        }
        return new JoinToken(clusterId, role, secret, contacts);
    }

    private static byte[] take(final ByteBuffer fields, final int length) {
        final byte[] bytes = new byte[length];
        fields.get(bytes);
        return bytes;
    }

    private static String checksum(final String body) {
        return Encodings.digest(body.getBytes(StandardCharsets.UTF_8)).substring(0, CHECKSUM_LENGTH);
    }

    private static IOException damaged() {
        return new IOException("the token is damaged: some of its characters are wrong." + COPY_AGAIN);
    }

    /** Keeps the secret out of messages. */
    @Override
    public String toString() {
        return "token " + id();
    }
}
