package io.moldau.broker.api;

import java.util.List;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/// Replaces partition error codes that the version of a request does not define. Clients treat an
/// unexpected code as fatal, even if the condition is retriable.
///
/// It covers the APIs whose errors come from many places, including [RequestFailure]. The handlers
/// of the other APIs choose their version-dependent codes themselves.
///
/// [RequestHandler#errorResponse] does not know the version, so this class also removes the fields
/// that it sets only for old versions.
public final class VersionedErrors {
    private static final int NEVER = Integer.MAX_VALUE;
    private static final int JOIN_NULL_PROTOCOL_VERSION = 7;
    private static final int OFFSET_FETCH_GROUP_ERROR_VERSION = 2;

    /// @param since the first version that may receive `error`
    private record Rule(Errors error, int since, Errors replacement) {}

    private static final List<Rule> PRODUCE =
            List.of(
                    new Rule(Errors.KAFKA_STORAGE_ERROR, 4, Errors.NOT_LEADER_OR_FOLLOWER),
                    new Rule(Errors.TRANSACTION_ABORTABLE, 11, Errors.INVALID_TXN_STATE),
                    new Rule(Errors.CONCURRENT_TRANSACTIONS, 12, Errors.NOT_ENOUGH_REPLICAS));

    private static final List<Rule> FETCH =
            List.of(new Rule(Errors.KAFKA_STORAGE_ERROR, 6, Errors.NOT_LEADER_OR_FOLLOWER));

    private static final List<Rule> TXN_OFFSET_COMMIT =
            List.of(
                    new Rule(
                            Errors.COORDINATOR_LOAD_IN_PROGRESS,
                            2,
                            Errors.COORDINATOR_NOT_AVAILABLE),
                    new Rule(Errors.TRANSACTION_ABORTABLE, 4, Errors.INVALID_TXN_STATE),
                    new Rule(Errors.CONCURRENT_TRANSACTIONS, 5, Errors.COORDINATOR_NOT_AVAILABLE),
                    new Rule(Errors.GROUP_ID_NOT_FOUND, 6, Errors.ILLEGAL_GENERATION),
                    new Rule(Errors.STALE_MEMBER_EPOCH, 6, Errors.ILLEGAL_GENERATION),
                    new Rule(Errors.PRODUCER_FENCED, NEVER, Errors.INVALID_PRODUCER_EPOCH));

    private VersionedErrors() {}

    /// Changes `response` in place. Current versions of Produce and Fetch are not traversed.
    public static void replaceIn(ApiMessage response, short version) {
        switch (response) {
            case ProduceResponseData produce when version < PRODUCE.getLast().since() -> {
                for (var topic : produce.responses()) {
                    for (var partition : topic.partitionResponses()) {
                        partition.setErrorCode(code(PRODUCE, version, partition.errorCode()));
                    }
                }
            }
            case FetchResponseData fetch when version < FETCH.getLast().since() -> {
                for (var topic : fetch.responses()) {
                    for (var partition : topic.partitions()) {
                        partition.setErrorCode(code(FETCH, version, partition.errorCode()));
                    }
                }
            }
            case TxnOffsetCommitResponseData commit -> {
                for (var topic : commit.topics()) {
                    for (var partition : topic.partitions()) {
                        partition.setErrorCode(
                                code(TXN_OFFSET_COMMIT, version, partition.errorCode()));
                    }
                }
            }
            case JoinGroupResponseData join
                    when version >= JOIN_NULL_PROTOCOL_VERSION && "".equals(join.protocolName()) ->
                    join.setProtocolName(null);
            case OffsetFetchResponseData offsets
                    when version >= OFFSET_FETCH_GROUP_ERROR_VERSION
                            && offsets.errorCode() != Errors.NONE.code() ->
                    offsets.setTopics(List.of());
            default -> {}
        }
    }

    /// @param rules in ascending order of their versions
    private static short code(List<Rule> rules, short version, short code) {
        if (code != Errors.NONE.code()) {
            for (var rule : rules) {
                if (rule.error().code() == code && version < rule.since()) {
                    return rule.replacement().code();
                }
            }
        }
        return code;
    }
}
