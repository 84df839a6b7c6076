// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.place;

import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import javax.net.ssl.SSLException;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;
import software.amazon.awssdk.services.s3.model.S3Exception;

/** Objects in an S3 bucket. It uses only the four requests that every store has. */
final class BucketPlace implements ObjectStore {
    private final S3Client client;
    private final String bucket;
    private final String prefix;

    /** {@code prefix} is empty, or ends with a slash. */
    BucketPlace(final S3Client client, final String bucket, final String prefix) {
        this.client = client;
        this.bucket = bucket;
        this.prefix = prefix;
    }

    @Override
    public void put(final String name, final byte[] content) throws IOException {
        try {
            // Buckets with object lock demand this checksum, and all stores know it.
            final String md5 = Base64.getEncoder().encodeToString(MessageDigest.getInstance("MD5").digest(content));
            client.putObject(request -> request.bucket(bucket).key(prefix + name).contentMD5(md5),
                RequestBody.fromContentProvider(() -> new ByteArrayInputStream(content), content.length, "application/octet-stream"));
        } catch (final SdkException | NoSuchAlgorithmException e) {
            throw explained("written", e);
        }
    }

    @Override
    public byte[] get(final String name) throws IOException {
        try {
            return UnreadableObjectException.requireSmall(name, client.getObject(request -> request.bucket(bucket).key(prefix + name),
                (response, content) -> {
                    final byte[] bytes = content.readNBytes(OBJECT_LENGTH_MAX + 1);
                    if (bytes.length <= OBJECT_LENGTH_MAX && response.contentLength() != null && bytes.length < response.contentLength()) {
                        throw new EOFException("the connection has closed in the middle of an object");
                    }
                    return new ByteArrayInputStream(bytes);
                }));
        } catch (final NoSuchKeyException e) {
            throw UnreadableObjectException.missing(name);
        } catch (final SdkException e) {
            throw explained("read", e);
        }
    }

    @Override
    public List<Entry> list(final String folder, final String after) throws IOException {
        try {
            for (final ListObjectsV2Response page : client.listObjectsV2Paginator(request -> request.bucket(bucket)
                .prefix(prefix + folder + "/").startAfter(after.isEmpty() ? null : prefix + after).maxKeys(PAGE))) {
                final List<Entry> entries = page.contents().stream().map(one -> new Entry(one.key().substring(prefix.length()), one.size()))
                    .filter(entry -> entry.name().compareTo(after) > 0 && !entry.name().endsWith("/"))
                    .sorted(Comparator.comparing(Entry::name)).toList();
                if (!entries.isEmpty()) { // a store may answer with an empty page before the end
                    return entries;
                }
            }
            return List.of();
        } catch (final SdkException e) {
            throw explained("listed", e);
        }
    }

    @Override
    public List<String> folders() throws IOException {
        try {
            return client.listObjectsV2Paginator(request -> request.bucket(bucket).prefix(prefix).delimiter("/")).commonPrefixes().stream()
                .map(folder -> folder.prefix().substring(prefix.length(), folder.prefix().length() - 1)).toList();
        } catch (final SdkException e) {
            throw explained("listed", e);
        }
    }

    @Override
    public void delete(final String name) throws IOException {
        try {
            client.deleteObject(request -> request.bucket(bucket).key(prefix + name));
        } catch (final SdkException e) {
            if (!(e instanceof NoSuchKeyException)) {
                throw explained("cleared of old objects", e);
            }
        }
    }

    private IOException explained(final String action, final Exception failure) {
        return new IOException(this + " cannot be " + action + ": "
            + (failure instanceof S3Exception refusal ? refusal(refusal) : unanswered(failure)), failure);
    }

    /** The store's own text is left out, because it may repeat the request with its token. */
    private static String refusal(final S3Exception refusal) {
        final String code = refusal.awsErrorDetails() == null ? "" : Objects.requireNonNullElse(refusal.awsErrorDetails().errorCode(), "");
        return ("the store answers " + refusal.statusCode() + " " + code).strip() + switch (code) {
            case "NoSuchBucket" -> ". Create the bucket, or correct its name";
            case "InvalidAccessKeyId", "SignatureDoesNotMatch" -> ". Check access_key and secret_key in the S3 file";
            case "ExpiredToken", "InvalidToken" -> ". Renew session_token in the S3 file";
            case "AccessDenied" -> ". The keys in the S3 file must allow to put, get, list and delete objects";
            case "AuthorizationHeaderMalformed", "PermanentRedirect" -> ". Check region and endpoint in the S3 file";
            case "RequestTimeTooSkewed" -> ". Set the clock of this machine";
            default -> "";
        };
    }

    private static String unanswered(final Throwable failure) {
        if (failure instanceof SSLException) {
            return "TLS has failed (" + failure.getMessage() + "). If the store has a private CA, set ca_file in the S3 file";
        }
        return failure.getCause() != null ? unanswered(failure.getCause()) : "the store has not answered ("
            + failure.getClass().getSimpleName() + ": " + failure.getMessage() + "). Check the store, and endpoint in the S3 file";
    }

    @Override
    public void close() {
        client.close();
    }

    @Override
    public String toString() {
        return ("s3://" + bucket + "/" + prefix).replaceFirst("/$", "");
    }
}
