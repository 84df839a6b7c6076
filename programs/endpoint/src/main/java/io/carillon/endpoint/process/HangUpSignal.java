// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.process;

import java.lang.reflect.Proxy;

/**
 * SIGHUP, by which services are told to read their files again. By reflection: the compiler warns of the class whatever it is told, and
 * there is no other.
 */
final class HangUpSignal {
    private static final String NAME = "HUP";

    private HangUpSignal() {
    }

    /** {@code task} runs at each signal from now on, on a thread of its own. Without it, the signal ends the process. */
    static void runs(final Runnable task) {
        try {
            final Class<?> signal = Class.forName("sun.misc.Signal");
            final Class<?> handler = Class.forName("sun.misc.SignalHandler");
            final Object proxy = Proxy.newProxyInstance(HangUpSignal.class.getClassLoader(), new Class<?>[] {handler},
                (self, method, arguments) -> {
                    if (method.getName().equals("handle")) {
                        task.run();
                    }
                    return null;
                });
            signal.getMethod("handle", signal, handler).invoke(null, signal.getConstructor(String.class).newInstance(NAME), proxy);
        } catch (final ReflectiveOperationException e) {
            throw new IllegalStateException("this Java runtime has no signals", e);
        }
    }
}
