// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.wsrep;

/** What a node's data is, as far as founding by count cares. The order is the wire's; a later constant makes a better founder. */
public enum DataContents {
    /** The node is an arbitrator. */
    NO_SERVER,
    /** The data directory has not been initialised. */
    NOTHING,
    /** The data directory has what the installation of a server leaves. */
    SYSTEM_TABLES,
    /** The data directory has databases of users. */
    DATABASES
}
