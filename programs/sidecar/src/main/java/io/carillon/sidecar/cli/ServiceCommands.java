// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.cli;

import io.carillon.service.cli.RootCommand;
import io.carillon.sidecar.admin.Version;
import java.util.List;

/** The commands that the launcher runs from the sidecar's jar. The self-test is one, since it trains the AOT cache for that jar. */
public final class ServiceCommands {
    private ServiceCommands() {
    }

    /** Runs what the arguments ask for; the exit status. */
    public static int run(final String[] arguments) {
        return RootCommand.with(Version.text(),
            List.of(SidecarCommand.class, ArbitratorCommand.class, AddressCommand.class, SelfTestCommand.class)).execute(arguments);
    }
}
