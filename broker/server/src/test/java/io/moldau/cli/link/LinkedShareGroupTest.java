package io.moldau.cli.link;

import static io.moldau.cli.link.LinkNode.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.env.FreePorts;
import io.moldau.testing.TestClients;
import io.moldau.testing.Tier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Tests a share group whose topic and dead-letter topic are copies of a cluster link.
@Tag(Tier.FULL)
@Timeout(120)
class LinkedShareGroupTest {
    @Test
    void deadLettersWaitForThePromotionAndFinishedRecordsStayFinished(@TempDir Path directory)
            throws Exception {
        try (var source = new LinkNode(directory.resolve("source"));
                var target =
                        new LinkNode(
                                directory.resolve("target"),
                                "admin.listen=127.0.0.1:" + FreePorts.next())) {
            // given
            source.createTopic("jobs", Map.of());
            source.createTopic("dlq.jobs", Map.of("errors.deadletterqueue.group.enable", "true"));
            source.produce("jobs", "bad", "good");
            target.linkFrom(source);
            target.run(
                    "configs set group workers share.auto.offset.reset=earliest errors.deadletterqueue.topic.name=dlq.jobs errors.deadletterqueue.copy.record.enable=true");
            rejectFirstRecord(target);
            assertThat(target.run("consume jobs --share workers -c 1").lines())
                    .containsExactly("good");
            eventually()
                    .untilAsserted(() ->
                            assertThat(target.run("groups explain workers"))
                                    .contains("dlq.jobs is a read-only copy"));
            assertThat(target.read("dlq.jobs")).isEmpty();

            // when
            target.run("link promote old --leave-source-open --idle 0");

            // then
            target.awaitRecords("dlq.jobs", "0=bad");
            target.produce("jobs", "new");
            assertThat(target.run("consume jobs --share workers -e").lines())
                    .containsExactly("new");
        }
    }

    private static void rejectFirstRecord(LinkNode node) {
        try (var member =
                TestClients.of(node.address())
                        .with(
                                Map.of(
                                        "group.id",
                                        "workers",
                                        "share.acknowledgement.mode",
                                        "explicit",
                                        "share.acquire.mode",
                                        "record_limit",
                                        "max.poll.records",
                                        1))
                        .shareConsumer()) {
            member.subscribe(List.of("jobs"));
            eventually()
                    .until(() -> member.poll(Duration.ofMillis(20)), records -> !records.isEmpty())
                    .forEach(record -> member.acknowledge(record, AcknowledgeType.REJECT));
            assertThat(member.commitSync().values()).containsExactly(Optional.empty());
        }
    }

    @Test
    void groupThatWaitsAtAnEmptyTopicSkipsNoRecordWhateverTheClientIds(@TempDir Path root)
            throws Exception {
        try (var source = new LinkNode(root.resolve("source"));
                var target = new LinkNode(root.resolve("target"))) {
            source.createTopic("jobs", Map.of());
            source.run("consume jobs --share workers -e -X client.id=custom");
            var config = Files.writeString(root.resolve("source.properties"), "client.id=custom");
            target.run(
                    "link create old --from %s --source-config %s"
                            .formatted(source.address(), config));
            target.run("link status old --wait");

            target.run("link promote old --leave-source-open --idle 0");
            target.produce("jobs", "first");

            assertThat(target.run("consume jobs --share workers -e").lines())
                    .containsExactly("first");
        }
    }
}
