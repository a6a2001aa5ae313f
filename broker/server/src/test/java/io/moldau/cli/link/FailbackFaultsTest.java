package io.moldau.cli.link;

import static io.moldau.cli.link.LinkNode.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.proto.link.Failback;
import io.moldau.proto.link.PairRole;
import io.moldau.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Failbacks after power failures, compaction, tiering and several promotions, and with crashes.
@Tag(Tier.FULL)
class FailbackFaultsTest {
    private static final Map<String, String> EAGER_COMPACTION =
            Map.of(
                    "cleanup.policy", "compact",
                    "segment.ms", "1",
                    "min.cleanable.dirty.ratio", "0",
                    "delete.retention.ms", "1");

    @TempDir Path directory;
    @AutoClose private ProxiedCluster first;
    @AutoClose private ProxiedCluster second;

    private void start(int firstNodes) throws IOException {
        first = new ProxiedCluster(directory.resolve("first"), firstNodes, settings("first"));
        second = new ProxiedCluster(directory.resolve("second"), 1, settings("second"));
    }

    private Map<String, String> settings(String name) throws IOException {
        var store = Files.createDirectories(directory.resolve(name + "-store"));
        return Map.of(
                "log.cleaner.backoff.ms", "50",
                "log.retention.check.interval.ms", "100",
                "remote.log.manager.task.interval.ms", "50",
                "remote.storage.url", store.toUri().toString());
    }

    @Test
    void recordsThatReplacedCopiedOnesAfterAPowerFailureAreSaved() throws Exception {
        start(1);
        for (var topic : List.of("other", "fewer")) {
            first.node.createTopic(topic, Map.of());
            first.node.produce(topic, "a", "b");
        }
        second.standByFor(first);
        var data = directory.resolve("first/node1");
        first.nodes.stop(1);
        copy(data, directory.resolve("synced"));
        first.nodes.start(1);
        first.node.produce("other", "c", "d", "e");
        first.node.produce("fewer", "c");
        second.node.run("link status dr --wait");
        first.setConnected(second, false);
        // The metadata is reset too, so the next records get the leader epoch of the lost ones.
        first.nodes.stop(1);
        Files.move(data, directory.resolve("lost"));
        Files.move(directory.resolve("synced"), data);
        first.nodes.start(1);
        first.node.produce("other", "x", "y");
        second.promote();
        first.setConnected(second, true);

        first.node.run("link failback dr");

        assertThat(first.node.savedValues("other")).containsExactly("x", "y");
        assertThat(first.node.read("other")).containsExactly("0=a", "1=b", "2=c", "3=d", "4=e");
        assertThat(first.node.read("fewer")).containsExactly("0=a", "1=b", "2=c");
        first.node.run("link verify dr");
    }

    private static void copy(Path from, Path to) throws IOException {
        try (var files = Files.walk(from)) {
            for (var file : files.toList()) {
                Files.copy(file, to.resolve(from.relativize(file)));
            }
        }
    }

    @Test
    void compactedPartitionIsCopiedAgainOnlyIfItMayDiffer() throws Exception {
        start(1);
        first.node.createTopic("replaced", EAGER_COMPACTION);
        first.node.createTopic("deleted", EAGER_COMPACTION);
        first.node.createTopic("untouched", Map.of("cleanup.policy", "compact"));
        for (var topic : List.of("replaced", "deleted", "untouched")) {
            first.node.produce(topic, "old");
        }
        second.standByFor(first);
        first.setConnected(second, false);
        first.node.produce("untouched", "lost");
        first.node.produce("replaced", "lost");
        compactAway(first.node, "replaced", "0=old");
        second.promote();
        second.node.produce("deleted", (String) null);
        compactAway(second.node, "deleted", "1=null");
        first.setConnected(second, true);

        var report = first.node.run("link failback dr");

        assertThat(report)
                .containsPattern("replaced .*may have replaced older values")
                .containsPattern("deleted .*may have removed tombstones")
                .doesNotContainPattern("untouched .*copied again");
        assertThat(first.node.read("replaced")).containsExactly("0=old");
        assertThat(first.node.read("untouched")).containsExactly("0=old");
        assertThat(first.node.read("deleted")).doesNotContain("0=old");
        assertThat(first.node.savedValues("replaced")).contains("lost");
    }

    /// Records with another key close the active segment.
    private static void compactAway(LinkNode node, String topic, String record) {
        try (var producer = node.producer(Map.of())) {
            eventually()
                    .until(() -> {
                        producer.send(new ProducerRecord<>(topic, "other", "filler")).get();
                        return !node.read(topic).contains(record);
                    });
        }
    }

    @Test
    void uploadedRecordsAreComparedSavedAndReplaced() throws Exception {
        start(1);
        first.node.createTopic(
                "tiered",
                Map.of(
                        "remote.storage.enable",
                        "true",
                        "segment.ms",
                        "1",
                        "local.retention.ms",
                        "1"));
        first.node.produce("tiered", "a", "b", "c");
        second.standByFor(first);
        first.setConnected(second, false);
        first.node.produce("tiered", "x", "y", "z");
        var id = first.node.image().topic("tiered").id();
        eventually().until(() -> first.node.image().tieredLogs().log(id, 0).getEndOffset() > 3);
        second.promote();
        second.node.produce("tiered", "d");
        first.setConnected(second, true);

        first.node.run("link failback dr");

        assertThat(first.node.savedValues("tiered")).containsExactly("x", "y", "z");
        assertThat(first.node.read("tiered")).containsExactly("0=a", "1=b", "2=c", "3=d");
    }

    @Test
    void clusterThatWasPromotedFirstFailsBackToTheOneThatWasPromotedLast() throws Exception {
        start(1);
        first.node.createTopic("orders", Map.of());
        first.node.produce("orders", "a");
        second.standByFor(first);
        for (int round = 0; round < 2; round++) {
            first.setConnected(second, false);
            second.promote();
            second.node.produce("orders", "lost" + round);
            first.node.produce("orders", "kept" + round);
            first.setConnected(second, true);
            first.node.awaitRole(PairRole.FENCED);
            first.node.run("link promote dr --force");

            second.node.run("link failback dr");
        }

        assertThat(second.node.savedValues("orders")).containsExactly("lost0", "lost1");
        assertThat(second.node.read("orders")).containsExactly("0=a", "1=kept0", "2=kept1");
    }

    @Test
    void failbackContinuesAfterACutConnectionAndACrashOfAllNodes() throws Exception {
        start(3);
        var topics = IntStream.range(0, 6).mapToObj(i -> "t" + i).toList();
        first.node
                .admin()
                .createTopics(
                        topics.stream().map(name -> new NewTopic(name, 1, (short) 3)).toList())
                .all()
                .get();
        for (var topic : topics) {
            first.node.produce(topic, "a");
        }
        second.standByFor(first);
        first.setConnected(second, false);
        second.promote();
        for (var topic : topics) {
            first.node.produce(topic, "lost");
            second.node.produce(topic, "b");
        }
        first.setConnected(second, true);

        var interrupted =
                CompletableFuture.supplyAsync(
                        () -> first.node.attempt("link failback dr --timeout 0"),
                        Thread::startVirtualThread);
        eventually()
                .until(() ->
                        first.node.image().links().pairLink().getPair().getFailback().getPhase()
                                != Failback.Phase.REQUESTED);
        first.setConnected(second, false);
        IntStream.rangeClosed(1, 3).forEach(first.nodes::kill);
        first.startAll();
        assertThat(interrupted.join().status()).isNotZero();
        first.setConnected(second, true);
        var report = first.node.run("link failback dr");

        assertThat(report).contains("Saved 6 records");
        for (var topic : topics) {
            assertThat(first.node.savedValues(topic)).containsExactly("lost");
            assertThat(first.node.read(topic)).containsExactly("0=a", "1=b");
        }
    }
}
