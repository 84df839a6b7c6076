// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.admin;

import io.carillon.wsrep.Metric;
import io.carillon.wsrep.MetricSink;
import java.util.LinkedHashMap;
import java.util.Map;

/** Metrics by the names that status variables have. */
final class MetricValues implements MetricSink {
    private final Map<String, Object> values = new LinkedHashMap<>();

    Map<String, Object> values() {
        return values;
    }

    @Override
    public void add(final Metric metric, final long value) {
        values.put(metric.shownAs(), value);
    }

    @Override
    public void add(final Metric metric, final double value) {
        values.put(metric.shownAs(), value);
    }

    @Override
    public void add(final Metric metric, final String value) {
        values.put(metric.shownAs(), value);
    }
}
