package io.moldau.broker.access;

import org.apache.kafka.common.protocol.ApiKeys;

/// An operation that a client requested and was not authorized to perform.
///
/// @param clientId the client id of the most recent attempt
/// @param count the number of attempts
public record Denial(
        Question question,
        Verdict verdict,
        ApiKeys request,
        String clientId,
        long count,
        long firstAtMs,
        long lastAtMs) {

    Denial again(ApiKeys anotherRequest, String anotherClientId, long nowMs) {
        return new Denial(
                question, verdict, anotherRequest, anotherClientId, count + 1, firstAtMs, nowMs);
    }
}
