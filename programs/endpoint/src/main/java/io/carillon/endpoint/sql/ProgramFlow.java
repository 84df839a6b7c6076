// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.sql;

import java.util.ArrayList;
import java.util.List;

/**
 * Follows the blocks, branches and loops of a program while {@link SqlProgram} reads it. It answers two questions: which statements have
 * surely run before the present one, and whether the program surely drops or releases what it has created.
 */
final class ProgramFlow {
    enum Kind {
        /** {@code BEGIN ... END}, which runs whenever the code around it runs. */
        COMPOUND,
        BRANCH, LOOP, HANDLER
    }

    /** {@code began} numbers blocks and objects in the order of the text. {@code past}: the size of {@link #past} before the block. */
    private record Block(Kind kind, String label, int began, int past) {
    }

    /** Something that the program has created within {@code blocks}, and that has {@code effect} if it stays. */
    private record Created(int effect, String name, int at, List<Block> blocks) {
    }

    private final List<Block> blocks = new ArrayList<>();
    private final List<Created> open = new ArrayList<>();
    private final List<String> past = new ArrayList<>();
    private int position;
    private int lasting;
    private int undone;

    void enter(final Kind kind, final String label) {
        blocks.add(new Block(kind, label, ++position, past.size()));
    }

    /** The innermost block ends. */
    void leave() {
        if (blocks.isEmpty()) {
            return;
        }
        final Block block = blocks.removeLast();
        if (block.kind != Kind.COMPOUND || !block.label.isEmpty()) {
            past.subList(block.past, past.size()).clear();
        }
        if (block.kind == Kind.HANDLER) { // it runs at any time, also after the statements that follow it in the text
            open.stream().filter(created -> created.at > block.began).forEach(created -> lasting |= created.effect);
        }
    }

    /** A statement is over, and with it the handler whose body it was. */
    void statementEnded() {
        if (!blocks.isEmpty() && blocks.getLast().kind == Kind.HANDLER) {
            leave();
        }
    }

    void nextBranch() {
        leave();
        enter(Kind.BRANCH, "");
    }

    boolean isOutermost() {
        return blocks.isEmpty();
    }

    boolean isInHandler() {
        return blocks.stream().anyMatch(block -> block.kind == Kind.HANDLER);
    }

    /** The present statement does {@code what}. */
    void ran(final String what) {
        if (!past.contains(what)) {
            past.add(what);
        }
    }

    boolean hasSurelyRun(final String what) {
        return past.contains(what);
    }

    /** The program leaves or repeats the block with that label; it returns if no block has the label. */
    void jump(final String label) {
        final int began = blocks.stream().filter(block -> !label.isEmpty() && block.label.equals(label)).mapToInt(Block::began).max()
            .orElse(0);
        open.stream().filter(created -> created.at > began).forEach(created -> lasting |= created.effect);
    }

    void create(final int effect, final String name) {
        open.add(new Created(effect, name, ++position, conditions()));
    }

    /** The present statement drops or releases {@code name}. Tells whether that surely undoes a {@link #create}. */
    boolean drop(final int effect, final String name) {
        final List<Block> here = conditions();
        for (final Created created : open) {
            final List<Block> there = created.blocks;
            final boolean follows = there.size() >= here.size() && there.subList(0, here.size()).equals(here);
            // A named lock must be released as often as it was taken.
            if (follows && created.effect == effect && created.name.equals(name) && (effect != ProgramEffects.NAMED_LOCK
                || there.stream().skip(here.size()).noneMatch(block -> block.kind == Kind.LOOP))) {
                undone |= effect;
                return open.remove(created);
            }
        }
        return false;
    }

    private List<Block> conditions() {
        return blocks.stream().filter(block -> block.kind != Kind.COMPOUND).toList();
    }

    /** The effects of all that was created, at the end of the text. */
    int effects() {
        return open.stream().mapToInt(Created::effect).reduce(lasting, (all, one) -> all | one) | ProgramEffects.onFailure(undone);
    }
}
