package io.moldau.broker.admin.auth;

import java.util.Collection;
import java.util.Collections;
import java.util.List;

/// The schemes of the `Authorization` header, with the SASL mechanisms that verify them.
enum AuthScheme {
    /// RFC 4559.
    NEGOTIATE,
    /// RFC 7617.
    BASIC,
    /// RFC 6750.
    BEARER;

    /// Returns the value of `WWW-Authenticate`.
    String challenge() {
        return switch (this) {
            case NEGOTIATE -> "Negotiate";
            case BASIC -> "Basic realm=\"Moldau\", charset=\"UTF-8\"";
            case BEARER -> "Bearer realm=\"Moldau\"";
        };
    }

    /// Returns the mechanisms in the order in which they are tried.
    List<String> mechanisms() {
        return switch (this) {
            case NEGOTIATE -> List.of("GSSAPI");
            case BASIC -> List.of("SCRAM-SHA-512", "SCRAM-SHA-256", "PLAIN");
            case BEARER -> List.of("OAUTHBEARER");
        };
    }

    boolean isVerifiedBy(Collection<String> enabled) {
        return !Collections.disjoint(mechanisms(), enabled);
    }
}
