// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.session;

import io.carillon.endpoint.command.Command;
import io.carillon.endpoint.keys.KeyStep;
import io.netty.buffer.ByteBuf;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the end of an answer back until the server has confirmed the insert's {@link Command#expectedStep}. With another step the client's
 * driver would compute wrong keys, so the session ends instead.
 *
 * <p><b>Threading:</b> the client's event loop.
 */
final class KeyStepCheck {
    private final ClientSession session;
    private @Nullable ByteBuf withheld;
    /** The client has an earlier piece of the same answer. */
    private boolean isBegun;

    KeyStepCheck(final ClientSession session) {
        this.session = session;
    }

    /** Takes over the next {@code piece} of the answer, and passes on the piece before it. */
    void withhold(final ByteBuf piece) {
        isBegun = withheld != null;
        pass();
        withheld = piece;
    }

    private void pass() {
        final ByteBuf piece = withheld;
        if (piece != null) {
            withheld = null;
            session.channel().write(piece, session.channel().voidPromise());
        }
    }

    /** The whole answer to {@code command} has arrived. */
    void answered(final Command command) {
        if (command.key() == 0 || session.isEnded()) {
            pass();
            return;
        }
        final int turn = session.hold(SessionPhase.CHECKING_KEYS);
        session.server().rows(KeyStep.QUERY, rows -> {
            if (!session.isTurn(turn)) {
                return;
            }
            if (rows != null && KeyStep.hadExpectedStep(command, rows.getFirst())) {
                pass();
                session.resume();
                session.leaveIfDraining();
            } else {
                refuse("auto_increment_increment has changed during its last insert");
            }
        });
    }

    /** The server is gone. True: the session has ended, since it was waiting for the check. */
    boolean endsWithServer() {
        if (session.phase() != SessionPhase.CHECKING_KEYS) {
            pass();
            return false;
        }
        refuse("its server is gone, and auto_increment_increment may have changed during its last insert");
        return true;
    }

    private void refuse(final String what) {
        final String why = what + ", so its driver could compute wrong keys. Outside of a transaction that insert is committed";
        if (isBegun) {
            session.breakOff(why);
        } else {
            session.endInDoubt(why, why);
        }
    }

    /** The session has ended. */
    void release() {
        if (withheld != null) {
            withheld.release();
            withheld = null;
        }
    }
}
