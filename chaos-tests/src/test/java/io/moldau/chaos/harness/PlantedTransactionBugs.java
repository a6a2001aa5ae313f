package io.moldau.chaos.harness;

import java.util.List;

/// Transaction bugs of an earlier release, as source changes that the simulation must detect. For
/// each, [PlantedBug#expectedAnomalies] holds a part of the expected violation message.
final class PlantedTransactionBugs {
    private static final String METADATA = "metadata-quorum/src/main/java/io/moldau/metadata/";
    private static final String TXN = "broker/core/src/main/java/io/moldau/broker/txn/";

    static final List<PlantedBug> ALL =
            List.of(
                    bug(
                            "starts a transaction without a command in an expected partition",
                            METADATA + "TransactionsImage.java",
                            """
                            && transaction.open() != null
                                            && transaction.open().partitions().containsAll(partitions);\
                            """,
                            "&& transaction.mayWriteTo(partitions);",
                            "the metadata has no such open transaction"),
                    bug(
                            "lets pending offsets overwrite later commits and deletions",
                            METADATA + "decision/PendingOffsets.java",
                            "return image.supports(FeatureLevel.ORDERED_TRANSACTIONS);",
                            "return image.featureLevel() < 0;",
                            "but the last writes are"),
                    bug(
                            "checks timeouts every ten seconds",
                            TXN + "TransactionCoordinator.java",
                            "TIMEOUT_CHECK_MS_MAX = 1_000;",
                            "TIMEOUT_CHECK_MS_MAX = 10_000;",
                            "is still open after"),
                    bug(
                            "does not list a transaction whose coordinator is missing",
                            METADATA + "Role.java",
                            "? image.firstLiveBroker() : leader",
                            "? PartitionImage.NO_LEADER : leader",
                            "0 nodes list the open transaction"));

    private PlantedTransactionBugs() {}

    private static PlantedBug bug(
            String label, String source, String original, String replacement, String violation) {
        return new PlantedBug(
                label, source, original, replacement, List.of(), List.of(violation), List.of());
    }
}
