package io.moldau.cli.link;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.proto.link.PairRole;
import io.moldau.testing.Tier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Map;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag(Tier.FULL)
class StandbyTieringTest {
    private static final TopicPartition EVENTS = new TopicPartition("events", 0);

    private static LinkNode start(Path directory) throws Exception {
        return new LinkNode(
                directory.resolve("data"),
                "remote.storage.url=" + Files.createDirectories(directory.resolve("store")).toUri(),
                "remote.log.manager.task.interval.ms=20",
                "remote.storage.deletion.recheck.ms=0");
    }

    @Test
    void standbyUploadsItsCopyAndFreesItsDisk(@TempDir Path directory) throws Exception {
        try (var primary = start(directory.resolve("primary"));
                var standby = start(directory.resolve("standby"))) {
            primary.createTopic(
                    "events",
                    Map.of(
                            "remote.storage.enable",
                            "true",
                            "segment.bytes",
                            "1048576",
                            "local.retention.bytes",
                            "1"));
            standby.standByFor(primary);

            primary.transact(
                    "events",
                    true,
                    Collections.nCopies(25, "x".repeat(100_000)).toArray(String[]::new));

            LinkNode.eventually()
                    .until(() ->
                            standby.admin()
                                            .listOffsets(Map.of(EVENTS, OffsetSpec.earliestLocal()))
                                            .partitionResult(EVENTS)
                                            .get()
                                            .offset()
                                    >= 20);
            standby.run("link status dr --wait");
            standby.run("link promote dr --force");
            standby.awaitRole(PairRole.PRIMARY);
            assertThat(standby.read("events")).hasSize(25);
        }
    }
}
