package io.moldau.broker.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.disk.DataDir;
import io.moldau.broker.storage.AssignedReplicas;
import io.moldau.broker.storage.LogManager;
import io.moldau.env.Clock;
import io.moldau.env.Disk;
import io.moldau.log.LogConfig;
import io.moldau.log.LogDirectory;
import io.moldau.metadata.ClusterImage;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.List;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// After a kill, [MissingLogs] takes a listed replica without a directory for a lost one.
class PendingReplicaTest {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

    @TempDir Path root;

    @Test
    void replicaIsListedOnlyOnceItsDirectoryExists(@TempDir Path empty) throws Exception {
        // given
        var image = imageWithOrders();
        var topicId = image.topic(ORDERS.topic()).id();
        var assigned = AssignedReplicas.inMemory();
        var diskTasks = new ArrayDeque<Runnable>();
        try (var directory =
                        DataDir.of(LogDirectory.open(empty, Disk.system(), Clock.system(), 16));
                var logs = new LogManager(List.of(directory), assigned, _ -> diskTasks::add)) {
            logs.reconcile(1, image);
            logs.openAsync(ORDERS, topicId, LogConfig.defaults(), () -> true, () -> {});
            boolean wasListedEarly = assigned.contains(topicId, 0);

            // when
            while (!diskTasks.isEmpty()) {
                diskTasks.remove().run();
            }

            // then
            assertThat(wasListedEarly).isFalse();
            assertThat(empty.resolve("orders-0")).isDirectory();
            assertThat(assigned.contains(topicId, 0)).isTrue();
        }
    }

    private ClusterImage imageWithOrders() throws Exception {
        try (var node = DataFixture.start(root)) {
            DataFixture.createTopic(node, new NewTopic(ORDERS.topic(), 1, (short) 1));
            return node.image();
        }
    }
}
