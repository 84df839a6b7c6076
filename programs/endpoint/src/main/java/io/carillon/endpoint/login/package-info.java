// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

/** Logins at servers without the client: its credentials, the endpoint's own account, and who may not pass. */
package io.carillon.endpoint.login;
