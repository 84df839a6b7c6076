// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.wsrep.tls;

import io.carillon.wsrep.text.SavedText;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A file that an option names, cut into its PEM blocks. Text around them, as {@code openssl x509 -text} leaves it, is passed over.
 *
 * @param name how messages call it: option and path.
 * @param blocks in the file's order.
 */
public record PemFile(String name, List<Block> blocks) {
    public static final int LENGTH_MAX = 1 << 20;

    private static final Pattern BEGIN = Pattern.compile("-----BEGIN ([A-Z0-9 ]{1,40})-----");
    private static final String END = "-----END ";

    /**
     * One block.
     *
     * @param label between the dashes of its first line.
     * @param headers of RFC 1421, which only old encrypted keys have.
     * @param bytes what its lines hold.
     */
    public record Block(String label, Map<String, String> headers, byte[] bytes) {
    }

    /** Reads what {@code option} names. */
    public static PemFile read(final String option, final String path) throws TlsException {
        final String name = option + " = '" + path + "'";
        return new PemFile(name, blocks(name, SavedText.decode(bytes(option, path))));
    }

    /** All certificates in the file, at least one. */
    public List<X509Certificate> certificates() throws TlsException {
        final List<X509Certificate> certificates = new ArrayList<>();
        for (final Block block : blocks) {
            if (block.label().endsWith("CERTIFICATE")) {
                try {
                    certificates.add((X509Certificate) CertificateFactory.getInstance("X.509")
                        .generateCertificate(new ByteArrayInputStream(block.bytes())));
                } catch (final CertificateException e) {
                    throw new TlsException(name + ": certificate " + (certificates.size() + 1) + " in it is damaged", e);
                }
            }
        }
        if (certificates.isEmpty()) {
            throw new TlsException(name + " holds no certificate in PEM form ('-----BEGIN CERTIFICATE-----')");
        }
        return certificates;
    }

    /** The first line of the file that {@code option} names, as a password or a token stands there. */
    public static String firstLine(final String option, final String path) throws TlsException {
        final String line = SavedText.decode(bytes(option, path)).lines().findFirst().orElse("");
        if (!SavedText.isText(line)) {
            throw new TlsException(option + " = '" + path + "', line 1: " + SavedText.NO_TEXT);
        }
        return line;
    }

    /** All of a file that {@code option} names. */
    private static byte[] bytes(final String option, final String path) throws TlsException {
        final String name = option + " = '" + path + "'";
        try {
            final Path file = Path.of(path);
            if (Files.isDirectory(file)) {
                throw new TlsException(name + " is a directory; name a file");
            }
            try (InputStream in = Files.newInputStream(file)) {
                final byte[] bytes = in.readNBytes(LENGTH_MAX + 1);
                if (bytes.length > LENGTH_MAX) {
                    throw new TlsException(name + " is longer than " + LENGTH_MAX + " bytes; is it the right file?");
                }
                return bytes;
            }
        } catch (final NoSuchFileException e) {
            throw new TlsException(name + ": there is no such file; correct the path, or put the file there", e);
        } catch (final AccessDeniedException e) {
            throw new TlsException(name + " cannot be read by user " + System.getProperty("user.name")
                + ", as whom the server runs; give the file, and the directories above it, to that user or group", e);
        } catch (final IOException | InvalidPathException e) {
            throw new TlsException(name + " cannot be read: " + e.getMessage(), e);
        }
    }

    /** Wherever they begin: behind a mark, or behind a block that came from a file without a last line end. */
    private static List<Block> blocks(final String name, final String text) throws TlsException {
        final List<Block> blocks = new ArrayList<>();
        final Matcher begin = BEGIN.matcher(text);
        int from = 0;
        while (begin.find(from)) {
            final String label = begin.group(1);
            from = text.indexOf(END, begin.end());
            if (from < 0 || BEGIN.matcher(text.substring(begin.end(), from)).find()) {
                throw new TlsException(name + ": the block '" + label + "' has no end; the file is cut off");
            }
            blocks.add(block(name, label, text.substring(begin.end(), from)));
        }
        return blocks;
    }

    private static Block block(final String name, final String label, final String text) throws TlsException {
        final Map<String, String> headers = new LinkedHashMap<>();
        final StringBuilder base64 = new StringBuilder();
        for (final String line : text.replace("\\n", "\n").lines().toList()) { // so they are in the values of an environment
            final int colon = line.indexOf(':');
            if (colon > 0) {
                headers.put(SavedText.strip(line.substring(0, colon)), SavedText.strip(line.substring(colon + 1)));
            } else {
                line.codePoints().filter(c -> !SavedText.isBlank(c)).forEach(base64::appendCodePoint);
            }
        }
        return new Block(label, headers, decode(name, label, base64));
    }

    private static byte[] decode(final String name, final String label, final StringBuilder base64) throws TlsException {
        try {
            return Base64.getDecoder().decode(base64.toString());
        } catch (final IllegalArgumentException e) {
            // Not as the cause: its message may quote a character of a key.
            throw new TlsException(name + ": the block '" + label + "' is damaged: it is not in base64");
        }
    }
}
