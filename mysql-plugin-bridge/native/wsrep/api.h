// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// The functions that the server calls through the table in loader.c.
#ifndef CARILLON_API_H
#define CARILLON_API_H

#include "base/wsrep_abi.h"

wsrep_status_t provider_recv(wsrep_t *w, void *recv_ctx);
char *provider_options_get(wsrep_t *w);
wsrep_status_t provider_options_set(wsrep_t *w, const char *text);
wsrep_status_t provider_sst_sent(wsrep_t *w, const wsrep_gtid_t *gtid, int rcode);
wsrep_status_t provider_sst_received(wsrep_t *w, const wsrep_gtid_t *gtid, const wsrep_buf_t *state, int rcode);
wsrep_status_t provider_sync_wait(wsrep_t *w, wsrep_gtid_t *upto, int timeout, wsrep_gtid_t *out);
wsrep_status_t provider_last_committed_id(wsrep_t *w, wsrep_gtid_t *out);
wsrep_seqno_t provider_pause(wsrep_t *w);
wsrep_status_t provider_resume(wsrep_t *w);
wsrep_status_t provider_desync(wsrep_t *w);
wsrep_status_t provider_resync(wsrep_t *w);
wsrep_status_t provider_init(wsrep_t *w, const struct wsrep_init_args *args);
void provider_free(wsrep_t *w);
wsrep_status_t provider_connect(wsrep_t *w, const char *name, const char *url, const char *donor, wsrep_bool_t bootstrap);
wsrep_status_t provider_disconnect(wsrep_t *w);
struct wsrep_stats_var *provider_stats_get(wsrep_t *w);
void provider_stats_free(wsrep_t *w, struct wsrep_stats_var *vars);
void provider_stats_reset(wsrep_t *w);
wsrep_status_t provider_append_key(wsrep_t *w, wsrep_ws_handle_t *handle, const wsrep_key_t *keys, size_t count, wsrep_key_type_t type,
                                   wsrep_bool_t copy);
wsrep_status_t provider_append_data(wsrep_t *w, wsrep_ws_handle_t *handle, const wsrep_buf_t *data, size_t count, wsrep_data_type_t type,
                                    wsrep_bool_t copy);
wsrep_status_t provider_certify(wsrep_t *w, wsrep_conn_id_t connection, wsrep_ws_handle_t *handle, uint32_t flags, wsrep_trx_meta_t *meta);
wsrep_status_t provider_commit_order_enter(wsrep_t *w, const wsrep_ws_handle_t *handle, const wsrep_trx_meta_t *meta);
wsrep_status_t provider_commit_order_leave(wsrep_t *w, const wsrep_ws_handle_t *handle, const wsrep_trx_meta_t *meta,
                                           const wsrep_buf_t *error);
wsrep_status_t provider_release(wsrep_t *w, wsrep_ws_handle_t *handle);
wsrep_status_t provider_replay_trx(wsrep_t *w, const wsrep_ws_handle_t *handle, void *trx_ctx);
wsrep_status_t provider_abort_certification(wsrep_t *w, wsrep_seqno_t bf_seqno, wsrep_trx_id_t victim, wsrep_seqno_t *victim_seqno);
wsrep_status_t provider_rollback(wsrep_t *w, wsrep_trx_id_t id, const wsrep_buf_t *data);
wsrep_status_t provider_preordered_collect(wsrep_t *w, wsrep_po_handle_t *handle, const wsrep_buf_t *data, size_t count, wsrep_bool_t copy);
wsrep_status_t provider_preordered_commit(wsrep_t *w, wsrep_po_handle_t *handle, const wsrep_uuid_t *source, uint32_t flags, int pa_range,
                                          wsrep_bool_t commit);
wsrep_status_t provider_to_execute_start(wsrep_t *w, wsrep_conn_id_t connection, const wsrep_key_t *keys, size_t keys_num,
                                         const wsrep_buf_t *action, size_t count, uint32_t flags, wsrep_trx_meta_t *meta);
wsrep_status_t provider_to_execute_end(wsrep_t *w, wsrep_conn_id_t connection, const wsrep_buf_t *error);

#endif
