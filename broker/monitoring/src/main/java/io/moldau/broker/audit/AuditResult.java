package io.moldau.broker.audit;

import org.apache.kafka.common.protocol.Errors;

/// How an audited operation ended.
enum AuditResult {
    SUCCESS,
    /// The change may have been applied, or may still be.
    UNKNOWN,
    VALIDATED,
    FAILED,
    DENIED;

    static AuditResult of(Errors error) {
        return switch (error) {
            case NONE -> SUCCESS;
            // A handler can return each of these after it has started the change.
            case REQUEST_TIMED_OUT,
                    UNKNOWN_SERVER_ERROR,
                    KAFKA_STORAGE_ERROR,
                    NOT_CONTROLLER,
                    NOT_COORDINATOR, // Also the response to a write that has timed out.
                    COORDINATOR_NOT_AVAILABLE,
                    COORDINATOR_LOAD_IN_PROGRESS,
                    CONCURRENT_TRANSACTIONS,
                    NOT_LEADER_OR_FOLLOWER,
                    NOT_ENOUGH_REPLICAS_AFTER_APPEND ->
                    UNKNOWN;
            default -> FAILED;
        };
    }

    boolean mayHaveChanged() {
        return this == SUCCESS || this == UNKNOWN;
    }
}
