// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.cli.demo;

import java.io.IOException;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import org.agrona.IoUtil;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code carillon demo}: shows what a cluster does when a node dies, without a database server. */
@Command(name = "demo", mixinStandardHelpOptions = true, description = "Starts three processes that replicate a store, moves money between"
    + " accounts on all of them, kills one and restarts it.",
    footer = {"", "Examples:",
        "  $ carillon demo --embedded --seconds 5"})
public final class DemoCommand implements Callable<Integer> {
    private static final int NODES = 3;

    @Option(names = "--embedded", required = true, description = "Use the embedded store; there is no other demonstration yet.")
    private boolean embedded;

    @Option(names = "--seconds", defaultValue = "3", showDefaultValue = picocli.CommandLine.Help.Visibility.ALWAYS,
        description = "Length of each round of transfers.")
    private int seconds;

    /** Also of the thread that ends the demonstration when it is interrupted. */
    private final List<DemoProcess> nodes = new CopyOnWriteArrayList<>();

    @Override
    public Integer call() throws Exception {
        final Path directory = Files.createTempDirectory("carillon-demo");
        final Thread interrupted = new Thread(() -> {
            nodes.forEach(DemoProcess::kill);
            IoUtil.delete(directory.toFile(), true);
        }, "carillon-demo-end");
        Runtime.getRuntime().addShutdownHook(interrupted);
        try {
            return show(directory, addresses()) ? 0 : 1;
        } finally {
            for (final DemoProcess node : nodes) {
                node.close();
            }
            IoUtil.delete(directory.toFile(), false);
        }
    }

    private static List<String> addresses() throws IOException {
        final List<ServerSocket> probes = new ArrayList<>();
        final List<String> addresses = new ArrayList<>();
        for (int node = 0; node < NODES; node++) {
            probes.add(new ServerSocket(0));
            addresses.add("127.0.0.1:" + probes.get(node).getLocalPort());
        }
        for (final ServerSocket probe : probes) {
            probe.close();
        }
        return addresses;
    }

    private boolean show(final Path directory, final List<String> addresses) throws IOException {
        final long startNs = System.nanoTime();
        for (int node = 0; node < NODES; node++) {
            nodes.add(new DemoProcess("n" + (node + 1), directory, addresses, node));
        }
        for (final DemoProcess node : nodes) {
            node.await("ready");
        }
        say("%d processes replicate a store, after %.1f s", NODES, (System.nanoTime() - startNs) / 1e9);
        say("%nMoney is moved on all of them at once");
        nodes.get(0).ask("fill");
        startMoving();
        awaitMoved();
        startMoving();
        final DemoProcess victim = nodes.remove(NODES - 1);
        victim.await("moving");
        say("%nkill -9 %d, which is %s, in the middle of its transfers; the others continue", victim.pid(), victim.name());
        victim.kill();
        awaitMoved();
        final long revivedNs = System.nanoTime();
        nodes.add(new DemoProcess(victim.name(), directory, addresses, NODES - 1));
        nodes.get(NODES - 1).await("ready");
        say("%n%s is back and has caught up, after %.1f s", victim.name(), (System.nanoTime() - revivedNs) / 1e9);
        startMoving();
        awaitMoved();
        say("%nBalances");
        final List<String> looks = new ArrayList<>();
        for (final DemoProcess node : nodes) {
            looks.add(node.ask("look"));
            say("  %s: %s", node.name(), looks.get(looks.size() - 1));
        }
        final boolean same = looks.stream().allMatch(look -> look.equals(DemoNodeCommand.EXPECTED));
        say("%n%s", same ? "It adds up on every node" : "THIS DOES NOT ADD UP: it should be " + DemoNodeCommand.EXPECTED);
        return same;
    }

    private void startMoving() throws IOException {
        for (final DemoProcess node : nodes) {
            node.say("move " + seconds);
        }
    }

    private void awaitMoved() throws IOException {
        for (final DemoProcess node : nodes) {
            say("  %s: %s", node.name(), node.await("moved"));
        }
    }

    private static void say(final String format, final Object... values) throws IOException {
        System.out.println(String.format(Locale.ROOT, format, values));
        if (System.out.checkError()) {
            throw new IOException("nobody reads what is shown");
        }
    }
}
