package io.moldau.cli.link;

import static io.moldau.cli.link.LinkNode.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.env.FreePorts;
import io.moldau.metadata.link.Cuts;
import io.moldau.metadata.link.Links;
import io.moldau.testing.Tier;
import java.nio.file.Path;
import java.util.Map;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag(Tier.FULL)
class PairCutTest {
    private final String listener = "listeners=PLAINTEXT://127.0.0.1:" + FreePorts.next();
    @TempDir Path directory;
    @AutoClose private LinkNode primary;
    @AutoClose private LinkNode standby;

    @Test
    void copyOfCompactedRecordsIsReportedAndFollowedByACut() throws Exception {
        primary = new LinkNode(directory.resolve("primary"), "log.cleaner.backoff.ms=50");
        standby = new LinkNode(directory.resolve("standby"));
        primary.createTopic(
                "state",
                Map.of(
                        "cleanup.policy",
                        "compact",
                        "segment.ms",
                        "1",
                        "min.cleanable.dirty.ratio",
                        "0"));
        primary.produce("state", "old", "new");
        try (var producer = primary.producer(Map.of())) {
            eventually()
                    .until(() -> {
                        producer.send(new ProducerRecord<>("state", "other", "filler")).get();
                        return !primary.read("state").contains("0=old");
                    });
        }

        standby.standByFor(primary);

        var links = standby.image().links();
        assertThat(Links.progressOf(links.topic("state"), 0).getCompactedFetches()).isPositive();
        assertThat(Cuts.isComplete(links.pairLink())).isTrue();
    }

    @Test
    void firstCutWithARestoredTopicIncludesItsOldTransactions() throws Exception {
        primary = new LinkNode(directory.resolve("primary"), "topic.trash.retention.ms=3600000");
        standby = new LinkNode(directory.resolve("standby"));
        primary.createTopic("orders", Map.of());
        primary.transact("orders", true, "old");
        primary.awaitRecords("orders", "0=old");
        primary.run("topics delete orders");
        standby.standByFor(primary);
        primary.run("topics undelete orders");
        standby.run("link status dr --wait");

        standby.run("link promote dr --force");

        assertThat(standby.read("orders")).containsExactly("0=old");
    }

    @Test
    void standbyWithAFullDiskDeletesWhatOnlyItsCutKeeps() throws Exception {
        primary = new LinkNode(directory.resolve("primary"));
        standby = new LinkNode(directory.resolve("standby"), listener);
        primary.createTopic("orders", Map.of());
        primary.produce("orders", "a", "b");
        standby.standByFor(primary);
        standby.close();
        primary.produce("orders", "c");
        var deletion = Map.of(new TopicPartition("orders", 0), RecordsToDelete.beforeOffset(1));
        primary.admin().deleteRecords(deletion).all().get();

        standby =
                new LinkNode(
                        directory.resolve("standby"),
                        listener,
                        "disk.min.free.bytes=" + (1L << 50));

        eventually().until(() -> !Cuts.isComplete(standby.image().links().pairLink()));
        standby.awaitRecords("orders", "1=b");
        assertThat(standby.failure("link promote dr --force")).contains("--accept transactions");
    }
}
