// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.doctor.checks;

import io.carillon.doctor.setup.ExaminedMachine;
import io.carillon.doctor.setup.NodeConfiguration;
import java.util.List;

/** The provider's options, in {@code wsrep_provider_options} and behind the nodes in {@code wsrep_cluster_address}. */
final class ProviderOptionsCheck implements Examination {
    @Override
    public String subject() {
        return "configuration";
    }

    @Override
    public void run(final ExaminedMachine machine, final Advice advice) {
        final NodeConfiguration node = machine.configuration();
        for (final String mistake : node.mistakes()) {
            advice.error("With Carillon the server would not start, because of " + mistake + (mistake.endsWith("?") ? "" : "."),
                "Correct or remove that option. This explains all options:", "carillon options");
        }
        final List<String> lines = node.server().values().getOrDefault("wsrep_provider_options", List.of());
        if (lines.stream().distinct().filter(line -> !line.isBlank()).count() > 1) {
            advice.warning("wsrep_provider_options stands " + lines.size() + " times in the option files. Only the last line counts, so the"
                + " options of the others are lost.", "Join them into one line, with semicolons. This finds them:",
                advice.remedies().findSetting("wsrep_provider_options"));
        }
        for (final String name : List.of("pc.ignore_sb", "pc.ignore_quorum")) {
            if (node.options().bool(name)) {
                advice.error(name + " is on. After a partition both sides would take writes, and those of one side would be lost.",
                    "Remove it from " + node.settingWith(name) + ". On the running node:", "carillon set " + name + "=no");
            }
        }
        if (node.options().text("carillon.log.durability").equals("memory")) {
            advice.warning("carillon.log.durability is memory. If a majority of the sidecars crashes, acknowledged commits can be lost.",
                "Remove the option, or write this into " + node.settingWith("carillon.log.durability") + " and "
                    + advice.remedies().restart() + ":", "carillon.log.durability=os");
        }
    }
}
