package io.moldau.broker.limits;

import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.Outcome.Rejected;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.NullMarked;

/// Chooses the error with which a limit on state rejects a producer or a member of a group. These
/// clients stop on an error that they do not expect, so they get one that they retry until there is
/// room. An admin client keeps the error that names the cause.
@NullMarked
final class RetriableRejections {
    private RetriableRejections() {}

    static Rejected of(ApiMessage request, Rejected rejection) {
        return switch (request) {
            // The only retriable error that the Java client expects in both responses.
            case SyncGroupRequestData _ -> notAvailable(rejection);
            case JoinGroupRequestData _ ->
                    rejection.error().exception() instanceof RetriableException
                            ? rejection
                            : notAvailable(rejection);
            case ConsumerGroupHeartbeatRequestData _,
                    ShareGroupHeartbeatRequestData _,
                    StreamsGroupHeartbeatRequestData _,
                    TxnOffsetCommitRequestData _ ->
                    retriable(rejection);
            case OffsetCommitRequestData commit when commit.generationIdOrMemberEpoch() >= 0 ->
                    retriable(rejection);
            default -> rejection;
        };
    }

    static Rejected of(MetadataCommand command, Rejected rejection) {
        return switch (command) {
            case MetadataCommand.InitProducerId _,
                    MetadataCommand.AddPartitionsToTxn _,
                    MetadataCommand.TxnOffsetCommit _ ->
                    retriable(rejection);
            default -> rejection;
        };
    }

    static Rejected retriable(Rejected rejection) {
        return new Rejected(Errors.COORDINATOR_LOAD_IN_PROGRESS, rejection.message());
    }

    private static Rejected notAvailable(Rejected rejection) {
        return new Rejected(Errors.COORDINATOR_NOT_AVAILABLE, rejection.message());
    }
}
