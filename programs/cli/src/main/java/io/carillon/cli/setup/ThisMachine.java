// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.cli.setup;

import io.carillon.cli.roster.Transcript;
import io.carillon.group.transport.PeerAddress;
import io.carillon.service.process.ServerOptions;
import io.carillon.setup.roster.RosterMessages.Place;
import io.carillon.setup.roster.RosterMessages.Role;
import io.carillon.setup.roster.RosterMessages.RosterEntry;
import io.carillon.setup.roster.Rosters;
import io.carillon.setup.trust.TrustDirectory;
import io.carillon.sidecar.process.ArbitratorConfig;
import io.carillon.sidecar.trust.SharedSettings;
import io.carillon.wsrep.file.WholeFile;
import io.carillon.wsrep.text.ConfigurationFile;
import io.carillon.wsrep.text.SavedText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.UserPrincipal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/** The machine that a command sets up: its name, its address, its keys and its files. */
record ThisMachine(SetupOptions options, Transcript transcript, TrustDirectory trust) {
    /** The packaged services run as this user. */
    static final String USER = "mysql";
    static final Path CONFIGURATION = Path.of("/etc/carillon");
    private static final String NAME_RULE = "a name begins with a letter or a digit, and has at most 128 letters, digits, blanks, dots,"
        + " hyphens and underscores";

    static UserPrincipal user() throws IOException {
        return CONFIGURATION.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByName(USER);
    }

    /** Where a node has the file that this option names. */
    static Path secretFile(final String option) {
        return CONFIGURATION.resolve(Objects.requireNonNull(SharedSettings.FILES.get(option)));
    }

    static String checkedName(final String what, final String name) throws IOException {
        if (!Rosters.isName(name) || !name.equals(name.strip())) {
            throw new IOException(what + " is '" + name + "', but " + NAME_RULE);
        }
        return name;
    }

    /**
     * Who this machine is, or is to become. What it has been admitted with stays.
     *
     * @param configured the server's options; none for another role.
     * @param cluster a member's place, which tells the right one of several addresses.
     */
    RosterEntry.Builder identify(final Optional<String> typedName, final ServerOptions configured, final int port,
        final Optional<Place> cluster) throws IOException {
        final Optional<RosterEntry> listed = Optional.ofNullable(trust.roster().getMembersMap().get(trust.read().getId()));
        final String name = agreed("--name", typedName, listed.map(RosterEntry::getName))
            .orElse(configured.text("wsrep_node_name", Files.readString(Path.of("/proc/sys/kernel/hostname")).strip()));
        final String host = agreed("--address", options.address(), listed.map(entry -> entry.getPlace().getHost()))
            .orElse(PeerAddress.parse(configured.text("wsrep_node_address", ""), port).host());
        return RosterEntry.newBuilder().setName(checkedName("the member's name, which --name sets,", name))
            .setPlace(OwnAddress.checked(host.isEmpty() ? OwnAddress.guess(cluster) : host, port));
    }

    private static Optional<String> agreed(final String option, final Optional<String> typed, final Optional<String> listed)
        throws IOException {
        if (typed.isPresent() && listed.isPresent() && !typed.equals(listed)) {
            throw new IOException("this machine was set up with " + option + " " + listed.get() + ". Leave the option out. To change"
                + " it, see \"Change an address or a name\" in security.md");
        }
        return listed.or(() -> typed);
    }

    void found(final String cluster, final RosterEntry.Builder self, final Duration lifetime, final List<String> awaited)
        throws IOException {
        if (!trust.read().hasRoster()) {
            transcript.step("Make the keys of " + self.getName() + " in " + trust.path(), () -> {
                trust.create(user());
                trust.member().found(cluster, self.setRole(Role.NODE).build(), lifetime, awaited);
            });
        }
    }

    /** Whether the services have yet to be stopped for the keys that this machine has, or would get. */
    boolean needsRestart() throws IOException {
        return !trust.read().getRoster().containsMembers(trust.read().getId()) || trust.read().getNeedsRestart();
    }

    void restarted() throws IOException {
        if (!transcript.isDryRun()) {
            trust.update(own -> own.toBuilder().setNeedsRestart(false).build());
        }
    }

    /** The file is removed again unless the server would obey all of it. A dry run shows its text. */
    void writeOptionFile(final Path path, final String text) throws IOException {
        transcript.step("Write " + path, () -> {
            WholeFile.readableByAll(path).write(text);
            try {
                InstalledServer.requireInForce(path);
            } catch (final IOException e) {
                Files.delete(path);
                throw e;
            }
        });
        transcript.result("optionFile", Map.of("path", path.toString(), "text", text), transcript.isDryRun() ? text.indent(4) : "");
    }

    /** A key that is there may be the only one for some backup, so it is never replaced. */
    void writeSecret(final Path path, final byte[] content) throws IOException {
        final WholeFile file = WholeFile.secret(path, user());
        if (!Files.exists(path)) {
            transcript.step("Write " + path, () -> file.write(content));
        } else if (!transcript.isDryRun() && !file.has(content)) {
            throw new IOException(path + " differs from the cluster's file of that name. Move it away, and repeat the command");
        } else if (!Files.getOwner(path).equals(user())) {
            transcript.step("Give " + path + " to user " + USER, () -> Files.setOwner(path, user()));
        }
    }

    /** Changes these settings in one of Carillon's own files. Their former lines become comments, and all other lines stay. */
    void configure(final Path path, final Map<String, String> settings) throws IOException {
        final Map<String, String> missing = new TreeMap<>(settings);
        final List<String> lines = new ArrayList<>();
        if (Files.exists(path)) {
            lines.addAll(SavedText.read(path).lines().toList());
            for (final ConfigurationFile.Setting present : ArbitratorConfig.readFile(path).settings()) {
                if (!missing.remove(present.name(), present.value()) && missing.containsKey(present.name())) {
                    commentOut(lines, present.line() - 1);
                }
            }
        }
        if (!missing.isEmpty()) {
            for (int nth = 0; nth < lines.size(); nth++) {
                if (!SavedText.isText(lines.get(nth))) { // The new file would lack such bytes of a comment.
                    throw new IOException(path + ", line " + (nth + 1) + ": " + SavedText.NO_TEXT + ", and repeat the command");
                }
            }
            lines.add("");
            missing.forEach((name, value) -> lines.add(name + " = " + (value.contains("'") ? '"' + value + '"' : "'" + value + "'")));
            transcript.step("Set " + String.join(", ", missing.keySet()) + " in " + path,
                () -> WholeFile.readableByAll(path).write(String.join("\n", lines) + "\n"));
        }
    }

    private static void commentOut(final List<String> lines, final int first) {
        for (int nth = first; nth < lines.size() && (nth == first || lines.get(nth - 1).endsWith("\\")); nth++) {
            lines.set(nth, "#" + lines.get(nth));
        }
    }
}
