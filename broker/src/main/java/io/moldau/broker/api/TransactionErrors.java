package io.moldau.broker.api;

import io.moldau.metadata.Outcome;
import org.apache.kafka.common.protocol.Errors;

/// Selects the error codes for transactional producers.
final class TransactionErrors {
    private TransactionErrors() {}

    /// Replaces PRODUCER_FENCED with INVALID_PRODUCER_EPOCH in requests older than `version`
    /// (KIP-588).
    static Errors since(short version, RequestContext context, Errors error) {
        return error == Errors.PRODUCER_FENCED && context.apiVersion() < version
                ? Errors.INVALID_PRODUCER_EPOCH
                : error;
    }

    static Errors of(Outcome outcome) {
        return outcome instanceof Outcome.Refused(var error, _) ? error : Errors.NONE;
    }
}
