// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.trust;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.protobuf.ByteString;
import io.carillon.replicator.members.MemberInfo;
import io.carillon.setup.roster.RosterMessages.Welcome;
import io.carillon.setup.roster.RosterRefusal;
import io.carillon.setup.roster.Sponsor;
import io.carillon.sidecar.admin.AdminService;
import io.carillon.sidecar.admin.NodeStatus;
import io.carillon.sidecar.admin.RequestRefusedException;
import io.carillon.wsrep.options.ProviderOptions;
import io.carillon.wsrep.text.Remedy;
import io.carillon.wsrep.tls.PemFile;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The options that a new node takes over from the node that admits it, with the files that they name. */
public record SharedSettings(AdminService service, Supplier<CompletableFuture<String>> overviews) implements Sponsor.Host {
    public static final List<String> OPTIONS = List.of("gcache.size", "carillon.local_tables", "carillon.strict_mode",
        "carillon.min_voters", "carillon.log.durability", "carillon.scrub", "carillon.scrub.load", "carillon.scrub.period",
        "carillon.backup", "carillon.backup.at", "carillon.backup.every", "carillon.backup.keep");
    /** By its option, the name that each file gets on a new node. */
    public static final Map<String, String> FILES = Map.of("carillon.http.token_file", "http.token",
        "carillon.backup.key_file", "backup.key", "carillon.backup.s3_file", "backup-s3.conf", "carillon.log.key_file", "log.key");
    private static final long PATIENCE_S = 10;

    @Override
    public Welcome welcome(final String server) throws IOException {
        final NodeStatus status;
        final JsonNode overview;
        final Map<String, String> options;
        try {
            status = service.status();
            overview = new ObjectMapper().readTree(overviews.get().copy().orTimeout(PATIENCE_S, TimeUnit.SECONDS).join()).path("overview");
            options = service.submit(report -> copy(report.member().settings().options())).orTimeout(PATIENCE_S, TimeUnit.SECONDS).join();
        } catch (final RequestRefusedException | CompletionException e) {
            throw new IOException("the node does not answer: " + e.getMessage(), e);
        }
        if (!status.primary() || status.serverPid() == 0) {
            throw new IOException(status.node() + " has no majority, or no running server. 'carillon status' there says more");
        }
        requireDonor(server, status);
        final Welcome.Builder welcome = Welcome.newBuilder().setGroup(status.group()).setSentence(overview.path("sentence").asText())
            .setFailuresSurvived(overview.path("failuresSurvived").asInt());
        for (final Map.Entry<String, String> option : options.entrySet()) {
            if (FILES.containsKey(option.getKey())) {
                welcome.putFiles(option.getKey(), read(status.node(), option.getKey(), Path.of(option.getValue())));
            }
            welcome.putOptions(option.getKey(), option.getValue());
        }
        return welcome.build();
    }

    private static Map<String, String> copy(final ProviderOptions options) {
        return Stream.concat(OPTIONS.stream().filter(options::isSet),
            FILES.keySet().stream().filter(name -> !options.text(name).isEmpty() && !options.text(name).equals("none")))
            .collect(Collectors.toMap(name -> name, options::text));
    }

    private static ByteString read(final String node, final String option, final Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            return ByteString.copyFrom(in.readNBytes(PemFile.LENGTH_MAX));
        } catch (final IOException e) {
            throw new IOException(node + " cannot read its " + option + ", " + file + ": " + Remedy.of(e), e);
        }
    }

    /** A snapshot is a copy of files, which only a server of the same series opens. */
    private static void requireDonor(final String server, final NodeStatus status) throws RosterRefusal {
        final List<String> present = status.members().stream().map(NodeStatus.MemberStatus::server).filter(one -> !one.isEmpty())
            .map(SharedSettings::series).distinct().toList();
        if (!server.isEmpty() && !present.contains(series(server))) {
            throw new RosterRefusal("the new machine has " + MemberInfo.printable(series(server)) + ", and the cluster has "
                + String.join(" and ", present) + ". Install that series on the new machine. The token is still valid");
        }
    }

    private static String series(final String server) {
        return server.replaceFirst("^(\\w+ \\d+\\.\\d+).*", "$1");
    }
}
