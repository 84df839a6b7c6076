// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.jepsen.environment;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Places whose packets go through the kernel's filter, which is there from {@link #filter} on. */
abstract class FilteredEnvironment implements Environment {
    private static final long DELAY_NS = TimeUnit.MILLISECONDS.toNanos(50);

    private List<Place> places;
    private final List<DelayLine> delayLines = new ArrayList<>();
    private PacketFilter filter;

    /** The places are made. */
    final void filter(final List<Place> made) {
        leaveUnfiltered(made);
        filter = new PacketFilter(places);
    }

    /** The places are made, for a run without faults of the network. */
    final void leaveUnfiltered(final List<Place> made) {
        places = List.copyOf(made);
    }

    @Override
    public final List<Place> places() {
        return places;
    }

    @Override
    public final void lose(final Place from, final Place to, final int percent) {
        filter.lose(from, to, percent);
    }

    @Override
    public final void slow(final Place from, final Place to) {
        filter.slow(from, to);
    }

    @Override
    public final void delay(final Place place) {
        delayLines.add(new DelayLine(place, DELAY_NS));
    }

    @Override
    public final void heal() {
        endDelays();
        filter.heal();
    }

    private void endDelays() {
        delayLines.forEach(DelayLine::close);
        delayLines.clear();
    }

    @Override
    public void close() {
        endDelays();
    }

    /** Removes what the filter was told. */
    final void unfilter() {
        if (filter != null) {
            filter.remove();
        }
    }
}
