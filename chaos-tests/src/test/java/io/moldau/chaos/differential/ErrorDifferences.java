package io.moldau.chaos.differential;

import static io.moldau.chaos.differential.IntendedDifferences.ANY;
import static io.moldau.chaos.differential.IntendedDifferences.ERROR;
import static io.moldau.chaos.differential.IntendedDifferences.SENTENCE;
import static io.moldau.chaos.differential.IntendedDifferences.byDesign;
import static io.moldau.chaos.differential.IntendedDifferences.safer;

import java.util.List;

/// The entries of [IntendedDifferences] that concern which error a failed request gets.
final class ErrorDifferences {
    private static final String TOPIC_ERRORS =
            "INVALID_REPLICATION_FACTOR|TOPIC_ALREADY_EXISTS|INVALID_TOPIC_EXCEPTION";

    private ErrorDifferences() {}

    static List<IntendedDifferences.Entry> all() {
        return List.of(
                byDesign("Moldau returns an error message where Kafka returns none.")
                        .rule(ANY, ".*error_message", "null|", SENTENCE)
                        .when(DifferenceConditions::isMessageOfError),
                safer(
                                "Where Kafka fails with UNKNOWN_SERVER_ERROR, Moldau either handles the request successfully or returns a specific error code.")
                        .rule(ANY, ERROR, "UNKNOWN_SERVER_ERROR", "(?!UNKNOWN_SERVER_ERROR|NONE).*")
                        .rule(ANY, ERROR, "UNKNOWN_SERVER_ERROR", "NONE")
                        .thenDiverges()
                        .rule(
                                "DescribeTopicPartitions",
                                "topics\\[\\]\\.name=.* => .*UNKNOWN_SERVER_ERROR",
                                "next_cursor.*",
                                ANY,
                                ANY)
                        .rule(
                                "Metadata",
                                "name=null.* => .*brokers=\\[\\].*UNKNOWN_SERVER_ERROR",
                                "cluster_id|controller_id|brokers.*|topics\\[.*",
                                ANY,
                                ANY),
                byDesign(
                                "If a request is invalid for several reasons, Moldau may report another one than Kafka. For example, it authorizes most requests before it validates them.")
                        .rule(
                                "OffsetCommit",
                                ERROR,
                                "GROUP_ID_NOT_FOUND|ILLEGAL_GENERATION|NOT_COORDINATOR|REBALANCE_IN_PROGRESS|UNKNOWN_MEMBER_ID",
                                "OFFSET_METADATA_TOO_LARGE")
                        .when(DifferenceConditions::hasOversizedMetadata)
                        .rule("OffsetCommit", ERROR, "UNKNOWN_TOPIC_.*", "NOT_COORDINATOR")
                        .when(DifferenceConditions::isKafkasErrorForAnotherPartition)
                        .rule(
                                "ConsumerGroupHeartbeat",
                                ERROR,
                                "UNSUPPORTED_ASSIGNOR",
                                "GROUP_ID_NOT_FOUND|UNKNOWN_MEMBER_ID|FENCED_MEMBER_EPOCH")
                        .when(OtherErrors::includeActual)
                        .rule(
                                "Fetch",
                                "topic=,",
                                ERROR,
                                "TOPIC_AUTHORIZATION_FAILED",
                                "UNKNOWN_TOPIC_OR_PARTITION")
                        .rule(
                                "Produce|TxnOffsetCommit",
                                ERROR,
                                "UNKNOWN_TOPIC_.*|UNSUPPORTED_COMPRESSION_TYPE",
                                "INVALID_PRODUCER_(EPOCH|ID_MAPPING)")
                        .when(DifferenceConditions::isKafkasErrorForAnotherPartition)
                        .rule(
                                "TxnOffsetCommit",
                                ERROR,
                                "INVALID_GROUP_ID",
                                "OFFSET_METADATA_TOO_LARGE")
                        .when(DifferenceConditions::hasOversizedMetadata)
                        .rule(
                                "Produce",
                                ERROR,
                                "INVALID_(PRODUCER_EPOCH|PRODUCER_ID_MAPPING|TXN_STATE)|TRANSACTION_ABORTABLE",
                                "MESSAGE_TOO_LARGE")
                        .when(OtherErrors::includeActual)
                        .rule(
                                "CreatePartitions|CreateTopics|AlterConfigs|IncrementalAlterConfigs",
                                ERROR,
                                "INVALID_REQUEST",
                                "TOPIC_AUTHORIZATION_FAILED")
                        .when(OtherErrors::includeActual)
                        .rule(
                                "JoinGroup",
                                "metadata=010203",
                                ERROR,
                                "MEMBER_ID_REQUIRED",
                                "INCONSISTENT_GROUP_PROTOCOL")
                        .thenDiverges()
                        .rule(
                                "EndTxn",
                                "=> .*producer_epoch",
                                ERROR,
                                "INVALID_TXN_STATE",
                                "PRODUCER_FENCED")
                        .when(OtherErrors::includeActual)
                        .rule(
                                "AlterUserScramCredentials",
                                "mechanism=[09]",
                                ERROR,
                                "RESOURCE_NOT_FOUND|UNACCEPTABLE_CREDENTIAL",
                                "UNSUPPORTED_SASL_MECHANISM")
                        .rule(
                                "AlterUserScramCredentials",
                                "#2\\]|deletions(\\[[^]]*\\]).*upsertions\\1",
                                ERROR,
                                "RESOURCE_NOT_FOUND|UNACCEPTABLE_CREDENTIAL",
                                "DUPLICATE_RESOURCE")
                        .rule(
                                "DescribeProducers",
                                ERROR,
                                "INVALID_TOPIC_EXCEPTION",
                                "TOPIC_AUTHORIZATION_FAILED")
                        .when(OtherErrors::includeActual)
                        .rule(
                                "AddOffsetsToTxn|AddPartitionsToTxn|EndTxn|Produce|TxnOffsetCommit",
                                "transactional_id=,",
                                ERROR,
                                "INVALID_REQUEST",
                                "INVALID_PRODUCER_ID_MAPPING")
                        .rule(
                                "Produce",
                                "^v([3-9]|1[01]) ",
                                ERROR,
                                "INVALID_PRODUCER_ID_MAPPING",
                                "INVALID_TXN_STATE")
                        .rule(
                                "Produce",
                                "transactional_id=null",
                                ERROR,
                                "TRANSACTIONAL_ID_AUTHORIZATION_FAILED",
                                "TOPIC_AUTHORIZATION_FAILED|UNKNOWN_TOPIC_ID")
                        .when(OtherErrors::includeActual)
                        .rule(
                                "JoinGroup",
                                "(protocol_type=,|protocols=\\[\\]|metadata=010203).* => ",
                                ERROR,
                                "UNKNOWN_MEMBER_ID",
                                "INCONSISTENT_GROUP_PROTOCOL")
                        .rule(
                                "AlterConfigs|IncrementalAlterConfigs",
                                ERROR,
                                "INVALID_(CONFIG|REQUEST)",
                                "UNKNOWN_TOPIC_OR_PARTITION")
                        .when(OtherErrors::includeActual)
                        .rule(
                                "AlterConfigs|IncrementalAlterConfigs",
                                "resource_name=(|\\.\\.|x{300}),",
                                ERROR,
                                "INVALID_(CONFIG|REQUEST)",
                                "INVALID_TOPIC_EXCEPTION")
                        .rule(
                                "DeleteTopics",
                                ERROR,
                                "INVALID_REQUEST",
                                "UNKNOWN_TOPIC_.*|TOPIC_AUTHORIZATION_FAILED")
                        .when(OtherErrors::includeActual)
                        .rule(
                                "Fetch|ListOffsets|OffsetForLeaderEpoch|Produce",
                                ERROR,
                                "(FENCED|UNKNOWN)_LEADER_EPOCH|UNSUPPORTED_COMPRESSION_TYPE",
                                "NOT_LEADER_OR_FOLLOWER")
                        .when(OtherErrors::includeActual)
                        .rule(
                                "CreateTopics",
                                "num_partitions=(0|-2).* => ",
                                ERROR,
                                TOPIC_ERRORS,
                                "INVALID_PARTITIONS")
                        .rule(
                                "CreateTopics",
                                "configs\\[[^]]*\\]\\.(name=(?!retention\\.ms)|value=(?!\\d)).* => ",
                                ERROR,
                                TOPIC_ERRORS,
                                "INVALID_CONFIG")
                        .rule("CreateTopics", ERROR, TOPIC_ERRORS, "INVALID_REPLICA_ASSIGNMENT")
                        .when(DifferenceConditions::hasInvalidAssignment)
                        .rule(
                                "CreateTopics",
                                "num_partitions=\\d{6}.*assignments\\[0\\]",
                                ERROR,
                                "INVALID_REQUEST",
                                "POLICY_VIOLATION"));
    }
}
