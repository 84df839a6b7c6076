// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "leave.h"

#include "base/frames.h"
#include "base/provider.h"
#include "session/session.h"
#include "session/status.h"

void recv_give_up(struct provider *p, const char *reason, bool sound) {
    if (sound) {
        provider_log(p, WSREP_LOG_ERROR, "This node leaves the group, and keeps its data: %s. Restart its server", reason);
        status_set_state(p, WSREP_MEMBER_ERROR, "Error", 5);
    } else {
        provider_log(p, WSREP_LOG_ERROR,
            "Inconsistency detected: %s. This node leaves the group and needs a state transfer from another node: "
            "restart its server. If other servers have stopped, too, run carillon status first", reason);
        status_set_state(p, WSREP_MEMBER_ERROR, "Inconsistent", 12);
    }
    struct frame_out out;
    frame_begin(&out, FRAME_DISCONNECT, UINT64_MAX - 1); // nobody waits for the answer
    if (!out.failed) {
        put_u16(out.bytes + 6, FRAME_DISCONNECT_GIVES_UP);
    }
    session_send_frame(p, &out);
    frame_out_free(&out);
}
