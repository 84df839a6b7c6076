// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.setup.roster;

import io.carillon.setup.roster.RosterMessages.Reply;
import java.io.IOException;

/** A member has not granted a request. The message is for the operator. */
public final class RosterRefusal extends IOException {
    private static final long serialVersionUID = 1;
    private final Reply.Verdict verdict;

    public RosterRefusal(final String reason) {
        this(Reply.Verdict.REFUSED, reason);
    }

    public RosterRefusal(final Reply.Verdict verdict, final String reason) {
        super(reason);
        this.verdict = verdict;
    }

    /** Returns the reply if it grants the request. */
    static Reply unlessGranted(final Reply reply) throws RosterRefusal {
        if (reply.getVerdict() != Reply.Verdict.GRANTED) {
            throw new RosterRefusal(reply.getVerdict(), reply.getReason().replaceAll("\\p{Cntrl}", "?"));
        }
        return reply;
    }

    public Reply.Verdict verdict() {
        return verdict;
    }

    /** Any other failure, such as a full disk, concerns only the member that answers. */
    public static Reply replyFor(final IOException failure) {
        return Reply.newBuilder().setVerdict(failure instanceof RosterRefusal refusal ? refusal.verdict : Reply.Verdict.UNAVAILABLE)
            .setReason(String.valueOf(failure.getMessage())).build();
    }
}
