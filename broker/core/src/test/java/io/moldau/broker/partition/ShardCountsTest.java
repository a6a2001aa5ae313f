package io.moldau.broker.partition;

import static io.moldau.broker.partition.AppendResponses.errorOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.replication.ReplicationSettings;
import java.nio.file.Path;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ShardCountsTest {
    @TempDir Path root;

    @ParameterizedTest
    @CsvSource({"1, 3, 31", "3, 31, 1", "31, 1, 3"})
    void nodesWithDifferentNumbersOfShardsReplicate(int leader, int second, int third) {
        try (var cluster = new ReplicationTestCluster(root, ReplicationSettings.DEFAULT)) {
            int id = 1;
            for (int count : new int[] {leader, second, third}) {
                cluster.setShardCount(count);
                cluster.start(id++);
            }
            cluster.createTopic(1, 2, 3);

            var error = errorOf(cluster.node(1).produce(true, "a", "b"));

            assertThat(error).isEqualTo(Errors.NONE);
            assertThat(cluster.node(2).values()).containsExactly("a", "b");
            assertThat(cluster.node(3).values()).containsExactly("a", "b");
        }
    }
}
