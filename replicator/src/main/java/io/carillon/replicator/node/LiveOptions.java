// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator.node;

import io.carillon.replicator.EngineOptions;
import io.carillon.replicator.GroupUrl;
import io.carillon.wsrep.WsrepStatus;
import io.carillon.wsrep.options.OptionException;
import io.carillon.wsrep.tls.TlsException;
import java.util.StringJoiner;

/** The options of a {@link Node}, as its application sets them: in the group's address before it joins, and while it runs. */
final class LiveOptions implements EngineOptions {
    private final Node node;

    LiveOptions(final Node node) {
        this.node = node;
    }

    @Override
    public String connecting(final String cluster, final String url) {
        try {
            final StringJoiner options = new StringJoiner(";");
            GroupUrl.parse(url, 0).options().forEach((name, value) -> options.add(name + "=" + value.replace(";", "\\;")));
            if (options.length() > 0) {
                node.settings().take(options.toString());
            }
            // As Galera: who is named without a port listens on the port that this node would take.
            final GroupUrl group = GroupUrl.parse(url, (int) node.settings().options().integer("base_port"));
            node.member().connects(cluster, group.addresses());
            node.configure();
            node.settings().connect();
            return group.withoutOptions();
        } catch (final OptionException | TlsException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    @Override
    public void change(final String text, final Answer answer) {
        try {
            node.change(text, failure -> answer.with(failure == null ? WsrepStatus.OK : WsrepStatus.NODE_FAIL,
                failure == null ? node.settings().options().toString() : failure));
        } catch (final OptionException e) {
            answer.with(e.kind() == OptionException.Kind.UNKNOWN ? WsrepStatus.WARNING : WsrepStatus.NODE_FAIL,
                String.valueOf(e.getMessage()));
        } catch (final TlsException e) {
            answer.with(WsrepStatus.NODE_FAIL, e.getMessage() + "; the previous certificates and keys stay in force");
        }
    }
}
