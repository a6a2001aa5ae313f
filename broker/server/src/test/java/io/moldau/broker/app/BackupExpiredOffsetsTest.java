package io.moldau.broker.app;

import static io.moldau.testing.TestClients.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.broker.app.backup.RestoreOptions;
import io.moldau.broker.app.backup.RestoreProgress;
import io.moldau.broker.backup.format.BackupSelector;
import io.moldau.broker.backup.restore.RestoreChoices;
import io.moldau.env.Clock;
import io.moldau.proto.backup.BackupListing;
import io.moldau.testing.TestClients;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BackupExpiredOffsetsTest {
    @TempDir Path directory;
    @AutoClose private final InProcessNodes nodes = new InProcessNodes();

    private static final class NoProgress implements RestoreProgress {
        @Override
        public void onWaiting(String subject) {}

        @Override
        public void onProgress(BackupListing listing) {}

        @Override
        public void onWarning(String message) {}
    }

    private Map<String, String> settings(int number) {
        return Map.of(
                "log.dir", directory.resolve("node" + number).toString(),
                "admin.listen", "none",
                "remote.storage.url", store(),
                "backup.key.file", directory.resolve("key").toString(),
                "offsets.retention.check.interval.ms", "50");
    }

    private String store() {
        return directory.resolve("store").toUri().toString();
    }

    @Test
    void aRestoredClusterFindsExpiredOffsetsButDoesNotListTheirGroup() throws IOException {
        Files.createDirectory(directory.resolve("store"));
        Files.writeString(directory.resolve("key"), "a".repeat(32));
        nodes.start(1, settings(1));
        nodes.clients().createTopic("orders", 1);
        nodes.clients().commit("job", "orders", 0);
        nodes.advanceClock(Duration.ofDays(8));
        await().until(() -> !nodes.node(1).image().hasGroup("job"));
        nodes.commands().output("backup", "create");
        var restore =
                new RestoreOptions(
                        store(),
                        new BackupSelector(null, null, null),
                        0,
                        Map.of(),
                        1,
                        RestoreChoices.NONE);

        try (var node =
                InProcessNodes.startNode(
                        settings(2),
                        List.of(),
                        Clock.system(),
                        StartOptions.of(() -> {}, restore))) {
            node.restore(null, new NoProgress());

            try (var admin = TestClients.of(InProcessNodes.address(node)).admin()) {
                assertThat(
                                get(
                                        admin.listConsumerGroupOffsets("job")
                                                .partitionsToOffsetAndMetadata()))
                        .containsOnlyKeys(new TopicPartition("orders", 0));
                assertThat(get(admin.listGroups().all())).isEmpty();
            }
        }
    }
}
