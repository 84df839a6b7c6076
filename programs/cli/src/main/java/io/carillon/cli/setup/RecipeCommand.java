// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.cli.setup;

import io.carillon.setup.recipe.LocalRoster;
import io.carillon.setup.recipe.Product;
import io.carillon.setup.recipe.Recipe;
import io.carillon.setup.recipe.SharedSecrets;
import io.carillon.setup.roster.Rosters;
import io.carillon.setup.trust.TrustDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Gives {@code ./quickstart} and {@code carillon run} the settings and keys that {@code carillon init} would make. */
@Command(name = RecipeCommand.NAME, hidden = true, description = "Makes settings and keys for Carillon's own scripts.",
    subcommands = RecipeCommand.Settings.class)
public final class RecipeCommand {
    public static final String NAME = "recipe";

    @Command(description = "Makes the passwords, the key for backups and the shared certificate that the directory lacks.")
    void secrets(@Parameters(paramLabel = "DIR") final Path directory) throws IOException {
        SharedSecrets.make(directory);
    }

    @Command(description = "Prints a new key for backups, or a token for HTTP.")
    void key() {
        System.out.print(SharedSecrets.newKey());
    }

    @Command(description = "Prints a new password that the servers' plugins for strong passwords accept.")
    void password() {
        System.out.print(SharedSecrets.newStrongPassword());
    }

    @Command(description = "Makes DIR/trust for each node of this machine, with the name and owner of DIR.")
    void roster(@Parameters(paramLabel = "CLUSTER") final String cluster,
        @Parameters(paramLabel = "PORT=DIR", arity = "1..*") final Map<Integer, Path> nodes) throws IOException {
        LocalRoster.make(cluster, nodes.entrySet().stream().map(node -> new LocalRoster.Seat(node.getValue().getFileName().toString(),
            Rosters.place("127.0.0.1", node.getKey()), new TrustDirectory(node.getValue().resolve("trust")))).toList(),
            Files.getOwner(nodes.values().iterator().next()));
    }

    /** Each option adds one group of settings. */
    @Command(name = "settings", description = "Prints an option file.")
    static final class Settings implements Runnable {
        @Parameters(paramLabel = "SERVER")
        private Product product;

        @Option(names = "--replication")
        private boolean hasReplication;

        @Option(names = "--provider", defaultValue = Recipe.PACKAGED_PROVIDER)
        private String provider;

        @Option(names = "--system-user", defaultValue = ThisMachine.USER)
        private String user;

        @Option(names = "--node", paramLabel = "cluster|members|name|address=VALUE")
        private final Map<String, String> node = new HashMap<>();

        @Option(names = "--trust")
        private @Nullable Path trust;

        @Option(names = "--shared-certificate")
        private @Nullable Path shared;

        @Option(names = "--has-own-certificate")
        private boolean hasOwnCertificate;

        @Option(names = "--options", defaultValue = "")
        private String options;

        @Override
        public void run() {
            final Recipe recipe = new Recipe(product);
            if (hasReplication) {
                recipe.replication(provider, user);
            }
            if (!node.isEmpty()) {
                recipe.node(ofNode("cluster"), ofNode("members"), ofNode("name"), ofNode("address"));
            }
            Optional.ofNullable(trust).ifPresent(directory -> recipe.trust(directory, hasOwnCertificate));
            Optional.ofNullable(shared).ifPresent(directory -> recipe.sharedCertificate(directory, hasOwnCertificate));
            System.out.print(recipe.options(options).file().text());
        }

        private String ofNode(final String name) {
            return Objects.requireNonNull(node.get(name), "--node lacks " + name);
        }
    }
}
