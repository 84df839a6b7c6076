// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.jepsen.workload;

import io.carillon.jepsen.checker.Anomaly;
import io.carillon.jepsen.checker.InnoDbLevel;
import io.carillon.jepsen.database.Session;
import io.carillon.jepsen.history.Operation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;

/** Elements are added one by one, and none that was acknowledged is missing for whoever looks later. */
public final class SetWorkload implements Workload {
    private static final String ELEMENTS = "elements";
    private static final int SHOWN = 10;
    private static final String ADD = "add";
    private static final Task LOOK = new Task("read", null);

    private final AtomicLong next = new AtomicLong();

    @Override
    public List<String> tables() {
        return List.of(ELEMENTS);
    }

    @Override
    public Task next(final Random random) {
        return random.nextInt(20) == 0 ? LOOK : new Task(ADD, next.getAndIncrement());
    }

    @Override
    public Object perform(final Session session, final Task task, final Random random) {
        session.begin();
        Object answer = task.value();
        if (task.equals(LOOK)) {
            answer = List.copyOf(session.scan(ELEMENTS, 0, Long.MAX_VALUE).keySet());
        } else {
            session.write(ELEMENTS, (Long)task.value(), "");
        }
        session.commit();
        return answer;
    }

    @Override
    public List<Task> finalTasks() {
        return List.of(LOOK);
    }

    /**
     * Lost is what was acknowledged before a last look began and is not in it; stale what is missing in an earlier one, which only a
     * promise of strong consistency forbids; unexpected what failed, whenever that was known, or was not added yet.
     */
    @Override
    public List<Finding> judge(final List<Operation> history, final List<String> promises) {
        final int healed = FinalReads.begin(history);
        final Set<Long> acknowledged = new TreeSet<>();
        final Set<Long> begun = new HashSet<>();
        final Set<Long> failed = new HashSet<>();
        final Set<Long> everSeen = new HashSet<>();
        final Map<Integer, Set<Long>> expected = new HashMap<>();
        final Set<Long> lost = new TreeSet<>();
        final Set<Long> stale = new TreeSet<>();
        final Set<Long> unexpected = new TreeSet<>();
        for (final Operation operation : history) {
            if (operation.function().equals(LOOK.function())) {
                if (operation.type() == Operation.Type.INVOKE) {
                    expected.put(operation.process(), new TreeSet<>(acknowledged));
                } else if (operation.type() == Operation.Type.OK) {
                    final Set<Long> seen = ((List<?>)operation.value()).stream().map(Long.class::cast).collect(Collectors.toSet());
                    final Set<Long> missing = operation.index() > healed ? lost : stale;
                    expected.remove(operation.process()).stream().filter(element -> !seen.contains(element)).forEach(missing::add);
                    seen.stream().filter(element -> !begun.contains(element)).forEach(unexpected::add);
                    everSeen.addAll(seen);
                }
            } else if (operation.function().equals(ADD)) {
                (switch (operation.type()) {
                    case INVOKE, INFO -> begun;
                    case OK -> acknowledged;
                    case FAIL -> failed;
                }).add((Long)operation.value());
            }
        }
        everSeen.stream().filter(failed::contains).forEach(unexpected::add);
        final List<Finding> findings = new ArrayList<>();
        if (healed != Integer.MAX_VALUE) {
            findings.add(finding("nothing acknowledged is lost", "lost", lost));
        }
        findings.add(finding("nothing comes from nowhere", "unexpected", unexpected));
        if (promises.stream().anyMatch(promise -> InnoDbLevel.named(promise).isPresent()
            || promise.startsWith("str") && !promise.startsWith("strong-session") && !promise.endsWith("read-committed"))) {
            findings.add(finding("what was acknowledged is seen at once", "stale", stale));
        }
        return findings;
    }

    private static Finding finding(final String promise, final String name, final Set<Long> elements) {
        return new Finding(promise, elements.isEmpty(), elements.isEmpty() ? List.of() : List.of(new Anomaly(name, elements.size()
            + " elements, such as " + elements.stream().limit(SHOWN).toList(), List.of())));
    }
}
