// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.service.metrics;

import io.carillon.service.http.HttpReply;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import io.prometheus.metrics.model.snapshots.ClassicHistogramBuckets;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import io.prometheus.metrics.model.snapshots.InfoSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** The metrics of one scrape. Prometheus' own library checks their names and writes them. */
public final class MetricsText {
    private static final PrometheusTextFormatWriter WRITER = PrometheusTextFormatWriter.create();

    private final String prefix;
    private final List<MetricSnapshot> metrics = new ArrayList<>();

    /** Each name is {@code prefix}, an underscore and what is given below. */
    public MetricsText(final String prefix) {
        this.prefix = prefix;
    }

    /** The metric {@code info}; {@code labels} are names and values in turn. */
    public void info(final String help, final String... labels) {
        metrics.add(InfoSnapshot.builder().name(prefix).help(help)
            .dataPoint(InfoSnapshot.InfoDataPointSnapshot.builder().labels(Labels.of(labels)).build()).build());
    }

    public void flag(final String name, final String help, final boolean isSet) {
        gauge(name, help, isSet ? 1 : 0);
    }

    public void gauge(final String name, final String help, final double value) {
        gauges(name, help, Map.of(Labels.EMPTY, value));
    }

    /** A gauge with one label. */
    public void gauges(final String name, final String help, final String label, final Map<String, ? extends Number> values) {
        gauges(name, help,
            values.entrySet().stream().collect(Collectors.toMap(one -> Labels.of(label, one.getKey()), Map.Entry::getValue)));
    }

    public void gauges(final String name, final String help, final Map<Labels, ? extends Number> values) {
        final GaugeSnapshot.Builder gauge = GaugeSnapshot.builder().name(prefix + "_" + name).help(help);
        values.forEach((labels, value) ->
            gauge.dataPoint(GaugeSnapshot.GaugeDataPointSnapshot.builder().labels(labels).value(value.doubleValue()).build()));
        metrics.add(gauge.build());
    }

    /** Its name gets the ending {@code _total}. */
    public void counter(final String name, final String help, final double value) {
        counters(name, help, Map.of(Labels.EMPTY, value));
    }

    public void counters(final String name, final String help, final Map<Labels, ? extends Number> values) {
        final CounterSnapshot.Builder counter = CounterSnapshot.builder().name(prefix + "_" + name).help(help);
        values.forEach((labels, value) ->
            counter.dataPoint(CounterSnapshot.CounterDataPointSnapshot.builder().labels(labels).value(value.doubleValue()).build()));
        metrics.add(counter.build());
    }

    /** {@code counts} are those of each bucket alone, and the last of {@code upperBounds} is infinite. */
    public void histogram(final String name, final String help, final double[] upperBounds, final long[] counts, final double sum) {
        metrics.add(HistogramSnapshot.builder().name(prefix + "_" + name).help(help).dataPoint(HistogramSnapshot.HistogramDataPointSnapshot
            .builder().classicHistogramBuckets(ClassicHistogramBuckets.of(upperBounds, counts)).sum(sum).build()).build());
    }

    /** Adds what Prometheus' libraries say of every process, under their names. */
    public void process() {
        final ProcessHandle.Info process = ProcessHandle.current().info();
        process.totalCpuDuration().ifPresent(used -> metrics.add(CounterSnapshot.builder().name("process_cpu_seconds")
            .help("Processor time that this process has used")
            .dataPoint(CounterSnapshot.CounterDataPointSnapshot.builder().value(used.toMillis() / 1e3).build()).build()));
        process.startInstant().ifPresent(start -> metrics.add(GaugeSnapshot.builder().name("process_start_time_seconds")
            .help("When this process has started, in seconds since 1970")
            .dataPoint(GaugeSnapshot.GaugeDataPointSnapshot.builder().value(start.getEpochSecond()).build()).build()));
    }

    public HttpReply reply() {
        final ByteArrayOutputStream text = new ByteArrayOutputStream(8192);
        try {
            WRITER.write(text, new MetricSnapshots(metrics));
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
        return HttpReply.of(HttpResponseStatus.OK, WRITER.getContentType(), text.toByteArray());
    }
}
