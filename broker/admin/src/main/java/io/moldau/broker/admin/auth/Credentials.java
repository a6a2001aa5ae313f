package io.moldau.broker.admin.auth;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.moldau.broker.admin.model.SessionModel.LoginRequest;
import java.util.Base64;
import java.util.Locale;
import java.util.Objects;

/// What a client presents in the `Authorization` header or to the login route.
///
/// @param user a user name or the id of a delegation token; empty unless the scheme is Basic
/// @param secret a password, a token, or a ticket in Base64; empty if it is missing or malformed
record Credentials(AuthScheme scheme, String user, String secret) {
    private static final Credentials MALFORMED = new Credentials(AuthScheme.BASIC, "", "");

    static Credentials of(LoginRequest request) {
        return request.token() != null
                ? new Credentials(AuthScheme.BEARER, "", request.token())
                : new Credentials(
                        AuthScheme.BASIC,
                        Objects.requireNonNullElse(request.user(), ""),
                        Objects.requireNonNullElse(request.password(), ""));
    }

    static Credentials parse(String authorization) {
        var parts = authorization.split(" +", 2);
        var value = parts.length == 2 ? parts[1] : "";
        return switch (parts[0].toLowerCase(Locale.ROOT)) {
            case "negotiate" -> new Credentials(AuthScheme.NEGOTIATE, "", value);
            case "bearer" -> new Credentials(AuthScheme.BEARER, "", value);
            case "basic" -> {
                var pair = new String(decode(value), UTF_8).split(":", 2);
                yield pair.length == 2
                        ? new Credentials(AuthScheme.BASIC, pair[0], pair[1])
                        : MALFORMED;
            }
            default -> MALFORMED;
        };
    }

    /// Returns no bytes if the text is malformed.
    static byte[] decode(String base64) {
        try {
            return Base64.getDecoder().decode(base64);
        } catch (IllegalArgumentException _) {
            return new byte[0];
        }
    }

    @Override
    public String toString() {
        return "Credentials[scheme=" + scheme + ", user=" + user + "]";
    }
}
