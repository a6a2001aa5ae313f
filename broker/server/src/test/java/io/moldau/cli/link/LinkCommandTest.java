package io.moldau.cli.link;

import static io.moldau.cli.link.LinkNode.eventually;
import static io.moldau.cli.link.LinkNode.send;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.testing.Tier;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Links two nodes in this process. The tests with Kafka are in `chaos-tests`.
@Timeout(120)
class LinkCommandTest {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final String SEGMENT = "orders-0/00000000000000000000.log";

    @TempDir Path directory;
    private LinkNode source;
    private LinkNode target;

    @BeforeEach
    void startNodes() throws Exception {
        source =
                new LinkNode(
                        directory.resolve("source"),
                        "log.retention.ms=-1",
                        "log.cleaner.backoff.ms=100");
        target = new LinkNode(directory.resolve("target"), "log.cleaner.backoff.ms=100");
        source.createTopic("orders", Map.of());
    }

    @AfterEach
    void stopNodes() {
        target.close();
        source.close();
    }

    private void promote() {
        target.run("link promote old --leave-source-open --idle 0");
    }

    @Test
    void movesATopicWithItsBatchesAndOffsets() throws Exception {
        // given
        source.transact("orders", false, "aborted");
        source.transact("orders", true, "a");
        source.commit("billing", "orders", new OffsetAndMetadata(3, Optional.of(900), "note"));
        target.run("link create old --from " + source.address());

        // when
        promote();

        // then
        assertThat(directory.resolve("target").resolve(SEGMENT))
                .hasSameBinaryContentAs(directory.resolve("source").resolve(SEGMENT));
        assertThat(target.committed("billing", "orders"))
                .isEqualTo(new OffsetAndMetadata(3, "note"));
        target.transact("orders", true, "b");
        target.awaitRecords("orders", "2=a", "4=b");
        assertThat(target.run("configs describe topic orders")).containsPattern("retention.ms +-1");
        assertThat(target.run("link verify old"))
                .containsPattern("(?m)^offsets +equal +1 +0$")
                .contains(
                        "Equal: topics, end-offsets, records, transactions, offsets, settings, acls, quotas, users, schemas.");
    }

    @Test
    @Tag(Tier.FULL)
    void copyRejectsWritesAndDeletions() throws Exception {
        source.produce("orders", "a");

        target.linkFrom(source);

        assertThatThrownBy(() -> target.produce("orders", "b"))
                .hasCauseInstanceOf(PolicyViolationException.class)
                .hasMessageContaining("read-only copy");
        assertThatThrownBy(() ->
                        target.admin()
                                .deleteRecords(Map.of(ORDERS, RecordsToDelete.beforeOffset(1)))
                                .all()
                                .get())
                .hasCauseInstanceOf(PolicyViolationException.class);
        assertThatThrownBy(() ->
                        target.admin()
                                .createPartitions(Map.of("orders", NewPartitions.increaseTo(2)))
                                .all()
                                .get())
                .hasMessageContaining("add the partitions in the link's source");
        assertThat(target.failure("link delete old")).contains("--delete-topics");
        assertThat(target.run("link delete old --delete-topics")).contains("1 topic");
        assertThat(target.admin().listTopics().names().get()).isEmpty();
    }

    @Test
    @Tag(Tier.FULL)
    void followsNewTopicsPartitionsSettingsAndQuotas() throws Exception {
        // given
        target.run("link create old --topics orders|new --from " + source.address());
        target.run("link status old --wait");

        // when
        source.createTopic("other", Map.of());
        source.createTopic("new", Map.of("cleanup.policy", "compact"));
        source.produce("new", "a");
        source.admin().createPartitions(Map.of("orders", NewPartitions.increaseTo(3))).all().get();
        source.run("configs set topic orders segment.ms=123456");
        var ann = new ClientQuotaEntity(Map.of(ClientQuotaEntity.USER, "ann"));
        var rate = List.of(new ClientQuotaAlteration.Op("producer_byte_rate", 5e6));
        source.admin().alterClientQuotas(List.of(new ClientQuotaAlteration(ann, rate))).all().get();

        // then
        target.awaitRecords("new", "0=a");
        eventually()
                .untilAsserted(() ->
                        assertThat(target.run("configs describe topic orders")).contains("123456"));
        eventually()
                .untilAsserted(() ->
                        assertThat(target.run("link status old"))
                                .containsPattern("orders +copying +3"));
        eventually()
                .untilAsserted(() ->
                        assertThat(quotasOf(target)).isNotEmpty().isEqualTo(quotasOf(source)));
        assertThat(target.admin().listTopics().names().get())
                .containsExactlyInAnyOrder("orders", "new");
    }

    private static Map<ClientQuotaEntity, Map<String, Double>> quotasOf(LinkNode node)
            throws Exception {
        return node.admin().describeClientQuotas(ClientQuotaFilter.all()).entities().get();
    }

    @Test
    @Tag(Tier.FULL)
    void startsInsideABatchAndFollowsTheLogStart() throws Exception {
        // given
        source.produce("orders", "a");
        try (var producer = source.producer(Map.of("linger.ms", "60000"))) {
            for (var value : List.of("b", "c", "d")) {
                var _ = producer.send(new ProducerRecord<>("orders", 0, "key", value));
            }
        }
        source.admin().deleteRecords(Map.of(ORDERS, RecordsToDelete.beforeOffset(2))).all().get();
        target.linkFrom(source);
        target.awaitRecords("orders", "2=c", "3=d");

        // when
        source.admin().deleteRecords(Map.of(ORDERS, RecordsToDelete.beforeOffset(3))).all().get();

        // then
        target.awaitRecords("orders", "3=d");
        assertThat(target.run("link status old --format json")).contains("\"lostRecords\":0");
    }

    @Test
    @Tag(Tier.FULL)
    void openTransactionRollsThePromotionBack() throws Exception {
        try (var producer = source.producer(Map.of("transactional.id", "open"))) {
            // given
            producer.initTransactions();
            producer.beginTransaction();
            send(producer, "orders", "a");
            target.linkFrom(source);

            // when
            var output =
                    target.failure("link promote old --leave-source-open --idle 0 --timeout 3");

            // then
            assertThat(output)
                    .contains("open transactions in the source", "orders", "No topic has changed");
            producer.commitTransaction();
            target.awaitRecords("orders", "0=a");
        }
    }

    @Test
    @Tag(Tier.FULL)
    void forcedPromotionAbortsOpenTransactions() throws Exception {
        try (var producer = source.producer(Map.of("transactional.id", "open"))) {
            // given
            producer.initTransactions();
            producer.beginTransaction();
            send(producer, "orders", "open");
            source.produce("orders", "a");
            target.linkFrom(source);
            target.run("link pause old");
            target.awaitStatus("paused");

            // when
            var output = target.run("link promote old --force");

            // then
            assertThat(output).contains("Promoted 1 topic", "are missing", "aborted");
            target.awaitRecords("orders", "1=a");
            producer.abortTransaction();
        }
    }

    @Test
    @Tag(Tier.FULL)
    void producerFromBeforeTheLinkLosesNothingToACopiedProducerId() throws Exception {
        target.createTopic("local", Map.of());
        try (var early = target.producer(Map.of("linger.ms", "0"))) {
            // given: both clusters have given out producer ID 0
            send(early, "local", "x");
            source.produce("orders", "a", "b");
            target.linkFrom(source);
            promote();
            target.run("link delete old");

            // when
            long offset = send(early, "orders", "c");

            // then
            assertThat(offset).isEqualTo(2);
            assertThat(target.read("orders")).containsExactly("0=a", "1=b", "2=c");
        }
    }

    @Test
    @Tag(Tier.FULL)
    void throttleLimitsTheRateAndCommittedOffsets() throws Exception {
        // given
        var values = new String[40];
        Arrays.fill(values, "x".repeat(20_000));
        source.produce("orders", values);
        source.commit("billing", "orders", new OffsetAndMetadata(40));

        // when
        target.run("link create old --throttle 20K --from " + source.address());

        // then
        eventually().until(() -> target.committed("billing", "orders") != null);
        assertThat(target.committed("billing", "orders").offset()).isLessThan(40);
        eventually()
                .untilAsserted(() ->
                        assertThat(target.run("link status old"))
                                .containsPattern("\\[#+-+] \\d+%.* behind, .* s left"));
        target.run("link resume old --throttle 0");
        eventually().until(() -> target.committed("billing", "orders").offset() == 40);
    }

    @Test
    @Tag(Tier.FULL)
    void keepsTheOffsetsOfAGroupWithMembersHere() throws Exception {
        // given
        source.produce("orders", "a", "b");
        target.linkFrom(source);
        try (var member =
                target.consumer(Map.of("group.id", "billing", "enable.auto.commit", "false"))) {
            member.subscribe(List.of("orders"));
            eventually()
                    .until(() ->
                            member.poll(Duration.ofMillis(20)).isEmpty()
                                    && !member.assignment().isEmpty());
            member.commitSync(Map.of(ORDERS, new OffsetAndMetadata(1)));

            // when
            source.commit("billing", "orders", new OffsetAndMetadata(2));

            // then
            target.awaitStatus("have members in this cluster: billing");
            assertThat(target.committed("billing", "orders").offset()).isEqualTo(1);
        }
    }

    @Test
    @Tag(Tier.FULL)
    void copiesACompactedTopicWithItsGaps() throws Exception {
        // given
        source.createTopic(
                "table",
                Map.of(
                        "cleanup.policy",
                        "compact",
                        "segment.ms",
                        "100",
                        "min.cleanable.dirty.ratio",
                        "0"));
        eventually()
                .until(() -> {
                    source.produce("table", "v");
                    return !source.read("table").getFirst().startsWith("0=");
                });

        // when
        target.linkFrom(source);

        // then
        assertThat(target.read("table"))
                .endsWith(source.read("table").getLast())
                .doesNotContain("0=v");
        assertThat(target.run("link verify old")).contains("same records in 2 partitions");
    }

    @Test
    @Tag(Tier.FULL)
    void reportsTombstonesThatTheSourceRemovedDuringAPause() throws Exception {
        // given
        source.createTopic(
                "table",
                Map.of(
                        "cleanup.policy",
                        "compact",
                        "segment.ms",
                        "100",
                        "min.cleanable.dirty.ratio",
                        "0",
                        "delete.retention.ms",
                        "100"));
        source.produce("table", "v");
        target.linkFrom(source);
        target.run("link pause old");
        eventually()
                .until(() -> {
                    source.produce("table", "later");
                    return target.run("link status old").contains(" behind");
                });
        source.produce("table", (String) null);
        try (var producer = source.producer(Map.of())) {
            eventually()
                    .until(() -> {
                        producer.send(new ProducerRecord<>("table", 0, "other key", "other")).get();
                        return source.read("table").stream()
                                .allMatch(record -> record.endsWith("=other"));
                    });
        }

        // when
        target.run("link resume old");

        // then
        target.awaitStatus("may keep deleted keys or aborted records: table");
        assertThat(target.failure("link promote old --leave-source-open --idle 0"))
                .contains("--accept records");
        assertThat(target.run("link promote old --leave-source-open --idle 0 --accept records"))
                .contains("may keep deleted keys");
    }

    @Test
    @Tag(Tier.FULL)
    void verifyFindsAWriteToTheSourceAfterThePromotion() throws Exception {
        // given
        source.produce("orders", "a");
        target.linkFrom(source);
        promote();
        source.produce("orders", "forgotten producer");

        // when
        var output = target.failure("link verify old");

        // then
        assertThat(output).contains("differs at offset 1: only the source has a record");
    }

    /// Promotes a compacted topic, writes to it in both clusters, and lets compaction remove the
    /// offset of the source's record here.
    private void writeLateToACompactedSource() throws Exception {
        source.createTopic("table", Map.of("cleanup.policy", "compact"));
        source.produce("table", "copied");
        target.linkFrom(source);
        promote();
        target.run("configs set topic table segment.ms=100 min.cleanable.dirty.ratio=0");
        try (var producer = source.producer(Map.of())) {
            producer.send(new ProducerRecord<>("table", 0, "new key", "late")).get();
        }
        eventually()
                .until(() -> {
                    target.produce("table", "v");
                    return target.read("table").stream()
                            .noneMatch(record -> record.startsWith("1="));
                });
    }

    @Test
    @Tag(Tier.FULL)
    void verifyFindsALateWriteAtAnOffsetThatCompactionHasRemovedHere() throws Exception {
        writeLateToACompactedSource();

        var output = target.failure("link verify old");

        assertThat(output)
                .contains("table-0 differs at offset 1", "written after the link stopped");
    }

    @Test
    @Tag(Tier.FULL)
    void verifyWithoutALinkDoesNotCallALateWriteEqual() throws Exception {
        writeLateToACompactedSource();
        target.run("link delete old");

        var output = target.failure("link verify --from " + source.address());

        assertThat(output)
                .contains("table-0: only one cluster has", "could not be checked: records");
    }

    @Test
    @Tag(Tier.FULL)
    void reverseStopsAtALateWriteAtAnOffsetThatCompactionHasRemovedHere() throws Exception {
        writeLateToACompactedSource();

        assertThat(target.failure("link reverse old")).contains("the logs differ from offset 1");

        target.awaitStatus("failed", "the logs differ from offset 1");
    }

    @Test
    @Tag(Tier.FULL)
    void verifyFindsALateWriteAtAnOffsetThatWasDeletedHere() throws Exception {
        // given
        source.produce("orders", "a");
        target.linkFrom(source);
        promote();
        source.produce("orders", "late");
        target.produce("orders", "b", "c");
        target.admin().deleteRecords(Map.of(ORDERS, RecordsToDelete.beforeOffset(2))).all().get();

        // when
        var output = target.failure("link verify old");

        // then
        assertThat(output).contains("differs at offset 1", "written after the link stopped");
    }

    @Test
    @Tag(Tier.FULL)
    void verifyAcceptsRecordsThatWereCopiedJustBeforeAForcedPromotion() throws Exception {
        // given
        source.produce("orders", "a");
        target.linkFrom(source);
        source.produce("orders", "b");
        target.awaitRecords("orders", "0=a", "1=b");
        target.run("link promote old --force");
        target.produce("orders", "c");

        // when
        var output = target.run("link verify old");

        // then
        assertThat(output).contains("same records");
    }

    @Test
    @Tag(Tier.FULL)
    void verifyFindsAChangedByte() throws Exception {
        // given
        source.produce("orders", "first", "second");
        target.linkFrom(source);
        var segment = directory.resolve("target").resolve(SEGMENT);
        try (var file = FileChannel.open(segment, StandardOpenOption.WRITE)) {
            file.write(ByteBuffer.wrap(new byte[] {'X'}), Files.size(segment) - 3);
        }

        // when
        var output = target.failure("link verify old");

        // then
        assertThat(output).contains("differs at offset 1", "differ in 1 of 1 partition");
    }

    @Test
    @Tag(Tier.FULL)
    void returnsToTheSourceWithTheSameOffsets() throws Exception {
        // given
        source.produce("orders", "a");
        target.linkFrom(source);
        promote();
        target.transact("orders", false, "aborted");
        target.run("link reverse old");
        target.transact("orders", true, "b", "c");
        target.commit("billing", "orders", new OffsetAndMetadata(4, Optional.of(11), ""));

        // when
        target.run("link reverse old --finish");

        // then
        source.produce("orders", "d");
        assertThat(source.read("orders")).containsExactly("0=a", "3=b", "4=c", "6=d");
        assertThat(source.committed("billing", "orders")).isEqualTo(new OffsetAndMetadata(4));
        assertThat(target.run("link verify old")).contains("same records");
        assertThatThrownBy(() -> target.produce("orders", "late"))
                .hasMessageContaining("was returned");
    }

    @Test
    @Tag(Tier.FULL)
    void reverseStopsAtTheFirstOffsetThatDiffers() throws Exception {
        // given
        source.produce("orders", "a");
        target.linkFrom(source);
        promote();
        target.produce("orders", "b", "c");
        source.produce("orders", "forgotten producer");

        // when
        var output = target.failure("link reverse old");

        // then
        assertThat(output).contains("the logs differ from offset 1");
        target.awaitStatus("failed", "the logs differ from offset 1");
        assertThat(source.read("orders")).containsExactly("0=a", "1=forgotten producer");
        assertThat(target.failure("link reverse old --finish")).contains("have failed: orders");
        target.produce("orders", "still writable");
    }

    @Test
    @Tag(Tier.FULL)
    void explainsWhyALinkCannotBeCreated() throws Exception {
        target.createTopic("orders", Map.of());
        var from = " --from " + source.address();

        assertThat(target.failure("link create old" + from))
                .contains("already exist in this cluster: orders");
        assertThat(target.failure("link create old --topics (" + from))
                .contains("regular expression");
        assertThat(target.failure("link create a/b" + from)).contains("ASCII letters");
        assertThat(target.failure("link create old --throttle fast" + from))
                .contains("such as 500K");
        assertThat(target.failure("link create old --from nowhere")).contains("HOST:PORT");
        assertThat(target.failure("link status old")).contains("There is no link old");
        assertThat(target.run("link create old --dry-run --topics x" + from))
                .contains("would copy 0 topics");
        assertThat(target.run("link list")).contains("There are no links");
    }
}
