// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.session;

import io.carillon.endpoint.leftovers.Leftovers;
import io.carillon.endpoint.leftovers.Warnings;
import io.carillon.endpoint.login.Credentials;
import io.carillon.endpoint.login.LoginGate;
import io.carillon.endpoint.state.SessionInquiry;
import io.carillon.endpoint.state.SessionState;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** A server at a Unix socket that answers as the test says, else as any server would, and keeps what clients sent. */
final class MockServer implements AutoCloseable {
    /** In {@link #answers}: what happens before the greeting, and before a login is judged. */
    static final String GREETING = "greeting";
    static final String LOGIN = "login";
    /** What a session is asked before it moves, with the answers of one that has nothing to tell. They do not count as received. */
    private static final Map<String, MockAnswer> INQUIRIES = Map.ofEntries(Map.entry(SessionInquiry.FACTS, MockAnswer.row("0", null)),
        Map.entry(Leftovers.QUERY, MockAnswer.row("0", "0", "0")),
        Map.entry(SessionInquiry.SETTINGS, MockAnswer.row("0", "0", "0", "utf8mb4_bin", "1.5")),
        Map.entry(SessionInquiry.USER_VARIABLES, MockAnswer.rows()), Map.entry(SessionInquiry.STATEMENTS, MockAnswer.rows("0")),
        Map.entry(SessionInquiry.LOCKS, MockAnswer.rows("0")), Map.entry(SessionInquiry.OBJECTS, MockAnswer.rows("0")),
        Map.entry(SessionInquiry.OWN_VARIABLES, MockAnswer.rows()), Map.entry(SessionInquiry.OWN_SYNC_WAIT, MockAnswer.rows()),
        Map.entry(SessionInquiry.GLOBAL_SYNC_WAIT, MockAnswer.rows()), Map.entry(Relocation.RELEASE_LOCKS, MockAnswer.rows("0")));

    final int number;
    final String name;
    final Path socket;
    /** Passwords by user; who is not there has no account. */
    final Map<String, String> passwords = new ConcurrentHashMap<>();
    /** Plugins of users that do not have {@link Credentials#NATIVE}. */
    final Map<String, String> plugins = new ConcurrentHashMap<>();
    final MockPrograms programs = new MockPrograms();
    final AtomicInteger wrongPasswords = new AtomicInteger();
    /** Each byte is a packet of the transport's. */
    volatile boolean writesBytes;
    volatile String version = "11.4.0-MariaDB-mock";
    /** Of the last login. */
    volatile int capabilities;
    private final ServerSocketChannel listener;
    private final Map<String, Deque<MockAnswer>> answers = new HashMap<>();
    private final List<String> received = new ArrayList<>();
    private final Map<MockConnection, List<String>> receivedByConnection = new HashMap<>();
    private final List<MockConnection> open = new ArrayList<>();
    private final List<Throwable> failures = new ArrayList<>();
    private int connections;

    MockServer(final int number, final Path directory) throws IOException {
        this.number = number;
        name = "node" + number;
        socket = directory.resolve(name + ".sock");
        listener = ServerSocketChannel.open(StandardProtocolFamily.UNIX).bind(UnixDomainSocketAddress.of(socket));
        Thread.ofPlatform().daemon().name(name).start(this::accept);
    }

    /** The next times that a client sends {@code command}, it is answered so; after that, as usual. */
    synchronized void answers(final String command, final MockAnswer... its) {
        answers.computeIfAbsent(command, any -> new ArrayDeque<>()).addAll(List.of(its));
    }

    /** What clients sent, in order. */
    synchronized List<String> received() {
        return List.copyOf(received);
    }

    /** All commands of each connection that has sent {@code command}. Commands of different connections have no fixed order. */
    synchronized List<List<String>> connectionsWith(final String command) {
        return receivedByConnection.values().stream().filter(commands -> commands.contains(command)).map(List::copyOf).toList();
    }

    /** Waits until a client has sent {@code command}. */
    synchronized void await(final String command) throws InterruptedException {
        while (!received.contains(command)) {
            wait();
        }
    }

    /** Ends all connections, and takes no more. */
    void stop() throws IOException {
        listener.close();
        Files.deleteIfExists(socket);
        disconnect();
    }

    /** Ends all connections. */
    void disconnect() {
        final List<MockConnection> all;
        synchronized (this) {
            all = List.copyOf(open);
        }
        all.forEach(MockConnection::close);
    }

    /** What went wrong here. */
    synchronized List<Throwable> failures() {
        return List.copyOf(failures);
    }

    @Override
    public void close() throws IOException {
        stop();
    }

    private void accept() {
        try {
            while (true) {
                final SocketChannel client = listener.accept();
                Thread.ofPlatform().daemon().name(name + " connection").start(() -> serve(client));
            }
        } catch (final ClosedChannelException e) {
            return; // the server was stopped
        } catch (final IOException e) {
            failed(e);
        }
    }

    private void serve(final SocketChannel client) {
        final MockConnection connection;
        synchronized (this) {
            connection = new MockConnection(this, client, 100 * number + ++connections);
            open.add(connection);
        }
        try {
            if (listener.isOpen()) { // else it was accepted as the server stopped, and nobody would end it
                connection.serve();
            }
        } catch (final IOException e) {
            return; // the other side left
        } catch (final RuntimeException | AssertionError e) {
            failed(e);
        } finally {
            connection.close();
            synchronized (this) {
                open.remove(connection);
            }
        }
    }

    private synchronized void failed(final Throwable why) {
        failures.add(why);
    }

    // ---- for its connections

    synchronized void receive(final MockConnection connection, final String command) {
        if (INQUIRIES.containsKey(command) || Warnings.QUESTIONS.contains(command) || command.equals(LoginGate.ACCOUNT)) {
            return;
        }
        received.add(command.startsWith(SessionState.TRACK) ? "track" : command);
        receivedByConnection.computeIfAbsent(connection, first -> new ArrayList<>()).add(received.getLast());
        notifyAll();
    }

    /** What the test says; null: nothing. */
    synchronized @Nullable MockAnswer answerTo(final String command) {
        final Deque<MockAnswer> its = answers.get(command);
        if (its != null && !its.isEmpty()) {
            return its.poll();
        }
        return INQUIRIES.containsKey(command) ? INQUIRIES.get(command) : programs.answerTo(command);
    }
}
