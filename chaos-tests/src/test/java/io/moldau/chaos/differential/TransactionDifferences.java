package io.moldau.chaos.differential;

import static io.moldau.chaos.differential.DifferenceConditions.fact;
import static io.moldau.chaos.differential.IntendedDifferences.ERROR;
import static io.moldau.chaos.differential.IntendedDifferences.NOTHING;
import static io.moldau.chaos.differential.IntendedDifferences.NUMBER;
import static io.moldau.chaos.differential.IntendedDifferences.SOMETHING;
import static io.moldau.chaos.differential.IntendedDifferences.byDesign;
import static io.moldau.chaos.differential.IntendedDifferences.safer;

import java.util.List;

/// The entries of [IntendedDifferences] that concern transactions.
final class TransactionDifferences {
    /// A fetch whose byte limit can end the records at another place, because of a commit marker.
    private static final String LIMITED_WITH_COMMIT = "max_bytes=\\d{1,4}\\b.* => .* COMMIT=";

    private static final String PARTIAL_BATCH = "\\d+ bytes of a batch|" + NOTHING;

    private TransactionDifferences() {}

    static List<IntendedDifferences.Entry> all() {
        return List.of(
                byDesign(
                                "Only an open transaction has a start time and matches a duration filter. Kafka keeps the start time of the last transaction, or -1, which matches every filter.")
                        .rule(
                                "DescribeTransactions",
                                "transaction_state=Complete",
                                ".*start_time_ms",
                                "\\(a time\\)",
                                "-1")
                        .rule(
                                "ListTransactions",
                                "duration_filter=\\d",
                                "transaction_states\\[.*",
                                "\\(there\\).*transaction_state=(Empty|Complete.*)",
                                NOTHING),
                safer(
                                "InitProducerId with an old epoch is rejected without effect. Kafka also aborts the current producer's transaction.")
                        .withoutRule("InitProducerId"),
                safer(
                                "Ending a transaction that has already ended with that result, such as an abort after its timeout, succeeds in every version. Kafka fences a producer of transaction version 1 if the end has bumped the epoch.")
                        .rule(
                                "EndTxn",
                                " => (?!.*producer_epoch)",
                                ERROR,
                                "INVALID_PRODUCER_EPOCH|PRODUCER_FENCED",
                                "NONE")
                        .when(fact("(ended epoch)")),
                safer(
                                "A commit of a transaction that has timed out gets PRODUCER_FENCED, from which Kafka Streams recovers. Kafka 4.4 returns INVALID_TXN_STATE (KAFKA-20785). A commit after the producer's own abort gets INVALID_TXN_STATE from both, unless Moldau's coordinator has changed in between.")
                        .withoutRule("EndTxn"),
                safer(
                                "The first commit of an empty transaction in version 5 gets the retriable CONCURRENT_TRANSACTIONS, because the Java producer can send it ahead of its batches. Kafka returns INVALID_TXN_STATE, which is fatal; Moldau does so from the second attempt.")
                        .withoutRule("EndTxn"),
                safer(
                                "Request versions that do not define TRANSACTION_ABORTABLE get INVALID_TXN_STATE. Kafka sometimes returns TRANSACTION_ABORTABLE in these versions too.")
                        .rule(
                                "Produce",
                                "^v([3-9]|10) ",
                                ERROR,
                                "TRANSACTION_ABORTABLE",
                                "INVALID_TXN_STATE")
                        .rule(
                                "TxnOffsetCommit",
                                "^v[0-3] ",
                                ERROR,
                                "TRANSACTION_ABORTABLE",
                                "INVALID_TXN_STATE"),
                safer(
                                "A request must always name the producer's own transactional id. Kafka does not check it once the partition or group is in the transaction.")
                        .rule(
                                "Produce|TxnOffsetCommit",
                                "transactional_id=(odd)?,",
                                ERROR,
                                "NONE",
                                "INVALID_PRODUCER_ID_MAPPING")
                        .thenDiverges()
                        .rule(
                                "Produce|TxnOffsetCommit",
                                "transactional_id=(odd)?,",
                                ERROR,
                                "(?!NONE).*",
                                "INVALID_PRODUCER_ID_MAPPING")
                        .rule(
                                "Produce",
                                "transactional_id=(odd)?,",
                                ".*log_start_offset",
                                "\\d+",
                                "-1"),
                safer(
                                "After a transaction has ended in transaction version 1, EndTxn with the preceding epoch is fenced. Kafka takes it for a retry in version 2, and returns the current epoch.")
                        .rule(
                                "EndTxn",
                                "^v([5-9]) .*\\(epoch before an end in version 1\\)",
                                ERROR,
                                "NONE",
                                "PRODUCER_FENCED")
                        .thenDiverges(),
                safer(
                                "After an abort in transaction version 1, a batch with the sequence of an earlier transaction's batch is rejected. Kafka acknowledges it as a duplicate, although librdkafka has given that sequence to other records.")
                        .rule("Produce", "^v([3-9]|1[01]) ", ERROR, "NONE", "UNKNOWN_PRODUCER_ID")
                        .thenDiverges(),
                safer(
                                "A delayed request of transaction version 1 does not apply to a later transaction. Its connection is closed if the producer has a newer one, and after an abort or a change of the coordinator, the first request gets a retriable error.")
                        .withoutRule("Produce"),
                byDesign("A commit marker has the record header `decided`, and is 17 bytes longer.")
                        .rule(
                                "Fetch",
                                LIMITED_WITH_COMMIT,
                                ".*\\.records\\[\\d+]",
                                "offsets .*",
                                NOTHING)
                        .rule(
                                "Fetch",
                                LIMITED_WITH_COMMIT,
                                ".*\\.records",
                                PARTIAL_BATCH,
                                PARTIAL_BATCH)
                        .rule("DescribeLogDirs", ".*partition_size", NUMBER, NUMBER)
                        .when(DifferenceConditions::isLargerByMarkerHeaders),
                byDesign(
                                "A deleted topic is removed from open transactions, so a new topic with its name gets no marker.")
                        .rule("DescribeTransactions", ".*topics\\[c\\]", SOMETHING, NOTHING)
                        .when(fact("(deleted c)")));
    }
}
