package io.moldau.log.directory;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

class PartitionNamesTest {
    private static final TopicPartition LOWER = new TopicPartition("orders", 0);
    private static final TopicPartition MIXED = new TopicPartition("Orders", 0);
    private static final TopicPartition UPPER = new TopicPartition("ORDERS", 0);

    private final PartitionNames names = new PartitionNames(true);

    @Test
    void numbersOnlyTheNamesThatCollide() {
        assertThat(names.reserve(LOWER)).isEqualTo("orders-0");
        assertThat(names.reserve(MIXED)).isEqualTo("Orders-0+1");
        assertThat(names.reserve(UPPER)).isEqualTo("ORDERS-0+2");
        assertThat(names.reserve(new TopicPartition("Orders", 1))).isEqualTo("Orders-1");
        assertThat(names.reserve(MIXED)).isEqualTo("Orders-0+1");
    }

    @Test
    void keepsKafkasNamesIfTheFileSystemRespectsCase() {
        var exact = new PartitionNames(false);
        exact.reserve(LOWER);

        assertThat(exact.reserve(MIXED)).isEqualTo("Orders-0");
    }

    @Test
    void neverLeadsAPartitionWithoutADirectoryToThatOfAnother() {
        names.onFound(LOWER, "orders-0");

        assertThat(names.of(MIXED)).isNotEqualToIgnoringCase("orders-0");
    }

    @Test
    void reusesAReleasedNameWithoutRenamingTheOthers() {
        names.reserve(LOWER);
        names.reserve(MIXED);

        names.release(LOWER);

        assertThat(names.reserve(UPPER)).isEqualTo("ORDERS-0");
        assertThat(names.of(MIXED)).isEqualTo("Orders-0+1");
    }
}
