package io.moldau.cli.link;

import static io.moldau.cli.link.LinkNode.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.metadata.ProducerEpoch;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The tests share one pair, whose roles each of them may exchange.
@Timeout(120)
class SwitchoverTest {
    private static final long SHARED_PRODUCER_ID = 0;

    private static LinkNode primary;
    private static LinkNode standby;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        primary = new LinkNode(directory.resolve("first"));
        standby = new LinkNode(directory.resolve("second"));
        for (var node : List.of(primary, standby)) {
            assertThat(new ProducerRequests(node).init(null).producerId())
                    .isEqualTo(SHARED_PRODUCER_ID);
        }
        for (var topic : List.of("orders", "retries", "transactions")) {
            primary.createTopic(topic, Map.of());
        }
        primary.createTopic(
                "rewritten",
                Map.of("compression.type", "gzip", "message.timestamp.type", "LogAppendTime"));
        standby.standByFor(primary);
    }

    @AfterAll
    static void stop() {
        standby.close();
        primary.close();
    }

    private static String switchOver(String options) {
        var output = standby.run("link switchover dr" + options);
        var former = primary;
        primary = standby;
        standby = former;
        return output;
    }

    @Test
    void clustersExchangeTheirRolesWithRecordsAndGroups() throws Exception {
        var topicIds =
                List.of(primary.image().topic("orders").id(), standby.image().topic("orders").id());
        primary.transact("orders", true, "a");
        var member =
                primary.consumer(Map.of("group.id", "billing", "auto.offset.reset", "earliest"));
        try {
            member.subscribe(List.of("orders"));
            eventually().until(() -> !member.poll(Duration.ofMillis(50)).isEmpty());
            member.commitSync();
            long offset = primary.committed("billing", "orders").offset();

            assertThat(switchOver(""))
                    .containsPattern("end-offsets +equal")
                    .containsPattern("Writes were stopped for \\d+\\.\\d\\d s");

            assertThat(primary.committed("billing", "orders").offset()).isEqualTo(offset);
            assertThat(standby.image().group("billing").members()).isEmpty();
        } finally {
            member.close(CloseOptions.timeout(Duration.ZERO));
        }
        primary.transact("orders", true, "b");
        primary.createTopic("later", Map.of());
        primary.produce("later", "x");

        assertThat(switchOver(" --format json"))
                .containsPattern("\"switched\": ?true")
                .contains("writesStoppedMs", "end-offsets");

        assertThat(primary.run("link switchover dr")).contains("the primary already");
        primary.produce("orders", "c");
        standby.awaitRecords("orders", "0=a", "2=b", "4=c");
        assertThat(primary.read("later")).containsExactly("0=x");
        assertThat(
                        List.of(
                                primary.image().topic("orders").id(),
                                standby.image().topic("orders").id()))
                .isEqualTo(topicIds);
    }

    /// Without a backoff, some node is always available, as in a large cluster.
    @Test
    void javaProducerWithATriggerTimeFollowsAlthoughItCanStillConnect() throws Exception {
        primary.createTopic("followed", Map.of());
        var settings =
                Map.of(
                        "bootstrap.servers",
                        standby.address() + "," + primary.address(),
                        "reconnect.backoff.ms",
                        "0",
                        "metadata.recovery.rebootstrap.trigger.ms",
                        "1000");
        try (var producer = primary.producer(settings)) {
            LinkNode.send(producer, "followed", "before");

            switchOver("");

            LinkNode.send(producer, "followed", "after");
        }
        assertThat(primary.read("followed")).containsExactly("0=before", "1=after");
    }

    @Test
    void retryIsDeduplicatedButAnotherProducerWithTheSameIdIsNotAcknowledged() throws Exception {
        var producer = new ProducerEpoch(SHARED_PRODUCER_ID, (short) 0);
        var topics = List.of("retries", "rewritten");
        for (int sequence = 0; sequence < 3; sequence++) {
            var value = "v" + sequence;
            for (var topic : topics) {
                new ProducerRequests(primary).produce(topic, producer, sequence, value);
            }

            switchOver("");

            var requests = new ProducerRequests(primary);
            for (var topic : topics) {
                var retry = requests.produce(topic, producer, sequence, value);
                var collision = requests.produce(topic, producer, sequence, "other");
                assertThat(Errors.forCode(retry.errorCode())).isEqualTo(Errors.NONE);
                assertThat(retry.baseOffset()).isEqualTo(sequence);
                assertThat(Errors.forCode(collision.errorCode()))
                        .isEqualTo(Errors.UNKNOWN_PRODUCER_ID);
            }
        }
        for (var topic : topics) {
            assertThat(primary.read(topic)).containsExactly("0=v0", "1=v1", "2=v2");
        }
    }

    @Test
    void transactionalIdsKeepTheirOutcomesAndFences() throws Exception {
        var before = new ProducerRequests(primary);
        var zombie = before.init("committer");
        var committer = before.init("committer");
        before.transact("committer", "transactions", committer, "committed");
        assertThat(before.commit("committer", committer)).isEqualTo(Errors.NONE);
        var slow = before.init("slow");
        before.transact("slow", "transactions", slow, "open");

        assertThat(switchOver("")).contains("were aborted, as after a timeout: slow.");

        var after = new ProducerRequests(primary);
        assertThat(after.commit("committer", committer)).isEqualTo(Errors.NONE);
        assertThat(after.commit("committer", zombie))
                .isIn(Errors.PRODUCER_FENCED, Errors.INVALID_PRODUCER_ID_MAPPING);
        assertThat(after.commit("slow", slow))
                .isIn(Errors.PRODUCER_FENCED, Errors.INVALID_PRODUCER_ID_MAPPING);
        var next = primary.image().transactions().get("committer").producer();
        after.transact("committer", "transactions", next, "continued");
        assertThat(after.commit("committer", next)).isEqualTo(Errors.NONE);
        standby.awaitRecords("transactions", "0=committed", "4=continued");
        assertThat(standby.image().transactions().all()).isEmpty();
    }
}
