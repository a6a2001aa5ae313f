package io.moldau.broker.jmx;

import static io.moldau.broker.partition.ReplicaManagerFixture.NODE;
import static io.moldau.broker.partition.ReplicaManagerFixture.OTHER_NODE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.broker.partition.ReplicaManagerFixture;
import io.moldau.broker.partition.append.AppendOptions;
import io.moldau.log.AppendResult;
import io.moldau.metadata.MetadataCommand;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LogStateTest {
    private static long lag(ReplicaManagerFixture node) {
        var partition = node.partition("t", 0);
        return LogState.read(List.of(partition), node.replicaManager().image())
                .get(partition)
                .followerLag();
    }

    @Test
    void theLeaderReportsTheLagOfARunningFollowerThatDoesNotReplicate(@TempDir Path directory)
            throws Exception {
        try (var node = new ReplicaManagerFixture(directory)) {
            node.markRegistered();
            node.register(OTHER_NODE, 9092);
            node.apply(
                    new MetadataCommand.CreateTopic(
                            "t",
                            Uuid.randomUuid(),
                            1,
                            (short) 2,
                            List.of(List.of(NODE, OTHER_NODE)),
                            Map.of(),
                            7));
            var partition = node.partition("t", 0);
            var appended = new CompletableFuture<AppendResult>();
            var batch = ReplicaManagerFixture.batch("a", "b", "c");
            partition.execute(() ->
                    partition.append(
                            batch, new AppendOptions(false, 1_000, false), appended::complete));
            assertThat(appended.get(1, TimeUnit.MINUTES)).isInstanceOf(AppendResult.Appended.class);

            assertThat(lag(node)).isEqualTo(3);

            var leadership = partition.leadership();
            var image = node.replicaManager().image();
            var isr = List.of(new MetadataCommand.IsrMember(NODE, image.node(NODE).nodeEpoch()));
            node.apply(
                    new MetadataCommand.AlterPartition(
                            partition.topicId(),
                            0,
                            leadership.leaderEpoch(),
                            leadership.partitionEpoch(),
                            isr));
            assertThat(partition.leadership().isr()).containsExactly(NODE);
            assertThat(lag(node)).isEqualTo(3);

            node.apply(
                    new MetadataCommand.FenceNode(OTHER_NODE, image.node(OTHER_NODE).nodeEpoch()));
            await().until(() -> lag(node) == 0);
        }
    }
}
