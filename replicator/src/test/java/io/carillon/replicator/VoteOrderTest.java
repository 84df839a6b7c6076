// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.carillon.replicator.members.Votes;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Votes on several seqnos at once. A server's results are a word with a letter for each write set, in which a dot means success. */
class VoteOrderTest {
    private static final String DUPLICATE = " Duplicate entry '1' for key 'PRIMARY', Error_code: 1062;";
    private static final String WARNING = " Data truncated for column 'a' at row 1, Error_code: 1265;";

    /** Servers a, b and so on, which have received some write sets and have reported no result yet. */
    private static final class Servers {
        private final ToyCluster cluster = ToyCluster.voting();
        private final List<ToyServer> all = new ArrayList<>(List.of(cluster.seed()));
        private final long first;

        Servers(final int count, final int writeSets, final int policy) {
            while (all.size() < count) {
                all.add(cluster.joined(Character.toString('a' + all.size())));
            }
            final ReplicatorConfig usual = ToyCluster.CONFIG;
            for (final ToyServer server : all) {
                server.starting = true;
                server.replicator.configure(new ReplicatorConfig(usual.certifier(), usual.segment(), usual.writeSetMax(),
                    usual.waitPrimaryNs(), usual.fateNs(), policy, usual.flow()));
            }
            first = all.getFirst().position.seqno() + 1;
            for (int row = 0; row < writeSets; row++) {
                all.getFirst().write("row" + row, "1");
            }
            cluster.settle();
        }

        void fail(final int server, final int writeSet, final String error) {
            all.get(server).replicator.vote(first + writeSet, error.hashCode() | Long.MIN_VALUE, error);
        }

        void report(final int server, final String results) {
            for (int writeSet = 0; writeSet < results.length(); writeSet++) {
                if (results.charAt(writeSet) != '.') {
                    fail(server, writeSet, "error " + results.charAt(writeSet));
                }
            }
            all.get(server).replicator.progress(all.get(server).position.seqno(), 0);
        }

        /** Reports the results of all servers, and names those that stay. */
        String survivorsOf(final String... results) {
            for (int server = 0; server < results.length; server++) {
                report(server, results[server]);
            }
            cluster.settle();
            return all.stream().filter(server -> server.events.stream().noneMatch(event -> event.startsWith("inconsistent")))
                .map(server -> server.name).collect(Collectors.joining());
        }
    }

    @ParameterizedTest
    @CsvSource({
        "0, .. xz yz, a", "0, ... x.z .yz, a", "0, .x xy xz, b", "0, xz yy zx, a", "0, .x x., a", "0, xyz xyz xyz, abc",
        "0, .. .. .z xz yz, ab", "1, .x x. x., a", "2, .. .x x. x. x., a"})
    void theLosersOfOneRoundDoNotCountInTheNext(final int policy, final String results, final String survivors) {
        final String[] each = results.split(" ", -1);
        assertEquals(survivors, new Servers(each.length, each[0].length(), policy).survivorsOf(each));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    @Tag("full")
    void anyResultsOfThreeServersLeaveServersThatAgree(final int policy) {
        final List<String> words = List.of("..", ".x", ".y", "x.", "xx", "xy", "y.", "yx", "yy");
        for (int number = 0; number < 9 * 9 * 9; number++) {
            final String[] results = {words.get(number % 9), words.get(number / 9 % 9), words.get(number / 81)};
            final String survivors = new Servers(3, 2, policy).survivorsOf(results);
            assertFalse(survivors.isEmpty(), String.join(" ", results));
            for (int server = 0; server < results.length; server++) {
                assertEquals(results[server].equals(results[survivors.charAt(0) - 'a']), survivors.indexOf('a' + server) >= 0,
                    String.join(" ", results) + " leaves " + survivors);
            }
        }
    }

    @Test
    void roundsContinueAfterAView() {
        final Servers servers = new Servers(3, 2, 0);
        servers.report(1, "xz");
        servers.report(2, "yz");
        servers.cluster.settle();
        servers.all.getFirst().group.renew();
        servers.cluster.settle();
        assertEquals("a", servers.survivorsOf(".."));
    }

    @Test
    void aNewSidecarReportsNoSuccessBeforeItsServerHasRepeatedItsErrors() {
        final Servers servers = new Servers(3, 1, 1);
        servers.report(0, "x");
        servers.cluster.killSidecar(servers.all.get(1));
        servers.cluster.replaceSidecar(servers.all.get(1));
        servers.cluster.settle();
        assertEquals("abc", servers.survivorsOf("x", "x", "x"));
    }

    @Test
    void serversThatLeaveAnywayOutvoteNobody() {
        final Servers servers = new Servers(3, 2, 0);
        for (final ToyServer server : servers.all.subList(1, 3)) {
            server.replicator.vote(servers.first, Votes.ABSTAINS, "applying has failed");
        }
        assertEquals('a', servers.survivorsOf("..", ".z", ".z").charAt(0));
    }

    @Test
    void warningsBeforeAnErrorDoNotCount() {
        final Servers servers = new Servers(4, 1, 0);
        servers.fail(0, 0, DUPLICATE);
        servers.fail(1, 0, WARNING + DUPLICATE + "\0");
        servers.fail(2, 0, DUPLICATE + WARNING + DUPLICATE);
        servers.fail(3, 0, WARNING + DUPLICATE.replace("'1'", "'2'"));
        assertEquals("abc", servers.survivorsOf());
    }
}
