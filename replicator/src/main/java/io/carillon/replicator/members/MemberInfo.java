// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator.members;

import io.carillon.group.RingMember;
import io.carillon.group.TwoPartInfo;
import io.carillon.replicator.message.FlatReader;
import io.carillon.replicator.message.FlatWriter;
import io.carillon.wsrep.NodeState;
import java.io.ByteArrayOutputStream;
import java.util.List;
import java.util.UUID;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * What a member says about itself in the view that it takes part in.
 *
 * @param session member id that its server knows.
 * @param name node name.
 * @param incoming address for clients.
 * @param state its own last known state; decides nothing until the view's entry is delivered.
 * @param desyncCount how many desync calls and donations are open.
 * @param segment {@code gmcast.segment}.
 * @param released every seqno up to it is committed there, -1 none.
 * @param writeRate write sets of its server that were ordered a second, lately.
 * @param asOf index of the order up to which it had heard when it said so.
 * @param server what its server can.
 * @param routing what endpoints go by.
 * @param product its server's kind, a blank and its version; empty: it does not say.
 * @param data what its server has before it enters the group.
 */
public record MemberInfo(UUID session, String name, String incoming, NodeState state, int desyncCount, int segment, long released,
    int writeRate, long asOf, ServerFacts server, RoutingFacts routing, String product, DataAtStart data) {
    private static final int VERSION = 2;
    private static final int NAME_MAX = 256;
    private static final int INCOMING_MAX = 1024;
    private static final int PRODUCT_MAX = 64;
    private static final String STOCK_MYSQL = "MySQL ";

    /** A member that says nothing of its data. */
    public MemberInfo(final UUID session, final String name, final String incoming, final NodeState state, final int desyncCount,
        final int segment, final long released, final int writeRate, final long asOf, final ServerFacts server, final RoutingFacts routing,
        final String product) {
        this(session, name, incoming, state, desyncCount, segment, released, writeRate, asOf, server, routing, product, DataAtStart.UNSAID);
    }

    /** A member that says nothing of its server. */
    public MemberInfo(final UUID session, final String name, final String incoming, final NodeState state, final int desyncCount,
        final int segment, final long released, final int writeRate, final long asOf) {
        this(session, name, incoming, state, desyncCount, segment, released, writeRate, asOf, ServerFacts.UNKNOWN, RoutingFacts.UNKNOWN,
            "");
    }

    /** As much of {@code product} as a view carries and a terminal may be given. */
    public static String printable(final String product) {
        return product.substring(0, Math.min(product.length(), PRODUCT_MAX)).replaceAll("[^ -~]", "?");
    }

    /** Tells whether its server is stock MySQL, whose keys, statements and snapshots are not those of servers with wsrep. */
    public boolean isStockMySql() {
        return isStockMySql(product);
    }

    /** The same of a server's kind and version. */
    public static boolean isStockMySql(final String product) {
        return product.startsWith(STOCK_MYSQL);
    }

    /** Tells whether there are both stock MySQL and other servers among {@code members}. */
    public static boolean areMixed(final List<MemberInfo> members) {
        final long stock = members.stream().filter(MemberInfo::isStockMySql).count();
        return stock > 0 && members.stream().filter(member -> !member.product.isEmpty()).count() > stock;
    }

    /** The bytes that ride in a view. */
    public byte[] encode() {
        final byte[] knownToAll = new FlatWriter().u8(VERSION).uuid(session).str(name).str(incoming).u8(state.code()).i32(desyncCount)
            .u8(segment).i64(released).i32(writeRate).i64(asOf).copy();
        return TwoPartInfo.of(knownToAll, later());
    }

    private byte[] later() {
        if (routing.equals(RoutingFacts.UNKNOWN) && product.isEmpty() && data.equals(DataAtStart.UNSAID)) {
            return server.equals(ServerFacts.UNKNOWN) ? new byte[0] : server.encode();
        }
        final ByteArrayOutputStream all = new ByteArrayOutputStream();
        all.writeBytes(server.encode());
        all.writeBytes(routing.encode());
        if (!data.equals(DataAtStart.UNSAID)) {
            all.writeBytes(new FlatWriter().str(product).i32(routing.addresses().code()).i64(data.code()).copy());
        } else if (!routing.addresses().isNone()) {
            all.writeBytes(new FlatWriter().str(product).i32(routing.addresses().code()).copy());
        } else if (!product.isEmpty()) {
            all.writeBytes(new FlatWriter().str(product).copy());
        }
        return all.toByteArray();
    }

    private static String productOf(final byte[] later, final int offset) {
        return later.length <= offset ? ""
            : printable(new FlatReader().wrap(new UnsafeBuffer(later), offset, later.length - offset).str(PRODUCT_MAX));
    }

    private static AddressPlan addressesOf(final byte[] later, final int offset) {
        return later.length < offset + Integer.BYTES ? AddressPlan.NONE
            : new AddressPlan(new FlatReader().wrap(new UnsafeBuffer(later), offset, Integer.BYTES).i32());
    }

    private static DataAtStart dataOf(final byte[] later, final int offset) {
        return later.length < offset + Long.BYTES ? DataAtStart.UNSAID
            : new DataAtStart(new FlatReader().wrap(new UnsafeBuffer(later), offset, Long.BYTES).i64());
    }

    /** Reads a member's bytes; a member that says nothing readable counts as one without a server. */
    public static MemberInfo of(final RingMember member) {
        try {
            final byte[] knownToAll = TwoPartInfo.first(member.info());
            final FlatReader in = new FlatReader().wrap(new UnsafeBuffer(knownToAll), 0, knownToAll.length);
            if (in.u8() != VERSION) {
                return unknown(member);
            }
            final UUID session = in.uuid();
            final String name = in.str(NAME_MAX);
            final String incoming = in.str(INCOMING_MAX);
            final int state = in.u8();
            final int desyncCount = in.i32();
            final int segment = in.u8();
            final long released = in.i64();
            final int writeRate = in.i32();
            final long asOf = in.i64();
            in.end();
            final byte[] later = TwoPartInfo.second(member.info());
            final RoutingFacts routing = later.length <= ServerFacts.LENGTH ? RoutingFacts.UNKNOWN
                : RoutingFacts.of(later, ServerFacts.LENGTH);
            final int productOffset = ServerFacts.LENGTH + routing.encode().length;
            final String product = productOf(later, productOffset);
            final int addressesOffset = productOffset + new FlatWriter().str(product).length();
            final AddressPlan addresses = addressesOf(later, addressesOffset);
            final boolean known = state <= NodeState.ERROR.code() && desyncCount >= 0 && writeRate >= 0;
            return known
                ? new MemberInfo(session, name, incoming, NodeState.of(state), desyncCount, segment, released, writeRate, asOf,
                    ServerFacts.of(later), routing.with(addresses), product, dataOf(later, addressesOffset + Integer.BYTES))
                : unknown(member);
        } catch (final FlatReader.Malformed e) {
            return unknown(member);
        }
    }

    private static MemberInfo unknown(final RingMember member) {
        return new MemberInfo(new UUID(member.id().msb(), member.id().lsb()), member.name(), "", NodeState.UNDEFINED, 0, 0, -1, 0, 0);
    }
}
