// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

/** Reads and writes the binary log events of MariaDB and MySQL, of which a server's write set consists. It opens no file. */
package io.carillon.binlog;
