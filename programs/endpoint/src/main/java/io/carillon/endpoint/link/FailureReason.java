// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.link;

import io.netty.handler.ssl.NotSslRecordException;
import java.io.FileNotFoundException;
import java.security.cert.CertPathBuilderException;

/** Why a connection failed, for people: what lies below the wrappers of Netty and of TLS. */
final class FailureReason {
    private static final int DEPTH_MAX = 10;
    /** Netty puts the system call before the system's words. */
    private static final String SYSTEM_CALL = "^\\w+\\(\\.\\.\\) failed with error\\(-\\d+\\): ";
    /** In BoringSSL's words for what the other side said last. */
    private static final String ALERT = "_ALERT_";

    private FailureReason() {
    }

    static String of(final Throwable failure) {
        Throwable cause = failure;
        for (int i = 0; i < DEPTH_MAX && !(cause instanceof NotSslRecordException); i++) {
            final Throwable next = cause.getCause();
            if (next == null) {
                break;
            }
            cause = next;
        }
        if (cause instanceof NotSslRecordException) {
            return "it does not speak TLS"; // the message has all that it sent
        }
        if (cause instanceof CertPathBuilderException) {
            return "its certificate is of no CA that is trusted here";
        }
        if (cause instanceof FileNotFoundException) {
            return "there is no such file";
        }
        final String message = cause.getMessage();
        if (message == null || message.isBlank()) {
            return cause.getClass().getSimpleName();
        }
        final int alert = message.indexOf(ALERT);
        return alert < 0 ? message.replaceFirst(SYSTEM_CALL, "") : "it ended the TLS handshake (" + message.substring(alert + 1)
            + "); is the certificate that it was shown of the same CA, and valid?";
    }
}
