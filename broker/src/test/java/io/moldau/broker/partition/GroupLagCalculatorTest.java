package io.moldau.broker.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.group.InMemoryMetadataStore;
import io.moldau.metadata.MetadataCommand.CommitOffsets;
import io.moldau.metadata.MetadataCommand.PartitionCommit;
import io.moldau.metadata.MetadataCommand.TopicCommits;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class GroupLagCalculatorTest {
    private static final int PARTITIONS = 300;

    @TempDir Path directory;

    private static InMemoryMetadataStore committedTo(String topic) {
        var store = new InMemoryMetadataStore();
        var id = store.withTopic(topic, PARTITIONS);
        var commits =
                IntStream.range(0, PARTITIONS)
                        .mapToObj(partition -> new PartitionCommit(partition, 0, -1, ""))
                        .toList();
        store.submit(
                        new CommitOffsets(
                                "g", 0, -1, List.of(new TopicCommits(id, topic, commits)), -1))
                .join();
        return store;
    }

    /// After a restart, the first lookup in a log has to open it.
    @Test
    void repeatedCallsCoverAllPartitionsWithoutATimeBudget() {
        try (var node = new ReplicaManagerFixture(directory)) {
            node.createTopic("t", PARTITIONS);
            var lags = new GroupLagCalculator(node.replicaManager(), committedTo("t").offsets(), 0);

            var resultSizes = new ArrayList<Integer>();
            for (int i = 0; i < 6; i++) {
                resultSizes.add(lags.read().orTimeout(10, TimeUnit.SECONDS).join().size());
            }

            assertThat(resultSizes).isSorted().doesNotContain(0).endsWith(PARTITIONS);
            assertThat(resultSizes.getFirst()).isLessThan(PARTITIONS);
        }
    }
}
