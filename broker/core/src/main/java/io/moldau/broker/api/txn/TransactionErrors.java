package io.moldau.broker.api.txn;

import io.moldau.broker.api.RequestContext;
import io.moldau.metadata.Outcome;
import org.apache.kafka.common.protocol.Errors;

/// Selects the error codes for transactional producers.
final class TransactionErrors {
    private TransactionErrors() {}

    /// Replaces PRODUCER_FENCED with INVALID_PRODUCER_EPOCH in requests older than `fencedVersion`
    /// (KIP-588).
    static Errors forVersion(short fencedVersion, RequestContext context, Errors error) {
        return error == Errors.PRODUCER_FENCED && context.apiVersion() < fencedVersion
                ? Errors.INVALID_PRODUCER_EPOCH
                : error;
    }

    static Errors of(Outcome outcome) {
        return outcome instanceof Outcome.Rejected(var error, _) ? error : Errors.NONE;
    }
}
