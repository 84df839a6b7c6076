// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.cli.setup;

import static io.carillon.cli.setup.ThisMachine.secretFile;

import com.fasterxml.jackson.databind.JsonNode;
import io.carillon.cli.roster.Lifetime;
import io.carillon.cli.roster.RunningMember;
import io.carillon.doctor.setup.ServerSession;
import io.carillon.setup.recipe.Recipe;
import io.carillon.setup.recipe.SharedSecrets;
import io.carillon.setup.roster.RosterMember;
import io.carillon.setup.roster.RosterMessages.MemberRecord;
import io.carillon.setup.roster.RosterMessages.Role;
import io.carillon.setup.roster.RosterMessages.RosterEntry;
import io.carillon.sql.LoginOptions;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code carillon init}. */
@Command(name = "init", mixinStandardHelpOptions = true, sortOptions = false, abbreviateSynopsis = true, description = {
    "Makes this machine's MariaDB or MySQL the first node of a new cluster, with the data that it has. The command runs the doctor, makes "
        + "keys, writes one option file, restarts the server, starts the endpoint, and prints the commands for two more nodes.",
    "Run it as root. If it is interrupted, run it again."},
    footer = {"", "Examples:",
        "  $ carillon init shop",
        "  $ carillon init shop --address 10.0.0.1 --dry-run",
        "  $ carillon init shop --backup /var/backups/carillon"})
public final class InitCommand implements Callable<Integer> {
    private static final Duration LIFETIME_MIN = Duration.ofMinutes(2);
    private static final String KEY_FILE = "carillon.backup.key_file";
    private static final String HTTP_TOKEN_FILE = "carillon.http.token_file";

    @Parameters(paramLabel = "CLUSTER", description = "The cluster's name.")
    private String cluster;

    @Option(names = "--backup", paramLabel = "PLACE", defaultValue = "",
        description = "Archive all commits, encrypted, to s3://BUCKET/FOLDER, or to a directory that all nodes share.")
    private String backup;

    @Option(names = "--backup-s3-file", paramLabel = "FILE", description = "The address and keys of the S3 store. All nodes get a copy.")
    private @Nullable Path s3File;

    @Option(names = "--certificate-lifetime", paramLabel = "DURATION", defaultValue = "365d", converter = Lifetime.class,
        description = "How long certificates last. Members renew them at half of that time; default: ${DEFAULT-VALUE}.")
    private Duration lifetime;

    @Mixin
    private final NewMemberOptions member = new NewMemberOptions();

    @Mixin
    private final SetupOptions setup = new SetupOptions();

    @Mixin
    private final LoginOptions login = new LoginOptions();

    @Override
    public Integer call() throws IOException {
        return setup.run(this::initialise);
    }

    private void initialise(final ThisMachine machine) throws IOException {
        ThisMachine.checkedName("the cluster's name", cluster);
        if (lifetime.compareTo(LIFETIME_MIN) < 0) {
            throw new IOException("--certificate-lifetime must be at least 2min, since the members' clocks may differ");
        }
        final NodeSetup node = new NodeSetup(machine);
        requireNoOtherCluster(machine, node);
        final RosterEntry.Builder self = node.identify(member, Optional.empty());
        if (node.isConfigured()) {
            node.requireUnchanged(options());
        } else {
            configure(machine, node, self);
        }
        node.startServer((running, status) -> begin(machine, running, status));
        if (!machine.transcript().isDryRun()) {
            SystemAccount.provide(InstalledServer.configuration().stateDirectory(), login, machine.transcript());
        }
        if (!backup.isEmpty()) {
            machine.transcript().note("Keep a copy of " + secretFile(KEY_FILE) + " away from the cluster: no restore works without it.");
        }
        node.finish();
        if (!machine.transcript().isDryRun()) {
            invite(machine);
        }
    }

    private void requireNoOtherCluster(final ThisMachine machine, final NodeSetup node) throws IOException {
        final MemberRecord own = machine.trust().read();
        if (own.hasRoster() && (!own.getIsFounder() || !own.getRoster().getClusterName().equals(cluster))) {
            throw new IOException("this machine belongs to cluster " + own.getRoster().getClusterName() + " already. To begin another"
                + " cluster here, see \"Start over\" in security.md");
        }
        if (node.isConfigured() && !own.hasRoster()) {
            throw new IOException("this server is a node whose keys are missing. Remove it on another node, and run 'carillon join' here."
                + " If its cluster is gone, see \"Start over\" in security.md");
        }
        if (own.hasRoster()) {
            RosterMember.entryOf(own);
        }
    }

    private String options() throws IOException {
        return Stream.of(backup.isEmpty() ? "" : "carillon.backup=" + backup.replace(";", "\\;"), member.options())
            .filter(part -> !part.isEmpty()).collect(Collectors.joining("; "));
    }

    private void configure(final ThisMachine machine, final NodeSetup node, final RosterEntry.Builder self) throws IOException {
        NewMemberOptions.parsed(options());
        if (NetworkInterface.getByInetAddress(InetAddress.getByName(self.getPlace().getHost())) == null && !setup.skipsDoctor()) {
            throw new IOException(self.getPlace().getHost() + " is no address of this machine. Name one that 'hostname -I' prints with"
                + " --address. If NAT leads it here, add --skip-doctor");
        }
        final Map<String, byte[]> secrets = secrets();
        final Recipe recipe = node.recipe(cluster, self.build(), List.of(), shared -> {
            secrets.keySet().forEach(option -> shared.option(option, secretFile(option)));
            return shared.option("gcache.size", "1G");
        }, options());
        new HeldPorts(node.newPorts(self.getPlace())).close();
        final Preflight preflight = new Preflight(machine, node.server());
        try (ServerSession session = InstalledServer.logIn(login)) {
            preflight.examine(recipe, List.of(session));
        } catch (final SQLException e) {
            machine.transcript().note("The server's tables are not examined, so run 'carillon doctor' afterwards: " + e.getMessage());
            preflight.examine(recipe, List.of());
        }
        if (secrets.containsKey(KEY_FILE) && Files.exists(secretFile(KEY_FILE)) && !machine.trust().read().hasRoster()) {
            machine.transcript().note("The backup gets the key that is in " + secretFile(KEY_FILE) + " already.");
        }
        machine.found(cluster, self, lifetime, List.of());
        for (final Map.Entry<String, byte[]> secret : secrets.entrySet()) {
            machine.writeSecret(secretFile(secret.getKey()), secret.getValue());
        }
        node.configure(recipe, () -> { });
        node.explainFirewall(self.getPlace());
    }

    /** By the options that name their files. */
    private Map<String, byte[]> secrets() throws IOException {
        final Map<String, byte[]> secrets = new TreeMap<>();
        for (final String option : backup.isEmpty() ? List.of(HTTP_TOKEN_FILE) : List.of(HTTP_TOKEN_FILE, KEY_FILE)) {
            secrets.put(option, Files.exists(secretFile(option)) ? Files.readAllBytes(secretFile(option))
                : SharedSecrets.newKey().getBytes(StandardCharsets.US_ASCII));
        }
        if (s3File != null) {
            if (!backup.regionMatches(true, 0, "s3:", 0, 3) || !Files.isRegularFile(s3File)) {
                throw new IOException("--backup-s3-file needs a file that exists, and --backup s3://BUCKET/FOLDER");
            }
            secrets.put("carillon.backup.s3_file", Files.readAllBytes(s3File));
        }
        return secrets;
    }

    /** No setting begins the cluster, and this does so only once: an emptied founder must wait for the other nodes. */
    private static void begin(final ThisMachine machine, final RunningMember running, final JsonNode status) throws IOException {
        final MemberRecord own = machine.trust().read();
        if (status.path("primary").asBoolean()) {
            machine.trust().update(before -> before.toBuilder().setHasBegun(true).build());
        } else if (!own.getHasBegun() && own.getRoster().getMembersCount() == 1 && own.getRoster().getAwaitedCount() == 0) {
            running.ask("bootstrap force");
        }
    }

    private static void invite(final ThisMachine machine) throws IOException {
        final List<String> tokens = new ArrayList<>();
        for (final String other : List.of("the second node", "the third node")) {
            new FirstTokens(machine.trust()).unused(other, Role.NODE).ifPresent(tokens::add);
        }
        machine.transcript().result("tokens", tokens, tokens.isEmpty() ? "'carillon token' prints the command for a further machine."
            : tokens.stream().map(token -> "\n    carillon join " + token)
                .collect(Collectors.joining("", "\nEach of these commands adds one more node, within the next three hours:", "")));
    }
}
