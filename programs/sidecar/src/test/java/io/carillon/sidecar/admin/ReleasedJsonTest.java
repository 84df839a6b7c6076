// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.carillon.group.transport.FreePorts;
import io.carillon.sidecar.process.SelfTestServer;
import io.carillon.sidecar.process.Sidecar;
import io.carillon.sidecar.process.SidecarArguments;
import io.carillon.sidecar.process.SidecarConfig;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Scripts that read {@code carillon status}, {@code ring} and {@code conflicts} with {@code --json} go on working: each line of the list is
 * a command, a field of its answer, and the field's type. The time limit only turns a hang into a failure.
 */
@Timeout(120)
final class ReleasedJsonTest {
    private static final Path RELEASED = Path.of("src/test/resources/released/json-fields.txt");
    private static final Map<String, Class<?>> ANSWERS =
        Map.of("status", NodeStatus.class, "ring", RingStatus.class, "conflicts", ConflictsStatus.class);

    private final Set<String> fields = new TreeSet<>();

    @Test
    void everyReleasedFieldIsThere(@TempDir final Path directory) throws Exception {
        ANSWERS.forEach((command, type) -> addFields(command + " ", type));
        addNames(directory);
        final List<String> released = Files.readAllLines(RELEASED);
        assertTrue(released.size() > 100, "only " + released.size());
        assertEquals(List.of(), released.stream().filter(field -> !fields.contains(field)).toList());
    }

    /** Fields as the answers' classes have them: also those of links and conflicts, which a node alone has none of. */
    private void addFields(final String path, final Type type) {
        if (type instanceof ParameterizedType generic) {
            final Type[] of = generic.getActualTypeArguments();
            addFields(path + (generic.getRawType() == Map.class ? ".*" : "[]"), of[of.length - 1]);
        } else if (type instanceof Class<?> record && record.isRecord()) {
            for (final RecordComponent component : record.getRecordComponents()) {
                addFields(path + (path.endsWith(" ") ? "" : ".") + component.getName(), component.getGenericType());
            }
        } else {
            fields.add(path + (type == String.class ? " text" : type == boolean.class ? " boolean" : " number"));
        }
    }

    /** Fields that no class names, such as {@code positions.certified}: a running node tells them. */
    private void addNames(final Path directory) throws Exception {
        final Path state = directory.resolve("state");
        final Sidecar sidecar = new Sidecar(new SidecarConfig(directory.resolve("s"), state, "carillon.http=none"),
            SidecarArguments.endingWith(ProcessHandle.current().parent().orElseThrow().pid()));
        sidecar.open();
        try (SelfTestServer server = new SelfTestServer(directory.resolve("s"), line -> { })) {
            final String address = FreePorts.nextAddress();
            server.hello(address, "gmcast.listen_addr=tcp://" + address);
            server.found();
            while (!Files.exists(AdminSocket.of(state))) {
                assertFalse(Thread.interrupted(), "the test has timed out");
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
            }
            for (final String command : ANSWERS.keySet()) {
                addNames(command + " ", new ObjectMapper().readTree(AdminClient.ask(AdminSocket.of(state), command)));
            }
        }
        assertEquals(0, sidecar.await());
    }

    private void addNames(final String path, final JsonNode value) {
        value.properties().forEach(field -> addNames(path + (path.endsWith(" ") ? "" : ".") + field.getKey(), field.getValue()));
        if (value.isNumber()) {
            fields.add(path + " number");
        }
    }
}
