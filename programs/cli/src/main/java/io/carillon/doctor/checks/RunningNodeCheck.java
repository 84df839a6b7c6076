// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.doctor.checks;

import com.fasterxml.jackson.databind.JsonNode;
import io.carillon.doctor.setup.ExaminedMachine;
import io.carillon.sidecar.monitor.Level;

/** The problems that the running node sees in its cluster, as {@code carillon status} shows them. */
final class RunningNodeCheck implements Examination {
    @Override
    public String subject() {
        return "cluster";
    }

    @Override
    public void run(final ExaminedMachine machine, final Advice advice) {
        for (final JsonNode problem : machine.status().at("/overview/problems")) {
            if (!isFoundByAnotherCheck(problem, machine, advice)) {
                final String level = problem.path("level").asText();
                advice.add(level.equals("error") ? Level.ERROR : level.equals("warning") ? Level.WARNING : Level.NOTE,
                    problem.path("text").asText(), problem.path("advice").asText(), problem.path("command").asText());
            }
        }
    }

    private static boolean isFoundByAnotherCheck(final JsonNode problem, final ExaminedMachine machine, final Advice advice) {
        final String node = problem.path("node").asText();
        return switch (problem.path("code").asText()) {
            case "certificate" -> node.equals(machine.status().path("node").asText()); // CertificateCheck has read its files
            // ReplicaCheck knows the channel's error, but only of a MySQL at which the doctor can log in.
            case "replica-stopped", "replica-connecting" -> advice.findings().stream().anyMatch(found -> found.subject().equals("replica"));
            default -> false;
        };
    }
}
