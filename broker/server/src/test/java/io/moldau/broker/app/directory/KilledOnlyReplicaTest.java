package io.moldau.broker.app.directory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.broker.app.InProcessNodes;
import io.moldau.broker.disk.DirectoryStamp;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/// Kills a single node on systems that cannot confirm that its directory is unchanged.
@EnabledOnOs(OS.LINUX)
class KilledOnlyReplicaTest {
    @TempDir Path data;
    @AutoClose private final InProcessNodes nodes = new InProcessNodes();

    @BeforeEach
    void writeAndKill() throws Exception {
        nodes.startAll(1, _ -> Map.of("log.dirs", data.toString(), "log.write.caching", "false"));
        nodes.commands().run("topics create orders");
        try (var producer = nodes.clients().producer()) {
            producer.send(new ProducerRecord<>("orders", "tea")).get();
        }
        nodes.clients().commit("billing", new TopicPartition("orders", 0), 1);
        var syncedTopics = nodes.node(1).config().quorumDir().resolve("synced-topics");
        await().until(() -> Files.exists(syncedTopics));
        nodes.kill(1);
        Files.deleteIfExists(data.resolve(".kafka_cleanshutdown"));
    }

    private void stampAsOnBtrfs(String identity) throws IOException {
        Files.writeString(
                data.resolve(DirectoryStamp.FILE), "1\n" + identity + " rollbacks=hidden\n");
    }

    private String healthAfterStart() {
        nodes.start(1);
        await().untilAsserted(() ->
                assertThat(nodes.clients().readValues("orders", 0)).containsExactly("tea"));
        return nodes.commands().output("cluster", "health");
    }

    @Test
    void noLossIsReportedOnAFileSystemWithSnapshots() throws IOException {
        stampAsOnBtrfs(DirectoryStamp.labelIn(Files.readString(data.resolve(DirectoryStamp.FILE))));

        assertThat(healthAfterStart()).doesNotContain("lost-records");
    }

    @Test
    void copyOnAFileSystemWithSnapshotsIsReported() throws IOException {
        stampAsOnBtrfs("device=1 inode=1");

        assertThat(healthAfterStart()).contains("lost-records");
    }

    @Test
    void noLossIsReportedWithoutABootIdAsOnMacOs() throws IOException {
        Files.delete(data.resolve("boot.id"));
        Files.writeString(data.resolve(DirectoryStamp.FILE), "1\nunknown\n");

        assertThat(healthAfterStart()).doesNotContain("lost-records");
    }
}
