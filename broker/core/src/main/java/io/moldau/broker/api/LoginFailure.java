package io.moldau.broker.api;

import org.jspecify.annotations.Nullable;

/// A rejected authentication.
///
/// @param mechanism an enabled SASL mechanism, an HTTP scheme or [#TLS]; empty if there is none
/// @param user the name that the client sent, which may be a misplaced password; empty if unknown
/// @param error a constant that classifies the failure
/// @param reason the cause for the node's log; null to write nothing there
public record LoginFailure(String mechanism, String user, String error, @Nullable String reason) {
    private static final String TLS = "TLS";

    public static final LoginFailure TLS_HANDSHAKE =
            new LoginFailure(TLS, "", "TLS_HANDSHAKE_FAILED", null);
    public static final LoginFailure NO_CERTIFICATE =
            new LoginFailure(TLS, "", "CERTIFICATE_REQUIRED", null);
    public static final LoginFailure NO_PRINCIPAL =
            new LoginFailure("", "", "PRINCIPAL_REJECTED", null);
}
