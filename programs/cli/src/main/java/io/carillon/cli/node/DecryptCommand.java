// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.cli.node;

import io.carillon.certification.log.EncryptedFile;
import io.carillon.certification.log.LogKeys;
import io.carillon.service.process.StateDirectories;
import io.carillon.sidecar.admin.AdminClient;
import io.carillon.sidecar.admin.AdminRequests;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code carillon decrypt}: prints saved write sets of a node that encrypts its log. */
@Command(name = "decrypt", mixinStandardHelpOptions = true, description = {
    "Prints an encrypted file of saved write sets as a binary log.",
    "The running node that has saved the file supplies the key, unless --key-file is given."},
    footer = {"", "Examples:",
        "  $ carillon decrypt lost.binlog.encrypted | mariadb-binlog -v -"})
public final class DecryptCommand implements Callable<Integer> {
    @Mixin
    @SuppressWarnings("NullAway.Init") // picocli's
    private NodeAddress node;

    @Option(names = "--key-file", paramLabel = "PATH", description = "The node's carillon.log.key_file, or a copy of it.")
    private @Nullable Path keyFile;

    @Parameters(paramLabel = "FILE", description = "A file *.binlog.encrypted from the folder 'saved' of a state directory.")
    @SuppressWarnings("NullAway.Init") // picocli's
    private Path file;

    @Override
    public Integer call() throws IOException {
        try (InputStream in = new FileInputStream(file.toFile())) {
            EncryptedFile.decrypting(in, keyOf(EncryptedFile.readHeader(in))).transferTo(System.out);
        }
        if (System.out.checkError()) {
            throw new IOException("the output could not be written completely");
        }
        return 0;
    }

    private byte[] keyOf(final byte[] header) throws IOException {
        if (keyFile != null) {
            return EncryptedFile.fileKey(header, new LogKeys(LogKeys.read(keyFile), false));
        }
        final String request = AdminRequests.FILE_KEY + HexFormat.of().formatHex(header);
        final String answer = AdminClient.ask(node.socket(StateDirectories.PACKAGED), request);
        return HexFormat.of().parseHex(AdminAnswer.of(answer).granted().path("key").asText());
    }
}
