// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator;

import io.carillon.wsrep.WsrepStatus;

/** Options that an application sets through its engine, and that the owner of the engine keeps. */
public interface EngineOptions {
    /** For an owner without any. */
    EngineOptions NONE = new EngineOptions() {
        @Override
        public String connecting(final String cluster, final String url) {
            return url;
        }

        @Override
        public void change(final String text, final Answer answer) {
            answer.with(WsrepStatus.NOT_IMPLEMENTED, "options are set by the owner of the replicator");
        }
    };

    /** Hears what became of a change, perhaps later. */
    @FunctionalInterface
    interface Answer {
        void with(WsrepStatus status, String text);
    }

    /**
     * The application connects to {@code url}: the options in it take effect.
     *
     * @return the same address without options. Throws {@link IllegalArgumentException} that says what is wrong with it.
     */
    String connecting(String cluster, String url);

    /** Sets options from text as in {@code wsrep_provider_options}. */
    void change(String text, Answer answer);
}
