// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sst;

import io.carillon.group.MemberId;
import io.carillon.group.RingLog;
import io.carillon.group.RingView;
import io.carillon.wsrep.Gtid;
import io.carillon.wsrep.NodePhase;
import io.carillon.wsrep.NodeState;
import io.carillon.wsrep.ReplicatedApplication;
import io.carillon.wsrep.WsrepStatus;
import java.util.UUID;

/** The node that a state transfer is for, or that gives one. */
public interface TransferContext {
    /** Nobody waits for an answer. */
    long NOBODY = 0;

    long nowNs();

    MemberId self();

    RingLog log();

    TransferMembers members();

    /** Group of the last primary view. */
    UUID history();

    // ---- where the node is

    NodePhase phase();

    /** Goes on to the phase {@code next}, since {@code why}. */
    void enter(NodePhase next, String why);

    boolean isPrimary();

    /** In a primary view, with an application that has its position. */
    default boolean isActive() {
        return isPrimary() && phase() == NodePhase.FEEDING;
    }

    /** {@code pc.wait_prim_timeout}. */
    long waitPrimaryNs();

    /** Tells whether the group was founded by count, and its founder is a member that has yet to report its data. */
    boolean awaitsFounder();

    // ---- its application

    /** Null while it is away. */
    ReplicatedApplication application();

    /** Session of the application. */
    UUID session();

    /** Every seqno up to it is committed by the application; -1 none. */
    long released();

    /** Shows the application a state. */
    void show(NodeState state, String comment);

    /** Shows the application the view in which the node entered, so that it knows how far it has to come. */
    void showEntered(RingView joinView);

    /** Shows the application, at {@code position}, the members that it begins with. */
    void showPosition(Gtid position, RingView joinView);

    /** Answers {@code call}, if somebody waits for it. */
    void answer(long call, WsrepStatus status, String text);

    /** The application may do nothing more before it is started anew, and the node leaves. */
    void stop(String why);

    // ---- its data

    /** A snapshot is asked for, and may come before this node hears of it. */
    void snapshotRequested();

    /** Nobody gives a snapshot now: the data is what it was. */
    void snapshotRefused();

    /** The data is being replaced by a snapshot. */
    void snapshotBegins();

    /** The data up to {@code through} is that of {@code from}. */
    void copied(MemberId from, long through);

    /** The application has {@code position}, and is given what follows; {@code gives} a snapshot meanwhile. */
    void fed(Gtid position, boolean gives);

    // ---- the group

    /** Has {@code message} ordered; {@code call} waits for it, or {@link #NOBODY}. */
    void send(TransferMessage message, long call);

    /** A donation is over that the group did not order the end of. */
    void resynced();
}
