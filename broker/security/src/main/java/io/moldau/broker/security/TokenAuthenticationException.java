package io.moldau.broker.security;

import javax.security.sasl.SaslException;

/// Authentication with a delegation token failed. The message is logged and is not sent to the
/// client.
final class TokenAuthenticationException extends SaslException {
    private static final long serialVersionUID = 1;

    TokenAuthenticationException(String reason) {
        super(reason);
    }
}
