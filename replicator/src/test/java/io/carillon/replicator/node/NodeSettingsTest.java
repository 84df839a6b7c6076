// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.carillon.certification.log.Durability;
import io.carillon.group.ring.TokenRotation;
import io.carillon.group.transport.LinkConfig;
import io.carillon.group.transport.LinkMode;
import io.carillon.group.transport.PeerAddress;
import io.carillon.group.transport.UdpConfig;
import io.carillon.wsrep.options.OptionException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class NodeSettingsTest {
    private static NodeSettings settings(final String address, final String own, final String options) throws OptionException {
        return NodeSettings.ofServer("n1", address, "/data", own, options);
    }

    @Test
    void theNodesAddressDecidesWhereItListens() throws OptionException {
        final NodeSettings settings = settings("10.0.0.7:5000", "", "");
        assertEquals(new PeerAddress("0.0.0.0", 5000), settings.transport().listen());
        assertEquals(new PeerAddress("10.0.0.7", 5000), settings.transport().advertised());
        assertEquals("5000", settings.options().text("base_port"));
    }

    @Test
    void whoHasNoServerIsReachedWhereItListens() throws OptionException {
        final NodeSettings settings = NodeSettings.of("n1", "gmcast.listen_addr=tcp://10.0.0.7:5000");
        assertEquals(new PeerAddress("", 5000), settings.transport().advertised());
        assertEquals("10.0.0.9", NodeSettings.of("n1", "base_host=10.0.0.9").transport().advertised().host());
    }

    @Test
    void aNodeThatExpectsOthersWaitsWithoutLimitUnlessOneIsGiven() throws OptionException {
        final NodeSettings settings = settings("10.0.0.7", "", "carillon.expect=3");
        settings.connect();
        assertTrue(settings.waitsWithoutLimit());
        assertFalse(settings("10.0.0.7", "", "carillon.expect=3;pc.wait_prim_timeout=PT30S").waitsWithoutLimit());
        assertTrue(settings("10.0.0.7", "", "carillon.trust=/var/lib/carillon-trust").waitsWithoutLimit());
        assertFalse(settings("10.0.0.7", "", "").waitsWithoutLimit());
    }

    @Test
    void aLargerCacheIsALongerLog() throws OptionException {
        assertEquals(1L << 30, settings("10.0.0.7", "", "").log().retainLength());
        assertEquals(1L << 30, settings("10.0.0.7", "", "gcache.size=64M").log().retainLength());
        assertEquals(3L << 30, settings("10.0.0.7", "", "gcache.size=3G").log().retainLength());
    }

    @Test
    void anAddressWithoutPortMeansGalerasPort() throws OptionException {
        assertEquals(new PeerAddress("0.0.0.0", 4567), settings("10.0.0.7", "", "").transport().listen());
    }

    @Test
    void optionsWinOverTheAddressAndTheServerOverTheSidecar() throws OptionException {
        final NodeSettings settings = settings("10.0.0.7:5000", "evs.suspect_timeout=PT9S;gcs.fc_limit=3",
            "gmcast.listen_addr=tcp://127.0.0.1:6000;gcs.fc_limit=5;carillon.log.durability=disk;pc.weight=3");
        assertEquals(new PeerAddress("127.0.0.1", 6000), settings.transport().listen());
        assertEquals(6000, settings.transport().advertised().port());
        assertEquals(9_000_000_000L, settings.ring().suspectNs());
        assertEquals(5, settings.replicator().flow().limit());
        assertEquals(Durability.DISK, settings.durability());
        assertEquals(3, settings.ring().weight());
        assertEquals("n1", settings.ring().name());
    }

    @Test
    void loadBalancersOfOtherHostsAreAnsweredOnlyWhereThatIsSaid() throws OptionException {
        assertEquals("127.0.0.1:9200", NodeSettings.http(settings("10.0.0.7", "", "").options()).toString());
        assertEquals("127.0.0.1:9201", NodeSettings.http(settings("10.0.0.7", "", "carillon.http=9201").options()).toString());
        assertEquals("127.0.0.1:9201", NodeSettings.http(settings("10.0.0.7", "", "carillon.http=:9201").options()).toString());
        assertEquals("0.0.0.0:9200", NodeSettings.http(settings("10.0.0.7", "carillon.http=*", "").options()).toString());
        assertEquals("10.0.0.7:80", NodeSettings.http(settings("10.0.0.7", "", "carillon.http=10.0.0.7:80").options()).toString());
        assertNull(NodeSettings.http(settings("10.0.0.7", "", "carillon.http=none").options()));
        assertNull(NodeSettings.http(settings("10.0.0.7", "", "carillon.http=").options()));
        final NodeSettings wrong = settings("10.0.0.7", "", "carillon.http=10.0.0.7:http");
        assertEquals("carillon.http: address '10.0.0.7:http': the port must be a number from 0 to 65535",
            assertThrows(IllegalArgumentException.class, () -> NodeSettings.http(wrong.options())).getMessage());
    }

    /** The ring would not start with it, and a running one does not get it. */
    @Test
    void whatDoesNotFitTogetherIsRefusedAtRunTimeAndChangesNothing() throws OptionException {
        final NodeSettings settings = settings("", "", "evs.suspect_timeout=PT3S");
        settings.change("evs.suspect_timeout=PT4S");
        assertEquals(4_000_000_000L, settings.ring().suspectNs());
        final OptionException refused = assertThrows(OptionException.class,
            () -> settings.change("evs.suspect_timeout=PT2S;evs.keepalive_period=PT3S"));
        assertTrue(refused.getMessage().contains("longer than its keepalive"), refused.getMessage());
        assertEquals(4_000_000_000L, settings.ring().suspectNs());
        assertEquals(1_000_000_000L, settings.ring().keepaliveNs());
    }

    /** Each of them would be refused beside the old value of the other. */
    @Test
    void timeoutsThatAreSetTogetherAreJudgedTogether() throws OptionException {
        final NodeSettings settings = settings("", "", "");
        settings.connect();
        settings.change("evs.keepalive_period=PT10S; evs.suspect_timeout=30 s; evs.inactive_timeout=PT1M");
        assertEquals(30_000_000_000L, settings.ring().suspectNs());
        settings.change("evs.suspect_timeout=PT3S; evs.keepalive_period=PT1S; evs.inactive_timeout=PT5S");
        assertEquals(3_000_000_000L, settings.ring().suspectNs());
        assertThrows(OptionException.class, () -> settings.change("evs.keepalive_period=PT10S"));
        assertEquals("PT1S", settings.options().text("evs.keepalive_period"));
    }

    @Test
    void holderTimeoutLiesBetweenItsDefaultAndTheSuspectTimeout() throws OptionException {
        final NodeSettings settings = settings("", "", "");
        assertEquals(450_000_000L, settings.ring().quickSuspectNs());
        settings.change("carillon.ring.holder_timeout=PT2S");
        assertEquals(2_000_000_000L, settings.ring().quickSuspectNs());
        settings.change("evs.suspect_timeout=PT1S");
        assertEquals(1_000_000_000L, settings.ring().quickSuspectNs());
        settings.change("carillon.ring.holder_timeout=0");
        assertEquals(450_000_000L, settings.ring().quickSuspectNs());
    }

    @Test
    void aPeerGivesTwoSignsOfLifeBeforeItIsSuspected() throws OptionException {
        final NodeSettings settings = settings("", "", "");
        settings.change("evs.inactive_timeout=PT100M; evs.suspect_timeout=PT1S");
        assertEquals(1_000_000_000L, settings.ring().suspectNs());
        assertEquals(500_000_000L, settings.ring().keepaliveNs());
        assertEquals("PT1S", settings.options().text("evs.keepalive_period"));
    }

    @Test
    void theTokenGoesRoundAsTheOptionsSay() throws OptionException {
        assertEquals(TokenRotation.PARKED, settings("", "", "").ring().rotation());
        assertEquals(TokenRotation.rotating(), settings("", "", "carillon.ring.token=rotate").ring().rotation());
        assertEquals(new TokenRotation(true, 50, 17, 0, 561_000_000L), settings("", "",
            "carillon.ring.token=rotate;carillon.ring.window=50;carillon.ring.personal_window=17;carillon.ring.accelerated_window=0;"
                + "carillon.ring.token_hold=PT0.561S").ring().rotation());
        assertThrows(OptionException.class, () -> settings("", "", "carillon.ring.window=0"));
        assertThrows(OptionException.class, () -> settings("", "", "carillon.ring.token=round"));
        final NodeSettings personal = settings("", "", "carillon.ring.window=10");
        final String tooMuch = assertThrows(IllegalArgumentException.class, personal::ring).getMessage();
        assertTrue(tooMuch.contains("carillon.ring.personal_window=20") && tooMuch.contains("carillon.ring.window=10"), tooMuch);
        final NodeSettings accelerated = settings("", "", "carillon.ring.personal_window=10");
        final String tooFast = assertThrows(IllegalArgumentException.class, accelerated::ring).getMessage();
        assertTrue(tooFast.contains("carillon.ring.accelerated_window=15"), tooFast);
        final NodeSettings hold = settings("", "", "carillon.ring.token_hold=PT0.001S");
        final String tooShort = assertThrows(IllegalArgumentException.class, hold::ring).getMessage();
        assertTrue(tooShort.contains("carillon.ring.token_hold=PT0.001S"), tooShort);
    }

    @Test
    void furtherNetworksAreRead() throws OptionException {
        assertEquals(LinkConfig.none(), settings("", "", "").transport().links());
        final LinkConfig links = settings("", "", "gmcast.listen_addr=10.0.0.1;carillon.ring.links=10.1.0.1 10.1.0.2,10.2.0.1:5000;"
            + "carillon.ring.link_mode=active").transport().links();
        assertEquals(LinkMode.ACTIVE, links.mode());
        assertEquals(List.of(new LinkConfig.Network(new PeerAddress("10.1.0.1", 4567), List.of(new PeerAddress("10.1.0.2", 4567))),
            new LinkConfig.Network(new PeerAddress("10.2.0.1", 5000), List.of())), links.further());
        final NodeSettings taken = settings("", "", "carillon.ring.links=10.1.0.1");
        assertTrue(assertThrows(IllegalArgumentException.class, taken::transport).getMessage().contains("gmcast.listen_addr"));
        final NodeSettings wrong = settings("", "", "carillon.ring.links=0.0.0.0:1");
        assertTrue(assertThrows(IllegalArgumentException.class, wrong::transport).getMessage().startsWith("carillon.ring.links: "));
        assertThrows(OptionException.class, () -> settings("", "", "carillon.ring.link_mode=rr"));
    }

    @Test
    void udpNeedsAKeyOrThatNoneIsWanted(@TempDir final Path directory) throws Exception {
        assertNull(settings("", "", "carillon.ring.transport=tcp").transport().udp());
        final UdpConfig open = settings("", "", "carillon.ring.transport=udp;carillon.ring.key=none").transport().udp();
        assertEquals(new UdpConfig(null, null, 1), open);
        final Path key = directory.resolve("ring.key");
        Files.writeString(key, Base64.getEncoder().encodeToString(new byte[32]) + "\n");
        Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("rw-------"));
        final UdpConfig multicast = settings("", "", "gmcast.mcast_addr=239.1.2.3;gmcast.mcast_ttl=3;carillon.ring.key=" + key)
            .transport().udp();
        assertEquals(new PeerAddress("239.1.2.3", 4567), multicast.multicast());
        assertEquals(3, multicast.multicastTtl());
        assertNotNull(multicast.key());
        for (final String wrong : List.of("carillon.ring.transport=udp", "gmcast.mcast_addr=239.1.2.3",
            "carillon.ring.transport=udp;carillon.ring.key=" + directory.resolve("none"),
            "gmcast.mcast_addr=239.1.2.3;carillon.ring.transport=tcp;carillon.ring.key=none")) {
            final NodeSettings settings = settings("", "", wrong);
            assertThrows(IllegalArgumentException.class, settings::transport, wrong);
        }
        Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("rw-r-----"));
        final NodeSettings readable = settings("", "", "carillon.ring.transport=udp;carillon.ring.key=" + key);
        assertTrue(assertThrows(IllegalArgumentException.class, readable::transport).getMessage().contains("chmod 600"));
    }

    /** As Galera 26.4.23 lists them. */
    @Test
    void theServersPlaceIsListed() throws OptionException {
        final NodeSettings settings = settings("10.0.0.7:5000", "", "");
        assertTrue(settings.options().toString().startsWith("base_dir = /data; base_host = 10.0.0.7; base_port = 5000; "));
        assertEquals("/data", settings.options().text("gcache.dir"));
        assertEquals("10.0.0.7", settings.options().text("ist.recv_addr"));
        assertFalse(settings.options().isSet("gmcast.listen_addr"));
        settings.connect();
        assertEquals("tcp://0.0.0.0:5000", settings.options().text("gmcast.listen_addr"));
        final NodeSettings moved = settings("", "", "base_dir=/d;gmcast.listen_addr=tcp://127.0.0.1:6000;ist.recv_addr=a:1");
        moved.connect();
        assertTrue(moved.options().toString().startsWith("base_dir = /d; base_port = 6000; "), moved.options().toString());
        assertEquals("/d", moved.options().text("gcache.dir"));
        assertEquals("a:1", moved.options().text("ist.recv_addr"));
        assertEquals(new PeerAddress("127.0.0.1", 6000), moved.transport().advertised());
    }

    @Test
    void aBadOptionIsNamedWithTheNearest() {
        final OptionException unknown = assertThrows(OptionException.class, () -> settings("", "", "gcs.fc_limti=5"));
        assertTrue(unknown.getMessage().contains("gcs.fc_limti") && unknown.getMessage().contains("gcs.fc_limit"), unknown.getMessage());
        assertThrows(OptionException.class, () -> settings("", "evs.suspect_timeout=never", ""));
    }
}
