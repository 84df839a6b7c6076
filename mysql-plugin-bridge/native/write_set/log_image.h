// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Write sets as transactions of MariaDB's binary log, each with a GTID event before it and an XID event after it. The events lack
// checksums, which the server adds. All write sets here are such as batch_admits.
#ifndef CARILLON_LOG_IMAGE_H
#define CARILLON_LOG_IMAGE_H

#include "binlog.h"

enum { XID_EVENT_BYTES = EVENT_HEADER + 8 };

// Appends a transaction whose GTID is still open.
void log_image_add(struct text *image, struct bytes events, int64_t seqno);
// Gives the transactions consecutive GTIDs from `first` on, and each event its end in a log in which the image begins at `offset`.
void log_image_number(struct text *image, struct mariadb_gtid first, uint64_t offset);
// Makes the image of the first transaction in the bytes from `offset` of a log. False: it is cut off, or an end is wrong.
bool log_image_read(struct bytes file, uint64_t offset, size_t checksum_bytes, struct text *image);
// Whether both are the same, apart from the ids and order of table maps, and from hints for replicas.
bool log_image_matches(struct bytes image, struct bytes logged);

#endif
