package io.moldau.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class FeatureLevelTest {
    @Test
    void keepsTheStoredNumbers() {
        assertThat(Stream.of(FeatureLevel.values()).map(level -> level + "=" + level.number()))
                .startsWith(
                        "INITIAL=1",
                        "OFFSET_BLOCKS=2",
                        "ALTER_PARTITION_BATCHES=2",
                        "SECURITY=3",
                        "OFFSET_HISTORY=3",
                        "EXPECTED_PARTITIONS=4",
                        "ORDERED_TRANSACTIONS=5",
                        "CLUSTER_LINKS=6",
                        "KAFKA_IMPORT=6",
                        "SHARE_GROUPS=6",
                        "STREAMS_GROUPS=6",
                        "BALANCER=7",
                        "TOPIC_TRASH=7",
                        "LINK_COMPARISONS=8",
                        "IMPORTED_SHARE_GROUPS=8",
                        "IMPAIRMENTS=8",
                        "TIERED_STORAGE=9",
                        "BACKUPS=10",
                        "DELETED_TOPICS=11",
                        "BACKUP_CHECKS=12",
                        "FOREIGN_EPOCHS=12",
                        "PLANNED_RESTORES=12",
                        "STORE_CLAIMS=12",
                        "REPLICA_REPAIRS=13",
                        "STRICT_END_RETRIES=13",
                        "IMPAIRMENTS_IN_RESTORES=14",
                        "ROLE_EPOCHS=15",
                        "LOG_COMPARISONS=16",
                        "REPLICA_REMOVALS=16",
                        "LASTING_FOREIGN_EPOCHS=16",
                        "DERIVED_MIN_ISR=17",
                        "SHARED_SUBSCRIPTIONS=17",
                        "SCHEMA_REGISTRY=18",
                        "REBALANCE_LOG=19",
                        "PROMOTED_ENDS=19");
    }

    @Test
    void newestIsTheHighestLevel() {
        assertThat(Stream.of(FeatureLevel.values()).mapToInt(FeatureLevel::number).max())
                .hasValue(FeatureLevel.NEWEST);
    }
}
