package io.moldau.chaos.workload;

import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;
import org.jspecify.annotations.NullMarked;

/// The calls of the workload's clients that involve a coordinator, named after their request.
@NullMarked
enum CoordinatorRequest {
    INIT_PRODUCER_ID("InitProducerId", CoordinatorType.TRANSACTION),

    /// The first send of a transaction. In transaction version 2, the partition's leader adds the
    /// partition.
    ADD_PARTITIONS_TO_TXN("AddPartitionsToTxn", CoordinatorType.TRANSACTION),
    END_TXN("EndTxn", CoordinatorType.TRANSACTION),
    TXN_OFFSET_COMMIT("TxnOffsetCommit", CoordinatorType.GROUP),
    OFFSET_COMMIT("OffsetCommit", CoordinatorType.GROUP),

    /// The first poll of a member, in either group protocol.
    JOIN("join", CoordinatorType.GROUP),

    /// The close of a member, in either group protocol.
    LEAVE("leave", CoordinatorType.GROUP);

    private final String label;
    private final CoordinatorType type;

    CoordinatorRequest(String label, CoordinatorType type) {
        this.label = label;
        this.type = type;
    }

    /// @param id a transactional id or a group id
    CoordinatorTracker.Key keyOf(String id) {
        return new CoordinatorTracker.Key(type, id);
    }

    /// A fault holds a client at only one call. It lets most of the calls pass that are followed by
    /// an EndTxn, which would otherwise rarely be reached.
    double holdProbability() {
        return this == ADD_PARTITIONS_TO_TXN || this == TXN_OFFSET_COMMIT ? 0.2 : 1;
    }

    String describe(String id) {
        return label + " of " + id;
    }
}
