// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.group.ring;

import io.carillon.group.simulator.CoreFactory;

/** Cores that break a rule of leases on purpose. Only whole nodes read under leases, so their simulation plants these. */
public final class LeaseBugs {
    private LeaseBugs() {
    }

    public static CoreFactory holdersNotAwaited() {
        return coresWith(new ProvenRules() {
            @Override
            boolean awaitsLeaseHolders() {
                return false;
            }
        });
    }

    private static CoreFactory coresWith(final ProvenRules rules) {
        return (config, restored, log, effects) -> new RingCore(config, restored, log, effects, rules);
    }
}
