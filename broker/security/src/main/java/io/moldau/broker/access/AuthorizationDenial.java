package io.moldau.broker.access;

import io.moldau.broker.acl.AuthorizationRequest;
import io.moldau.broker.acl.AuthorizationResult;
import org.apache.kafka.common.protocol.ApiKeys;

/// An operation that a client requested and was not authorized to perform.
///
/// @param clientId the client id of the most recent attempt
/// @param count the number of attempts
public record AuthorizationDenial(
        AuthorizationRequest authorizationRequest,
        AuthorizationResult result,
        ApiKeys apiKey,
        String clientId,
        long count,
        long firstAtMs,
        long lastAtMs) {

    AuthorizationDenial withAttempt(ApiKeys latestApiKey, String latestClientId, long nowMs) {
        return new AuthorizationDenial(
                authorizationRequest,
                result,
                latestApiKey,
                latestClientId,
                count + 1,
                firstAtMs,
                nowMs);
    }
}
