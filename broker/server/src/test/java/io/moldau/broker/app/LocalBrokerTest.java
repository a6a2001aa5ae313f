package io.moldau.broker.app;

import static io.moldau.broker.app.TestNodes.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.broker.disk.DataDir;
import io.moldau.quorum.controller.ProgressReport.Directory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LocalBrokerTest {
    @TempDir Path root;

    @Test
    void aDirectoryThatSyncsSlowlyIsInSomeReportsOnly() throws Exception {
        try (var node = DataFixture.start(root.resolve("a"), root.resolve("b"))) {
            var replicas = node.storage().replicaManager();
            var slow = replicas.logManager().directories().getFirst();
            var broker = new LocalBroker(node::image, replicas, null, null, slow.root());

            assertThat(reportsAfterSlowSyncs(broker, slow)).hasSize(1);
            await().atMost(TIMEOUT).until(() -> reportsAfterSlowSyncs(broker, slow).isEmpty());
            await().atMost(TIMEOUT).until(() -> !reportsAfterSlowSyncs(broker, slow).isEmpty());
        }
    }

    private static List<Directory> reportsAfterSlowSyncs(LocalBroker broker, DataDir directory) {
        for (int i = 0; i < 10; i++) {
            directory.syncTimes().add(Duration.ofMillis(50).toNanos(), 100);
        }
        return broker.directories().stream()
                .filter(report -> report.path().equals(directory.root().toString()))
                .toList();
    }
}
