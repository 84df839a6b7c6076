// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.cli.node;

import com.fasterxml.jackson.databind.JsonNode;
import io.carillon.service.process.StateDirectories;
import io.carillon.sidecar.admin.AdminClient;
import io.carillon.sidecar.admin.AdminRequests;
import io.carillon.sidecar.admin.AdminServer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code carillon set}: changes provider options of a running node or arbitrator, whichever server it has. */
@Command(name = "set", mixinStandardHelpOptions = true, description = {
    "Changes provider options of the running node or arbitrator on this machine: all that are named, or none.",
    "They last until the server restarts; to keep them, also write them into wsrep_provider_options.",
    "'carillon options' shows which options can change at run time."},
    footer = {"", "Examples:",
        "  $ carillon set gcs.fc_limit=64 carillon.log.retention=PT2M"})
public final class SetCommand implements Callable<Integer> {
    @Mixin
    @SuppressWarnings("NullAway.Init") // picocli's
    private NodeAddress node;

    @SuppressWarnings("NullAway.Init")
    @Parameters(arity = "1..*", paramLabel = "NAME=VALUE", description = "An option, or several with ';' between them.")
    private List<String> options;

    @Spec
    @SuppressWarnings("NullAway.Init")
    private CommandSpec spec;

    @Override
    public Integer call() throws IOException {
        final String request = request();
        final AdminAnswer answer = AdminAnswer.of(AdminClient.ask(node.socket(StateDirectories.PACKAGED), request, AdminClient.SLOW_S));
        for (final JsonNode warning : answer.granted().path("warnings")) {
            spec.commandLine().getErr().println("carillon: " + warning.asText());
        }
        return 0;
    }

    /** The sidecar reads one line of limited length, and must not get half of the options. */
    private String request() {
        for (final String option : options) {
            if (option.indexOf('=') < 1) {
                throw new ParameterException(spec.commandLine(), "'" + option + "' is no NAME=VALUE; write no blanks around '='");
            }
        }
        final String request = AdminRequests.SET + String.join(" ; ", options).replace('\n', ' ');
        if (request.getBytes(StandardCharsets.UTF_8).length >= AdminServer.REQUEST_LENGTH_MAX) {
            throw new ParameterException(spec.commandLine(), "the options are longer than " + AdminServer.REQUEST_LENGTH_MAX
                + " bytes; set them with several commands");
        }
        return request;
    }
}
