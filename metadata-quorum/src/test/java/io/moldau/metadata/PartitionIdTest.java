package io.moldau.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class PartitionIdTest {
    /// The hash codes of these partitions are adjacent, which also happens by chance with many
    /// topics.
    @Test
    @Timeout(value = 20, unit = TimeUnit.SECONDS)
    void copiesThePartitionsOfLargeTopicsQuickly() {
        var many = new ArrayList<PartitionId>();
        for (int topic = 0; topic < 10; topic++) {
            var id = new Uuid(0, 1_000L * topic);
            for (int partition = 0; partition < 50_000; partition++) {
                many.add(new PartitionId(id, partition));
            }
        }

        Set<PartitionId> copy = PartitionId.copyOf(many);

        assertThat(copy).hasSize(many.size());
    }
}
