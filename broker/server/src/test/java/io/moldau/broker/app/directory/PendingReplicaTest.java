package io.moldau.broker.app.directory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.app.DataFixture;
import io.moldau.broker.disk.DataDir;
import io.moldau.broker.storage.AssignedReplicas;
import io.moldau.broker.storage.DataDirs;
import io.moldau.broker.storage.LogManager;
import io.moldau.env.Clock;
import io.moldau.env.Disk;
import io.moldau.log.LogConfig;
import io.moldau.log.clean.IoThrottler;
import io.moldau.log.directory.FutureLog;
import io.moldau.log.directory.LogCopier;
import io.moldau.log.directory.LogDirectory;
import io.moldau.log.directory.LogName;
import io.moldau.metadata.ClusterImage;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.List;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// After a kill, [MissingLogs] takes a listed replica without a directory for a lost one.
class PendingReplicaTest {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final Uuid TOPIC_ID = new Uuid(7, 11);

    @TempDir Path root;

    @Test
    void replicaIsListedOnlyOnceItsDirectoryExists(@TempDir Path empty) throws Exception {
        // given
        var image = imageWithOrders();
        var topicId = image.topic(ORDERS.topic()).id();
        var assigned = AssignedReplicas.inMemory();
        var diskTasks = new ArrayDeque<Runnable>();
        try (var directory = open(empty);
                var logs = new LogManager(List.of(directory), assigned, _ -> diskTasks::add)) {
            logs.reconcile(1, image);
            logs.openAsync(ORDERS, topicId, LogConfig.defaults(), false, () -> true, () -> {});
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

    @Test
    void replicaIsNotListedIfItsDirectoryCannotBeCreated(@TempDir Path empty) throws Exception {
        // given
        var assigned = AssignedReplicas.inMemory();
        try (var directory = open(empty);
                var logs = new LogManager(List.of(directory), assigned, _ -> Runnable::run)) {
            Files.createSymbolicLink(empty.resolve("orders-0"), empty.resolve("missing"));

            // when
            logs.openAsync(ORDERS, TOPIC_ID, LogConfig.defaults(), false, () -> true, () -> {});
            assertThatThrownBy(() -> logs.open(ORDERS, TOPIC_ID, LogConfig.defaults()))
                    .isInstanceOf(UncheckedIOException.class);

            // then
            assertThat(assigned.contains(TOPIC_ID, 0)).isFalse();
        }
    }

    @Test
    void copyOfAMovedReplicaCountsOnceItIsComplete(@TempDir Path from, @TempDir Path to) {
        var name = new LogName(ORDERS, TOPIC_ID);
        try (var source = open(from);
                var target = open(to)) {
            // given
            var copier =
                    new LogCopier(FutureLog.create(target.logs(), name), IoThrottler.UNLIMITED);
            copier.plan(source.logs().openLog(ORDERS, TOPIC_ID, LogConfig.defaults()));
            assertThat(MissingLogs.mayExist(name, List.of(target))).isFalse();

            // when
            copier.complete();

            // then
            assertThat(MissingLogs.mayExist(name, List.of(target))).isTrue();
        }
    }

    private static DataDir open(Path directory) {
        return DataDirs.of(LogDirectory.open(directory, Disk.system(), Clock.system(), 16));
    }

    private ClusterImage imageWithOrders() throws Exception {
        try (var node = DataFixture.start(root)) {
            DataFixture.createTopic(node, new NewTopic(ORDERS.topic(), 1, (short) 1));
            return node.image();
        }
    }
}
