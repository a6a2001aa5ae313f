package io.moldau.broker.objectstore.s3;

import java.time.DateTimeException;
import java.time.Instant;
import java.util.function.Function;

/// An access key.
///
/// @param sessionToken empty for a permanent key
/// @param expiresAtMs [#NEVER] for a key without a known end
record Credentials(String keyId, String secret, String sessionToken, long expiresAtMs) {
    static final long NEVER = Long.MAX_VALUE;

    /// Whether all parts are present, and those that are sent fit in a header.
    boolean isWellFormed() {
        return keyId.matches("[!-~]+") && !secret.isEmpty() && sessionToken.matches("[!-~]*");
    }

    /// Builds a key from the fields that both STS and the instance metadata service return.
    static Credentials temporary(Function<String, String> field, String tokenField, String origin)
            throws CredentialsException {
        try {
            var credentials =
                    new Credentials(
                            field.apply("AccessKeyId"),
                            field.apply("SecretAccessKey"),
                            field.apply(tokenField),
                            Instant.parse(field.apply("Expiration")).toEpochMilli());
            if (credentials.isWellFormed()) {
                return credentials;
            }
        } catch (DateTimeException | ArithmeticException noExpiration) {
            // Reported like any other missing field.
        }
        throw new CredentialsException(
                "The response of %s has no access key. Check that address".formatted(origin),
                false);
    }

    @Override
    public String toString() {
        return "Credentials[hidden]";
    }
}
