// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator.node;

import io.carillon.replicator.CommandRefusedException;
import io.carillon.wsrep.options.OptionException;
import io.carillon.wsrep.tls.TlsException;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Changes the options of a running member, with a server or without.
 *
 * <p><b>Threading:</b> the engine's thread.
 */
public final class MemberOptions {
    private static final Logger LOG = LoggerFactory.getLogger(MemberOptions.class);
    private static final String ISOLATE = "gmcast.isolate";
    private static final String BOOTSTRAP = "pc.bootstrap";

    private final NodeSettings settings;
    private final GroupMember member;

    public MemberOptions(final NodeSettings settings, final GroupMember member) {
        this.settings = settings;
        this.member = member;
    }

    /** Sets all options that {@code text} names, or none, and gives them to the member's log and ring. Returns what was named. */
    public Map<String, String> change(final String text) throws OptionException, TlsException {
        member.reload(settings.options().changes(text)); // first, so that nothing else has changed where it fails
        final Map<String, String> changed = settings.change(text);
        for (final String name : changed.keySet()) {
            switch (name) {
                case "pc.weight" -> member.group().weight((int) settings.options().integer(name));
                case ISOLATE -> isolate();
                default -> LOG.debug("option {} = {}", name, settings.options().text(name));
            }
        }
        member.configure();
        settings.options().withoutEffect(changed).forEach(LOG::warn);
        if (changed.containsKey(BOOTSTRAP)) {
            bootstrap();
        }
        return changed;
    }

    /** Back to normal it is listed no more than before. */
    private void isolate() {
        final int mode = (int) settings.options().integer(ISOLATE);
        member.group().isolate(mode);
        if (mode == 0) {
            settings.options().forget(ISOLATE);
        }
    }

    private void bootstrap() throws OptionException {
        try {
            if (settings.options().bool(BOOTSTRAP) && member.group().isJoined()) {
                member.bootstrap();
            }
        } catch (final CommandRefusedException e) {
            throw new OptionException(OptionException.Kind.BAD_VALUE, BOOTSTRAP + " has had no effect: " + e.getMessage());
        } finally {
            settings.options().forget(BOOTSTRAP);
        }
    }
}
