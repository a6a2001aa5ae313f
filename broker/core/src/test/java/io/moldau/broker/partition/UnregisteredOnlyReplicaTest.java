package io.moldau.broker.partition;

import static io.moldau.broker.partition.AppendResponses.errorOf;
import static io.moldau.broker.partition.AppendResponses.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.replication.ReplicationSettings;
import java.nio.file.Path;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The only replica of a partition serves clients before its node has registered, and so before the
/// quorum knows that it has lost records.
class UnregisteredOnlyReplicaTest {
    @TempDir Path root;

    @Test
    void keepsTheRecordsThatItAcknowledgesBeforeItReportsALoss() {
        try (var cluster = new ReplicationTestCluster(root, ReplicationSettings.DEFAULT)) {
            // given
            var before = cluster.start(1);
            cluster.createTopic(1);
            produce(before, "kept");
            var withoutLastRecord = cluster.diskImageOf(1);
            produce(before, "lost");
            before.close();
            withoutLastRecord.restore();
            var node = cluster.startUnregistered(1, false);
            produce(node, "early");
            int leaderEpoch = cluster.metadata().leaderEpoch();

            // when
            node.register();

            // then
            assertThat(cluster.metadata().leaderEpoch()).isGreaterThan(leaderEpoch);
            produce(node, "late");
            assertThat(node.values()).containsExactly("kept", "early", "late");
            assertThat(node.highWatermark()).isEqualTo(3);
        }
    }

    private static void produce(ReplicationTestCluster.Node node, String value) {
        eventually(() -> assertThat(errorOf(node.produce(true, value))).isEqualTo(Errors.NONE));
    }
}
