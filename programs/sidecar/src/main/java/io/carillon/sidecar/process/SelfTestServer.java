// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.process;

import io.carillon.mysql.ipc.Frames;
import io.carillon.wsrep.KeyType;
import io.carillon.wsrep.WriteSetLayout;
import java.io.EOFException;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** A server without data, as far as a sidecar can tell: speaks the provider's frames, blocks. One thread. */
public final class SelfTestServer implements AutoCloseable {
    private static final int MAGIC = 0x31535743;
    private static final int POSITION_LENGTH = 3 * Long.BYTES;
    private static final byte SERVER_PROTOCOL = 4;
    private static final int MEMBERS_OFFSET = 48;
    private static final int SEVERAL = 4;
    private static final int ROWS = 100;
    private static final int ROW_BYTES = 600;
    private static final byte[] TABLE_NAME = {3, 0, 'd', 0, 't'};

    private final SocketChannel channel = SocketChannel.open(StandardProtocolFamily.UNIX);
    private final long session;
    private final Consumer<String> log;
    /** Group and seqno of the last view, as frames hold them. */
    private byte[] position = ByteBuffer.allocate(POSITION_LENGTH).order(ByteOrder.LITTLE_ENDIAN).putLong(2 * Long.BYTES, -1).array();
    private int members;
    private long lastCall = 100;
    private long lastCommitted;

    /** Connects; {@code log} takes the lines for the server's log. */
    public SelfTestServer(final Path socket, final Consumer<String> log) throws IOException {
        this(socket, 1, log);
    }

    /** Connects as the server of the session with this number. */
    public SelfTestServer(final Path socket, final long session, final Consumer<String> log) throws IOException {
        this.session = session;
        this.log = log;
        channel.connect(UnixDomainSocketAddress.of(socket));
    }

    /** Whatever is not answered {@code seconds} from now fails: a sidecar that says nothing is not waited for for ever. */
    public void endAfter(final long seconds) {
        CompletableFuture.delayedExecutor(seconds, TimeUnit.SECONDS).execute(() -> {
            try {
                channel.close();
            } catch (final IOException e) {
                log.accept("cannot close the connection: " + e.getMessage());
            }
        });
    }

    /** Begins with the data that {@code former} has now; before {@link #hello}. */
    public void inherit(final SelfTestServer former) {
        position = former.position;
    }

    /** Says HELLO. Throws with the reason when it is refused. */
    public void hello(final String address, final String options) throws IOException {
        hello(address, options, "");
    }

    /** The same of a server with a data directory. */
    public void hello(final String address, final String options, final String dataDir) throws IOException {
        final ByteBuffer hello = body().putInt(Frames.PROTOCOL).putLong(1).putLong(session).putInt((int) ProcessHandle.current().pid());
        List.of("self-test", address, "", dataDir, options).forEach(text -> put(hello, text));
        send(Frames.HELLO, 0, hello.put(position).putLong(-1).putLong(-1).putInt(0));
        final ByteBuffer welcome = await(Frames.WELCOME);
        if (welcome.getInt(0) != 0) {
            throw new IOException("the sidecar refused: " + text(welcome, 4));
        }
        send(Frames.SERVER, Frames.SERVER_REQUIRED, 0, body().put(SERVER_PROTOCOL).putInt(0).put((byte) 0));
    }

    /** Founds a group; throws with the reason when that fails. */
    public void found() throws IOException {
        connect("gcomm://", true);
    }

    /** Enters the group at {@code address}, and has what it missed. */
    public void join(final String address) throws IOException {
        connect("gcomm://" + address, false);
    }

    private void connect(final String address, final boolean founds) throws IOException {
        final ByteBuffer connect = body();
        List.of("self-test", address, "").forEach(text -> put(connect, text));
        send(Frames.CONNECT, 1, connect.put((byte) (founds ? 1 : 0)));
        await(Frames.SYNCED);
    }

    /** Waits until the group has {@code count} members. */
    public void members(final int count) throws IOException {
        while (members != count) {
            await(Frames.VIEW);
        }
    }

    /** Has a small write set certified; its seqno. */
    public long certify(final long call) throws IOException {
        final ByteBuffer set = body().putLong(1);
        set.putInt(MAGIC).putInt(3).putLong(7).putLong(1).putLong(1).putLong(-1).putInt(1).putInt(0).putLong(3).putInt(0).putInt(0);
        set.putLong(42).putInt(3 | 3 << 2 | 0xFFFFFFF << 4).putInt(0).put(new byte[3]);
        send(Frames.CERTIFY, call, set);
        return await(Frames.VERDICT).getLong(0);
    }

    /** Commits several write sets that are on their way together. Each changes a row of one table, and the rows recur. */
    public void writeSeveral() throws IOException {
        for (int nth = 0; nth < SEVERAL; nth++) {
            final long call = ++lastCall;
            final ByteBuffer set = body().putLong(lastCommitted).putInt(MAGIC).putInt(3).putLong(call).putLong(1).putLong(lastCommitted);
            set.putLong(-1).putInt(2).putInt(TABLE_NAME.length).putLong(ROW_BYTES).putInt(0).putInt(0);
            set.putLong(-1).putInt(WriteSetLayout.keyMeta(KeyType.SHARED, 2, 0)).putInt(0);
            set.putLong(call % ROWS).putInt(WriteSetLayout.keyMeta(KeyType.UPDATE, 3, 0)).putInt(0);
            send(Frames.CERTIFY, call, set.put(TABLE_NAME).put(new byte[ROW_BYTES]));
        }
        for (int nth = 0; nth < SEVERAL; nth++) {
            lastCommitted = await(Frames.VERDICT).getLong(0);
        }
        committed(lastCommitted);
    }

    /** Says that everything up to {@code seqno} is committed. */
    public void committed(final long seqno) throws IOException {
        send(Frames.PROGRESS, 0, body().putLong(seqno).putLong(0).putInt(0));
    }

    /** Asks for status variables. */
    public void status() throws IOException {
        askForStatus();
        await(Frames.STATUS_REPLY);
    }

    /** Asks, and leaves the answer where it is. */
    public void askForStatus() throws IOException {
        send(Frames.STATUS, 3, body());
    }

    /** Leaves the group in order. */
    public void leave() throws IOException {
        send(Frames.DISCONNECT, 4, body());
        await(Frames.FINAL);
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }

    private static ByteBuffer body() {
        return ByteBuffer.allocate(16 << 10).order(ByteOrder.LITTLE_ENDIAN);
    }

    private static void put(final ByteBuffer into, final String text) {
        final byte[] utf8 = text.getBytes(StandardCharsets.UTF_8);
        into.putInt(utf8.length).put(utf8);
    }

    private static String text(final ByteBuffer from, final int at) {
        return new String(from.array(), at + Integer.BYTES, from.getInt(at), StandardCharsets.UTF_8);
    }

    private void send(final int type, final long id, final ByteBuffer body) throws IOException {
        send(type, 0, id, body);
    }

    private void send(final int type, final int flags, final long id, final ByteBuffer body) throws IOException {
        body.flip();
        final int length = Frames.HEADER_LENGTH + body.remaining();
        final ByteBuffer frame = ByteBuffer.allocate(length).order(ByteOrder.LITTLE_ENDIAN).putInt(length)
            .putShort((short) type).putShort((short) flags)
            .putLong(id).put(body).flip();
        try {
            while (frame.hasRemaining()) {
                channel.write(frame);
            }
        } catch (final ClosedChannelException e) {
            throw late(e);
        }
    }

    /** Reads frames until one of {@code type} came; its body. */
    private ByteBuffer await(final int type) throws IOException {
        while (true) {
            final ByteBuffer header = read(Frames.HEADER_LENGTH);
            final ByteBuffer body = read(header.getInt(Frames.LENGTH_OFFSET) - Frames.HEADER_LENGTH);
            final int got = header.getShort(Frames.TYPE_OFFSET);
            if (got == Frames.VIEW) {
                takeOver(body);
            } else if (got == Frames.LOG) {
                log.accept(text(body, Integer.BYTES));
            } else if (got == Frames.PEER) {
                send(Frames.PEER_ANSWER, header.getLong(Frames.ID_OFFSET), body().put((byte) 1));
            } else if (got == Frames.RESULT && body.getInt(0) != 0) {
                throw new IOException("a call failed: " + text(body, Integer.BYTES + Long.BYTES));
            }
            if (got == type) {
                return body;
            }
        }
    }

    private void takeOver(final ByteBuffer view) throws IOException {
        final long seqno = view.getLong(0);
        members = view.getInt(MEMBERS_OFFSET);
        ByteBuffer.wrap(position).order(ByteOrder.LITTLE_ENDIAN).put(0, view, Long.BYTES, 2 * Long.BYTES).putLong(2 * Long.BYTES, seqno);
        send(Frames.PROGRESS, 0, body().putLong(seqno).putLong(0).putInt(0));
    }

    private ByteBuffer read(final int length) throws IOException {
        final ByteBuffer into = ByteBuffer.allocate(length).order(ByteOrder.LITTLE_ENDIAN);
        try {
            while (into.hasRemaining()) {
                if (channel.read(into) < 0) {
                    throw new EOFException("the sidecar closed the session");
                }
            }
        } catch (final ClosedChannelException e) {
            throw late(e);
        }
        return into.flip();
    }

    private static IOException late(final ClosedChannelException e) {
        return new IOException("the sidecar has not answered in time", e);
    }
}
