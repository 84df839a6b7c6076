// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.protocol;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import org.jspecify.annotations.Nullable;

/**
 * Cuts a client's stream into commands. One that is longer than {@link #WHOLE_MAX} is given in pieces, as it comes.
 *
 * <p><b>Threading:</b> the session's event loop.
 */
public final class CommandReader {
    /** Takes commands. */
    public interface Commands {
        /** A command with its header, or a piece of a long one; valid during the call. */
        void command(ByteBuf in, int index, int length, boolean isFirst, boolean isLast);

        /** A packet that answers the server: {@code isLast} where that asks for no other. */
        void answer(ByteBuf in, int index, int length, boolean isLast);
    }

    private enum Mode {
        COMMANDS, ANSWER, FILE
    }

    /** Longer commands are not kept, so never repeated. */
    public static final int WHOLE_MAX = 1 << 20;
    /** The first piece of a long command shows what kind of statement it is, or has the types of an execution's 65,535 values. */
    private static final int HEAD_LENGTH = 208 << 10;

    private final Commands commands;
    private final ByteBufAllocator allocator;
    private Mode mode = Mode.COMMANDS;
    private @Nullable ByteBuf held;
    /** Of a long command: bytes of the present packet that are still to come. */
    private int passing;
    private boolean continues;
    /** The number of the last packet within a command, whoever sent it. */
    private int sequence;

    public CommandReader(final Commands commands, final ByteBufAllocator allocator) {
        this.commands = commands;
        this.allocator = allocator;
    }

    /** The server wants one packet that is no command; {@code asked}: the number of its own. */
    public void awaitAnswer(final int asked) {
        sequence = asked;
        mode = Mode.ANSWER;
    }

    /** The server wants a file: packets up to an empty one. */
    public void awaitFile(final int asked) {
        sequence = asked;
        mode = Mode.FILE;
    }

    /** Takes what a client sent; does not release it. {@link MalformedPacketException} where a packet is out of order. */
    public void read(final ByteBuf in) {
        while (in.isReadable()) {
            final ByteBuf before = held;
            if (before == null) {
                follow(in);
                if (in.isReadable()) {
                    held = allocator.buffer(Math.min(wanted(in), 64 << 10)).writeBytes(in);
                }
                continue;
            }
            before.writeBytes(in, Math.min(wanted(before) - before.readableBytes(), in.readableBytes()));
            if (before.readableBytes() >= wanted(before)) {
                held = null;
                try {
                    follow(before);
                } finally {
                    before.release();
                }
            }
        }
    }

    /** Lets go of what is held. */
    public void release() {
        if (held != null) {
            held.release();
            held = null;
        }
    }

    private int wanted(final ByteBuf in) {
        if (in.readableBytes() < Packets.HEADER_LENGTH || continues) {
            return Packets.HEADER_LENGTH;
        }
        final int length = Packets.payloadLength(in, in.readerIndex());
        if (length <= WHOLE_MAX) {
            return Packets.HEADER_LENGTH + length;
        }
        final int type = in.readableBytes() > Packets.HEADER_LENGTH ? in.getUnsignedByte(in.readerIndex() + Packets.HEADER_LENGTH) : 0;
        return CommandType.namesStatement(type) || type == CommandType.QUERY || type == CommandType.STMT_PREPARE ? HEAD_LENGTH
            : Packets.HEADER_LENGTH + 1;
    }

    private void follow(final ByteBuf in) {
        while (in.isReadable()) {
            if (passing > 0 || continues) {
                if (!piece(in)) {
                    return;
                }
                continue;
            }
            if (in.readableBytes() < wanted(in)) {
                return;
            }
            final int at = in.readerIndex();
            final int length = Packets.payloadLength(in, at);
            count(in, mode == Mode.COMMANDS ? 0 : sequence + 1);
            if (length > WHOLE_MAX && mode == Mode.ANSWER) {
                throw new MalformedPacketException("a password of " + length + " bytes");
            }
            if (length > WHOLE_MAX) {
                begin(in, at, length);
            } else {
                in.skipBytes(Packets.HEADER_LENGTH + length);
                whole(in, at, Packets.HEADER_LENGTH + length);
            }
        }
    }

    /** A server would take a packet with another number for something else than the endpoint does. */
    private void count(final ByteBuf in, final int expected) {
        sequence = in.getUnsignedByte(in.readerIndex() + Packets.SEQUENCE_OFFSET);
        if (sequence != (expected & 0xFF)) {
            throw new MalformedPacketException("packet number " + sequence + " instead of " + (expected & 0xFF));
        }
    }

    private void whole(final ByteBuf in, final int at, final int length) {
        if (mode == Mode.COMMANDS) {
            commands.command(in, at, length, true, true);
            return;
        }
        final boolean isLast = mode == Mode.ANSWER || length == Packets.HEADER_LENGTH;
        if (isLast) {
            mode = Mode.COMMANDS;
        }
        commands.answer(in, at, length, isLast);
    }

    private void begin(final ByteBuf in, final int at, final int length) {
        final int here = Math.min(in.readableBytes(), Packets.HEADER_LENGTH + length);
        in.skipBytes(here);
        passing = Packets.HEADER_LENGTH + length - here;
        continues = length == Packets.PAYLOAD_MAX;
        give(in, at, here, true);
    }

    /** Gives what there is of a long packet, or begins the one that continues it. False: its header is not here yet. */
    private boolean piece(final ByteBuf in) {
        final int at = in.readerIndex();
        if (passing == 0) {
            if (in.readableBytes() < Packets.HEADER_LENGTH) {
                return false;
            }
            final int length = Packets.payloadLength(in, at);
            count(in, sequence + 1);
            continues = length == Packets.PAYLOAD_MAX;
            passing = Packets.HEADER_LENGTH + length;
        }
        final int here = Math.min(in.readableBytes(), passing);
        in.skipBytes(here);
        passing -= here;
        give(in, at, here, false);
        return true;
    }

    private void give(final ByteBuf in, final int at, final int length, final boolean isFirst) {
        final boolean isLast = passing == 0 && !continues;
        if (mode == Mode.COMMANDS) {
            commands.command(in, at, length, isFirst, isLast);
        } else {
            commands.answer(in, at, length, false);
        }
    }
}
