// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.place;

import io.carillon.wsrep.text.ConfigurationFile;
import io.carillon.wsrep.tls.PemFile;
import io.carillon.wsrep.tls.TlsException;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.auth.credentials.DefaultCredentialsProvider;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.awscore.defaultsmode.DefaultsMode;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;

/** Makes a client from the file that {@code carillon.backup.s3_file} names. No message shows a value of that file. */
final class S3File {
    private static final List<String> NAMES = List.of("endpoint", "region", "access_key", "secret_key", "session_token", "path_style",
        "ca_file", "credentials");
    /** The names in the files of the AWS command line and of rclone. */
    private static final Map<String, String> OTHER_NAMES = Map.of("aws_access_key_id", "access_key", "access_key_id", "access_key",
        "aws_secret_access_key", "secret_key", "secret_access_key", "secret_key", "aws_session_token", "session_token",
        "endpoint_url", "endpoint", "aws_endpoint_url", "endpoint", "aws_region", "region", "aws_default_region", "region",
        "ca_bundle", "ca_file");
    private static final List<String> SYSTEM_CA_FILES = List.of("/etc/ssl/certs/ca-certificates.crt", "/etc/pki/tls/certs/ca-bundle.crt");
    private static final Duration SILENCE = Duration.ofSeconds(10);

    private final Path path;
    private final ConfigurationFile file;

    private S3File(final Path path) {
        this.path = path;
        file = ConfigurationFile.readSecrets(path, new ConfigurationFile.Names(OTHER_NAMES, Set.of()));
    }

    static S3Client client(final String path) throws IOException {
        if (path.isEmpty()) {
            throw new IOException("a backup in S3 needs a file with access_key and secret_key. "
                + "Name it with carillon.backup.s3_file, or with --s3-file");
        }
        try {
            return new S3File(Path.of(path)).build();
        } catch (final IllegalArgumentException | TlsException | GeneralSecurityException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    private S3Client build() throws IOException, TlsException, GeneralSecurityException {
        for (final ConfigurationFile.Setting setting : file.settings()) {
            if (!NAMES.contains(setting.name())) {
                throw new IOException(file + ", line " + setting.line() + ": this setting is unknown. The settings are "
                    + String.join(", ", NAMES));
            }
        }
        final URI endpoint = endpoint();
        final UrlConnectionHttpClient.Builder http = UrlConnectionHttpClient.builder().connectionTimeout(SILENCE).socketTimeout(SILENCE);
        final String authorities = file.text("ca_file",
            SYSTEM_CA_FILES.stream().filter(name -> Files.isReadable(Path.of(name))).findFirst().orElse(""));
        if (!authorities.isEmpty() && (endpoint == null || endpoint.getScheme().equalsIgnoreCase("https"))) {
            final TrustManager[] trusted = trusting(path.resolveSibling(authorities).toString());
            http.tlsTrustManagersProvider(() -> trusted);
        }
        // Without a region, credentials and a mode of defaults, the library would ask the machine's metadata service for each.
        final S3ClientBuilder builder = S3Client.builder().httpClientBuilder(http).region(Region.of(file.text("region", "us-east-1")))
            .credentialsProvider(credentials()).defaultsMode(DefaultsMode.STANDARD).forcePathStyle(usesPathStyle(endpoint != null))
            .overrideConfiguration(settings -> settings.defaultProfileFile(ProfileFile.aggregator().build()))
            .serviceConfiguration(settings -> settings.chunkedEncodingEnabled(false))
            .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
            .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED);
        return (endpoint == null ? builder : builder.endpointOverride(endpoint)).build();
    }

    private @Nullable URI endpoint() throws IOException {
        final String text = file.text("endpoint", "");
        if (text.isEmpty()) {
            return null;
        }
        final String url = text.contains("://") ? text : "https://" + text;
        if (!url.matches("(?i)https?://([a-z0-9.-]+|\\[[0-9a-f:.]+])(:\\d{1,5})?(/[\\w./-]*)?")) {
            throw new IOException(file + ": endpoint must look like https://HOST or http://HOST:PORT");
        }
        return URI.create(url.replaceFirst("/+$", ""));
    }

    private boolean usesPathStyle(final boolean standard) throws IOException {
        return switch (ConfigurationFile.lower(file.text("path_style", String.valueOf(standard)))) {
            case "yes", "true", "on", "1" -> true;
            case "no", "false", "off", "0" -> false;
            default -> throw new IOException(file + ": path_style must be yes or no");
        };
    }

    private AwsCredentialsProvider credentials() throws IOException {
        final String source = file.text("credentials", "");
        final String access = file.text("access_key", "");
        final String secret = file.text("secret_key", "");
        final String token = file.text("session_token", "");
        if (source.equalsIgnoreCase("machine") && access.isEmpty() && secret.isEmpty()) {
            return DefaultCredentialsProvider.builder().build();
        }
        if (!source.isEmpty() || access.isEmpty() || secret.isEmpty()) {
            throw new IOException(file + " must have either access_key and secret_key, or the line 'credentials = machine'");
        }
        return StaticCredentialsProvider.create(token.isEmpty() ? AwsBasicCredentials.create(access, secret)
            : AwsSessionCredentials.create(access, secret, token));
    }

    private static TrustManager[] trusting(final String path) throws IOException, TlsException, GeneralSecurityException {
        final KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
        store.load(null, null);
        for (final X509Certificate certificate : PemFile.read("ca_file", path).certificates()) {
            store.setCertificateEntry("authority" + store.size(), certificate);
        }
        final TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        factory.init(store);
        return factory.getTrustManagers();
    }
}
