package io.moldau.cli.link;

import static io.moldau.cli.link.LinkNode.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.cli.common.ExitStatus;
import io.moldau.testing.Tier;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Tests what the comparison of two nodes reports, and what stops a cutover.
@Tag(Tier.FULL)
@Timeout(120)
class LinkComparisonTest {
    private static final String PROMOTE = "link promote old --leave-source-open --idle 0";
    private static final String FINISH = "link reverse old --finish";
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

    @TempDir Path directory;
    private LinkNode source;
    private LinkNode target;

    @BeforeEach
    void linkNodes() throws Exception {
        source = new LinkNode(directory.resolve("source"));
        target = new LinkNode(directory.resolve("target"), "log.cleaner.backoff.ms=100");
        source.createTopic("orders", Map.of());
        source.produce("orders", "a", "b", "c");
        source.commit("billing", "orders", new OffsetAndMetadata(2));
        target.linkFrom(source);
    }

    @AfterEach
    void stopNodes() {
        target.close();
        source.close();
    }

    private void awaitCopiedOffset() {
        eventually()
                .until(() ->
                        new OffsetAndMetadata(2).equals(target.committed("billing", "orders")));
    }

    @Test
    void verifiesASourceThatIsInUse() throws Exception {
        var stops = new AtomicBoolean();
        try (var clients = Executors.newSingleThreadExecutor()) {
            var load =
                    clients.submit(() -> {
                        try (var producer = source.producer(Map.of())) {
                            while (!stops.get()) {
                                source.commit(
                                        "billing",
                                        "orders",
                                        new OffsetAndMetadata(
                                                LinkNode.send(producer, "orders", "x")));
                            }
                        }
                        return null;
                    });

            var output = target.attempt("link verify old --wait 60");

            stops.set(true);
            load.get();
            assertThat(output.status()).as(output.text()).isZero();
        }
    }

    @Test
    void openTransactionLeavesTheVerificationIncomplete() throws Exception {
        try (var producer = source.producer(Map.of("transactional.id", "open"))) {
            producer.initTransactions();
            producer.beginTransaction();
            LinkNode.send(producer, "orders", "d");

            var output =
                    eventually()
                            .until(
                                    () -> target.attempt("link verify old --wait 0"),
                                    each -> each.status() != ExitStatus.FAILURE);

            assertThat(output.status()).isEqualTo(ExitStatus.UNCHECKED);
            assertThat(output.text())
                    .contains("open transaction in the source from offset 3")
                    .doesNotContain("same records");
            producer.abortTransaction();
        }
    }

    @Test
    void printsThePartitionsOrTheReportAsJson() {
        assertThat(target.run("link verify old --wait 60 --format json"))
                .contains("[{\"topic\":\"orders\"");
        assertThat(target.run("link verify old --report --format json"))
                .contains(
                        "{\"subject\":\"offsets\",\"result\":\"equal\",\"accepted\":false,\"compared\":1,");
        assertThat(target.run(PROMOTE + " --format json"))
                .contains(
                        "\"topics\":[\"orders\"]",
                        "{\"subject\":\"records\",\"result\":\"skipped\"");
    }

    @Test
    void explainsInvalidOptions() {
        assertThat(target.failure("link verify")).contains("name of a link or --from");
        assertThat(target.failure("link verify old --wait 61")).contains("between 0 and 60");
        assertThat(target.failure(PROMOTE + " --accept all")).contains("no subject 'all'");
        assertThat(target.failure("link reverse old --accept acls")).contains("needs --finish");
        assertThat(target.failure("link verify --from " + target.address()))
                .contains("is a node of this cluster");
    }

    @Test
    void comparesWithAClusterWithoutALink() throws Exception {
        target.run(PROMOTE);
        target.run("link delete old");
        var verify = "link verify --from " + source.address();
        assertThat(target.run(verify)).contains("same records");

        source.produce("orders", "d");
        source.commit("billing", "orders", new OffsetAndMetadata(4));
        source.createTopic("later", Map.of());

        assertThat(target.failure(verify)).contains("differ in: topics, end-offsets, offsets.");
    }

    @Test
    void followsTheDeletionOfAGroup() throws Exception {
        awaitCopiedOffset();
        target.commit("local", "orders", new OffsetAndMetadata(1));
        source.admin().deleteConsumerGroups(List.of("billing")).all().get();

        target.run(PROMOTE);

        assertThat(target.committed("billing", "orders")).isNull();
        assertThat(target.committed("local", "orders").offset()).isEqualTo(1);
    }

    @Test
    void keepsTheOffsetsOfATopicThatTheSourceDeleted() throws Exception {
        awaitCopiedOffset();
        source.admin().deleteTopics(List.of("orders")).all().get();
        target.awaitStatus("deleted in the source");

        var output = target.run("link promote old --force");

        assertThat(output).contains("without a comparison").doesNotContain("equal");
        assertThat(target.committed("billing", "orders").offset()).isEqualTo(2);
    }

    @Test
    void forcedPromotionWithoutASourceChecksNothing() throws Exception {
        source.close();

        var output = target.run("link promote old --force");

        assertThat(output).containsPattern("(?m)^records +unchecked").doesNotContain("equal");
        target.produce("orders", "d");
    }

    @Test
    void trialConsumerThatIsAheadStopsThePromotion() throws Exception {
        awaitCopiedOffset();
        target.commit("billing", "orders", new OffsetAndMetadata(3));

        var output = target.failure(PROMOTE + " --accept acls,offsets:ahead:other");

        assertThat(output)
                .contains(
                        "billing has offset 3 here and offset 2 in the source",
                        "--accept offsets:ahead:billing ",
                        "No topic has changed");
        assertThat(target.run(PROMOTE + " --accept offsets:ahead:billing"))
                .contains("different (accepted)");
        assertThat(target.committed("billing", "orders").offset()).isEqualTo(3);
    }

    @Test
    void aClientsOffsetIsNotResetEvenIfItEqualledTheCopy() throws Exception {
        awaitCopiedOffset();
        target.commit("billing", "orders", new OffsetAndMetadata(2));
        source.commit("later", "orders", new OffsetAndMetadata(1));
        eventually().until(() -> target.committed("later", "orders") != null);
        source.commit("billing", "orders", new OffsetAndMetadata(0));

        target.run(PROMOTE + " --accept offsets");

        assertThat(target.committed("billing", "orders").offset()).isEqualTo(2);
    }

    @Test
    void missingUserAndShareGroupSettingStopThePromotion() throws Exception {
        source.admin()
                .alterUserScramCredentials(
                        List.of(
                                new UserScramCredentialUpsertion(
                                        "ann",
                                        new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 4096),
                                        "secret")))
                .all()
                .get();
        source.admin().alterShareGroupOffsets("workers", Map.of(ORDERS, 1L)).all().get();
        source.run("configs set group workers share.isolation.level=read_committed");

        var output = target.failure(PROMOTE);

        assertThat(output)
                .contains(
                        "ann has no SCRAM-SHA-256 credential here",
                        "share.isolation.level is not set here",
                        "--accept settings:share.isolation.level:workers,users:missing:ann");
    }

    @Test
    void shareGroupThatNeverMovedFollowsTheResetsOfTheSource() throws Exception {
        source.admin().alterShareGroupOffsets("workers", Map.of(ORDERS, 3L)).all().get();
        target.run("link verify old --wait 60");
        source.admin().alterShareGroupOffsets("workers", Map.of(ORDERS, 2L)).all().get();
        target.run(PROMOTE);
        source.admin().alterShareGroupOffsets("workers", Map.of(ORDERS, 1L)).all().get();

        target.run("link reverse old");
        target.run(FINISH);

        assertThat(shareStartOf(target)).isEqualTo(2);
        assertThat(shareStartOf(source)).isEqualTo(1);
    }

    private static long shareStartOf(LinkNode node) throws Exception {
        return node.admin()
                .listShareGroupOffsets(Map.of("workers", new ListShareGroupOffsetsSpec()))
                .partitionsToOffsetInfo("workers")
                .get()
                .get(ORDERS)
                .startOffset();
    }

    @Test
    void changesThatAreNotWrittenBackStopTheReturn() throws Exception {
        target.run(PROMOTE);
        target.run("link reverse old");
        target.createTopic("new", Map.of());
        target.commit("billing", "orders", new OffsetAndMetadata(0));
        target.run("configs set topic orders retention.ms=-1");

        var output = target.failure(FINISH);

        assertThat(output)
                .contains(
                        "new was created in this cluster",
                        "billing has offset 0 here",
                        "retention.ms is -1 here",
                        "--accept topics:missing:new,offsets:ahead:billing,settings:retention.ms:orders");
        target.produce("orders", "still writable");
    }

    @Test
    void tombstoneThatWasNotWrittenBackStopsTheReturn() throws Exception {
        source.run(
                "configs set topic orders --yes cleanup.policy=compact segment.ms=100 min.cleanable.dirty.ratio=0 delete.retention.ms=100");
        target.run(PROMOTE);
        target.produce("orders", (String) null);
        try (var producer = target.producer(Map.of())) {
            eventually()
                    .until(() -> {
                        producer.send(new ProducerRecord<>("orders", 0, "other key", "other"))
                                .get();
                        return target.read("orders").stream()
                                .allMatch(record -> record.endsWith("=other"));
                    });
        }
        target.run("link reverse old");

        var output = target.failure(FINISH);

        assertThat(output).contains("may keep deleted keys", "--accept records");
    }

    /// Records in the source's `__consumer_offsets` must not be taken for all of its commits.
    private void fillOffsetsPartitionOfFirst() throws Exception {
        source.commit("first", "orders", new OffsetAndMetadata(0));
        try (var monitor = source.consumer(Map.of("auto.offset.reset", "earliest"))) {
            int count = monitor.partitionsFor("__consumer_offsets").size();
            monitor.assign(
                    List.of(new TopicPartition("__consumer_offsets", "first".hashCode() % count)));
            eventually().until(() -> !monitor.poll(Duration.ofMillis(50)).isEmpty());
        }
        source.admin().deleteConsumerGroups(List.of("first")).all().get();
    }

    private static KafkaProducer<String, String> beginFirstOffset(LinkNode node) {
        var producer = node.producer(Map.of("transactional.id", "first"));
        try (var consumer = node.consumer(Map.of("group.id", "first"))) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.sendOffsetsToTransaction(
                    Map.of(ORDERS, new OffsetAndMetadata(3)), consumer.groupMetadata());
        }
        return producer;
    }

    @Test
    void promotionWaitsForAFirstOffsetInAnOpenTransaction() throws Exception {
        fillOffsetsPartitionOfFirst();
        try (var producer = beginFirstOffset(source)) {
            eventually()
                    .until(() ->
                            target.failure(PROMOTE + " --timeout 2")
                                    .contains("open transaction in the source: first"));
            producer.commitTransaction();
        }

        target.run(PROMOTE);

        assertThat(target.committed("first", "orders").offset()).isEqualTo(3);
    }

    @Test
    void returnWaitsForAnOffsetInAnOpenTransaction() throws Exception {
        target.run(PROMOTE);
        target.run("link reverse old");
        try (var producer = beginFirstOffset(target)) {
            eventually()
                    .until(() ->
                            target.failure(FINISH + " --timeout 2")
                                    .contains("offsets of groups to end (first)"));
            producer.commitTransaction();
        }

        target.run(FINISH);

        assertThat(source.committed("first", "orders").offset()).isEqualTo(3);
    }

    @Test
    void transactionThatAForcedPromotionLeftOpenStopsTheReturn() throws Exception {
        try (var producer =
                source.producer(
                        Map.of("transactional.id", "open", "transaction.timeout.ms", "600000"))) {
            producer.initTransactions();
            producer.beginTransaction();
            LinkNode.send(producer, "orders", "d");
            eventually()
                    .until(() ->
                            target.attempt("link verify old --wait 0").status()
                                    == ExitStatus.UNCHECKED);
            target.run("link promote old --force");
            target.run("link reverse old");

            assertThat(target.failure(FINISH))
                    .contains("open transaction in the source from offset 3");
            producer.abortTransaction();
        }
    }
}
