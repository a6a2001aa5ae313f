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

    private static final String CONTROLLER_APIS =
            "CreateTopics|DeleteTopics|CreatePartitions|ElectLeaders|AlterPartitionReassignments|ListPartitionReassignments";
    private static final String ZERO_TIMEOUT = "timeout_ms=0\\b.* => ";

    private ErrorDifferences() {}

    static List<IntendedDifferences.Entry> all() {
        return List.of(
                byDesign("Moldau returns an error message where Kafka returns none.")
                        .rule(ANY, ".*error_message", "null|", SENTENCE)
                        .when(DifferenceConditions::isMessageOfError),
                byDesign(
                                "The Metadata response that creates a topic usually describes it, or reports why it cannot be created. Kafka creates the topic after its response, so the client must ask again.")
                        .rule(
                                "Metadata",
                                "topics\\[[^]]*]\\.error_code",
                                "UNKNOWN_TOPIC_OR_PARTITION",
                                "NONE")
                        .when(DifferenceConditions::isAutoCreated)
                        .rule(
                                "Metadata",
                                "\\(topics afterwards\\)=.*c[._]d=[1-9]",
                                "topics\\[c[._]d]\\.error_code",
                                "UNKNOWN_TOPIC_OR_PARTITION",
                                "INVALID_TOPIC_EXCEPTION")
                        .inCase(
                                "The name of the topic to create differs from an existing one only in `.` and `_`.")
                        .rule("Metadata", "topics\\[[^]]*]\\.(topic_id|partitions.*)", ANY, ANY)
                        .when(DifferenceConditions::isAutoCreated),
                byDesign(
                                "A request about topics, elections or reassignments with a timeout of zero is processed like any other. Kafka's controller drops it and returns REQUEST_TIMED_OUT.")
                        .rule(CONTROLLER_APIS, ZERO_TIMEOUT, ERROR, "REQUEST_TIMED_OUT", "NONE")
                        .thenDiverges()
                        .rule(
                                CONTROLLER_APIS,
                                ZERO_TIMEOUT,
                                ERROR,
                                "REQUEST_TIMED_OUT",
                                "(?!NONE|UNKNOWN_SERVER_ERROR).*"),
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
                        .inCase("The offset's metadata is also too large.")
                        .rule(
                                "Fetch",
                                "topic=,",
                                ERROR,
                                "TOPIC_AUTHORIZATION_FAILED",
                                "UNKNOWN_TOPIC_OR_PARTITION")
                        .inCase("The topic name is empty.")
                        .rule(
                                "Produce|TxnOffsetCommit",
                                ERROR,
                                "UNKNOWN_TOPIC_.*|UNSUPPORTED_COMPRESSION_TYPE",
                                "INVALID_PRODUCER_(EPOCH|ID_MAPPING)")
                        .when(DifferenceConditions::isKafkasErrorForAnotherPartition)
                        .inCase(
                                "The producer is invalid, and so is the partition or the compression type.")
                        .rule(
                                "TxnOffsetCommit",
                                ERROR,
                                "INVALID_GROUP_ID",
                                "OFFSET_METADATA_TOO_LARGE")
                        .when(DifferenceConditions::hasOversizedMetadata)
                        .inCase("The group id is empty, and the offset's metadata is too large.")
                        .rule(
                                "Produce",
                                ERROR,
                                "INVALID_(PRODUCER_EPOCH|PRODUCER_ID_MAPPING|TXN_STATE)|TRANSACTION_ABORTABLE",
                                "MESSAGE_TOO_LARGE")
                        .when(OtherErrors::includeActual)
                        .inCase("The transaction is invalid, and the batch is too large.")
                        .rule(
                                "CreatePartitions|CreateTopics|AlterConfigs|IncrementalAlterConfigs",
                                ERROR,
                                "INVALID_REQUEST",
                                "TOPIC_AUTHORIZATION_FAILED")
                        .when(OtherErrors::includeActual)
                        .inCase("The request is invalid, and the client lacks the permission.")
                        .rule(
                                "SyncGroup",
                                ERROR,
                                "INCONSISTENT_GROUP_PROTOCOL",
                                "GROUP_AUTHORIZATION_FAILED")
                        .when(OtherErrors::includeActual)
                        .inCase("The protocol is missing, and the client may not read the group.")
                        .rule(
                                "JoinGroup",
                                "metadata=010203",
                                ERROR,
                                "MEMBER_ID_REQUIRED",
                                "INCONSISTENT_GROUP_PROTOCOL")
                        .thenDiverges()
                        .inCase("A new member's subscription is malformed.")
                        .rule(
                                "EndTxn",
                                "=> .*producer_epoch",
                                ERROR,
                                "INVALID_TXN_STATE",
                                "PRODUCER_FENCED")
                        .when(OtherErrors::includeActual)
                        .inCase(
                                "The transaction's state does not allow the request, the epoch is not the current one, and no EndTxn v5 of the producer has ended it.")
                        .rule(
                                "AlterUserScramCredentials",
                                "mechanism=[09]",
                                ERROR,
                                "RESOURCE_NOT_FOUND|UNACCEPTABLE_CREDENTIAL",
                                "UNSUPPORTED_SASL_MECHANISM")
                        .inCase(
                                "The mechanism is unknown, and the credential is missing or invalid.")
                        .rule(
                                "AlterUserScramCredentials",
                                "#2\\]|deletions(\\[[^]]*\\]).*upsertions\\1",
                                ERROR,
                                "RESOURCE_NOT_FOUND|UNACCEPTABLE_CREDENTIAL",
                                "DUPLICATE_RESOURCE")
                        .inCase(
                                "The request names a user twice, and a credential is missing or invalid.")
                        .rule(
                                "DescribeProducers",
                                ERROR,
                                "INVALID_TOPIC_EXCEPTION",
                                "TOPIC_AUTHORIZATION_FAILED")
                        .when(OtherErrors::includeActual)
                        .inCase("The topic name is invalid, and the client may not read it.")
                        .rule(
                                "AddOffsetsToTxn|AddPartitionsToTxn|EndTxn|Produce|TxnOffsetCommit",
                                "transactional_id=,",
                                ERROR,
                                "INVALID_REQUEST",
                                "INVALID_PRODUCER_ID_MAPPING")
                        .inCase("The transactional id is empty.")
                        .rule(
                                "Produce",
                                "^v([3-9]|1[01]) ",
                                ERROR,
                                "INVALID_PRODUCER_ID_MAPPING",
                                "INVALID_TXN_STATE")
                        .inCase(
                                "Up to version 11, the producer id does not belong to the transactional id.")
                        .rule(
                                "Produce",
                                "transactional_id=null",
                                ERROR,
                                "TRANSACTIONAL_ID_AUTHORIZATION_FAILED",
                                "TOPIC_AUTHORIZATION_FAILED|UNKNOWN_TOPIC_ID")
                        .when(OtherErrors::includeActual)
                        .inCase(
                                "A transactional batch has no transactional id, and the topic is unknown or not writable.")
                        .rule(
                                "JoinGroup",
                                "(protocol_type=,|protocols=\\[\\]|metadata=010203).* => ",
                                ERROR,
                                "UNKNOWN_MEMBER_ID",
                                "INCONSISTENT_GROUP_PROTOCOL")
                        .inCase(
                                "The member is unknown, and its protocols are missing or malformed.")
                        .rule(
                                "AlterConfigs|IncrementalAlterConfigs",
                                ERROR,
                                "INVALID_(CONFIG|REQUEST)",
                                "UNKNOWN_TOPIC_OR_PARTITION")
                        .when(OtherErrors::includeActual)
                        .inCase("The change is invalid, and the topic does not exist.")
                        .rule(
                                "AlterConfigs|IncrementalAlterConfigs",
                                "resource_name=(|\\.\\.|x{300}),",
                                ERROR,
                                "INVALID_(CONFIG|REQUEST)",
                                "INVALID_TOPIC_EXCEPTION")
                        .inCase("Both the change and the topic name are invalid.")
                        .rule(
                                "DeleteTopics",
                                ERROR,
                                "INVALID_REQUEST",
                                "UNKNOWN_TOPIC_.*|TOPIC_AUTHORIZATION_FAILED")
                        .when(OtherErrors::includeActual)
                        .inCase(
                                "The request is invalid, and the topic is unknown or may not be deleted.")
                        .rule(
                                "Fetch|ListOffsets|OffsetForLeaderEpoch|Produce",
                                ERROR,
                                "(FENCED|UNKNOWN)_LEADER_EPOCH|UNSUPPORTED_COMPRESSION_TYPE",
                                "NOT_LEADER_OR_FOLLOWER")
                        .when(OtherErrors::includeActual)
                        .inCase(
                                "The leader epoch or the compression type is invalid, and the node is not the leader.")
                        .rule(
                                "CreateTopics",
                                "num_partitions=(0|-2).* => ",
                                ERROR,
                                TOPIC_ERRORS,
                                "INVALID_PARTITIONS")
                        .inCase("The partition count is invalid too.")
                        .rule(
                                "CreateTopics",
                                "configs\\[[^]]*\\]\\.(name=(?!retention\\.ms)|value=(?!\\d)).* => ",
                                ERROR,
                                TOPIC_ERRORS,
                                "INVALID_CONFIG")
                        .inCase("A config is invalid too.")
                        .rule("CreateTopics", ERROR, TOPIC_ERRORS, "INVALID_REPLICA_ASSIGNMENT")
                        .when(DifferenceConditions::hasInvalidAssignment)
                        .inCase("The replica assignment is invalid too.")
                        .rule(
                                "CreateTopics",
                                "num_partitions=\\d{6}.*assignments\\[0\\]",
                                ERROR,
                                "INVALID_REQUEST",
                                "POLICY_VIOLATION")
                        .inCase(
                                "The request has both an assignment and a partition count above the limit."));
    }
}
