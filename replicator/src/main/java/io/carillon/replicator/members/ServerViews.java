// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator.members;

import io.carillon.group.RingMember;
import io.carillon.group.RingView;
import io.carillon.wsrep.Gtid;
import io.carillon.wsrep.Member;
import io.carillon.wsrep.MySqlVersion;
import io.carillon.wsrep.View;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Turns the ring's views into those that servers get. */
public final class ServerViews {
    /** As the text of the ids sorts, which is how the server keeps them. */
    private static final Comparator<Member> BY_SESSION = (a, b) -> {
        final int upper = Long.compareUnsigned(a.id().getMostSignificantBits(), b.id().getMostSignificantBits());
        return upper != 0 ? upper : Long.compareUnsigned(a.id().getLeastSignificantBits(), b.id().getLeastSignificantBits());
    };

    private ServerViews() {
    }

    /** The view for the server with {@code session}, or for a server outside of the group if that is null. */
    public static View of(final RingView view, final Gtid stateId, final @Nullable UUID session) {
        final View.Status status = view.primary() ? View.Status.PRIMARY : View.Status.NON_PRIMARY;
        final List<Member> members = new ArrayList<>(view.members().size());
        for (final RingMember member : view.members()) {
            final MemberInfo info = MemberInfo.of(member);
            members.add(new Member(info.session(), info.name(), info.incoming()));
        }
        // By session: a server that came by snapshot reads the members from its tables, where they are sorted by id, and
        // numbers its AUTO_INCREMENT by its place. Sessions grow with time, so whoever came first is first.
        members.sort(BY_SESSION);
        int ownIndex = members.size() - 1;
        while (ownIndex >= 0 && !members.get(ownIndex).id().equals(session)) {
            ownIndex--;
        }
        final List<MemberInfo> infos = view.members().stream().map(MemberInfo::of).toList();
        return new View(stateId, view.primary() ? view.number() : -1, status, ownIndex, ServerFacts.protocolOf(infos), members,
            MemberInfo.areMixed(infos), infos.stream().flatMap(info -> MySqlVersion.of(info.product()).stream()).toList());
    }
}
