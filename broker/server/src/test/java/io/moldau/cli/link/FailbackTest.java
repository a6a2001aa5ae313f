package io.moldau.cli.link;

import static io.moldau.cli.link.LinkNode.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.metadata.link.Pairs;
import io.moldau.proto.link.PairRole;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// One failback, in which each topic has diverged in another way.
class FailbackTest {
    private static final List<String> TOPICS =
            List.of(
                    "orders",
                    "same",
                    "expired",
                    "trimmed",
                    "wider",
                    "grown",
                    "dropped",
                    "renewed",
                    "restored",
                    "paid",
                    "spanning");

    private static ProxiedCluster first;
    private static ProxiedCluster second;
    private static LinkNode former;
    private static LinkNode primary;
    private static String refusal;
    private static String refusalWithoutContact;
    private static String plan;
    private static List<String> ordersAfterDryRun;
    private static PairRole roleAfterDryRun;
    private static String report;

    @BeforeAll
    static void failBack(@TempDir Path directory) throws Exception {
        first = new ProxiedCluster(directory.resolve("first"), 1, Map.of());
        second = new ProxiedCluster(directory.resolve("second"), 1, Map.of());
        former = first.node;
        primary = second.node;
        for (var topic : TOPICS) {
            former.createTopic(topic, Map.of());
            former.produce(topic, "a", "b");
        }
        second.standByFor(first);
        refusal = former.failure("link failback dr");
        try (var producer = former.producer(Map.of("transactional.id", "spanning"))) {
            producer.initTransactions();
            producer.beginTransaction();
            LinkNode.send(producer, "spanning", "copied");
            eventually().until(() -> primary.reportedOffset("spanning") == 3);
            first.setConnected(second, false);
            LinkNode.send(producer, "spanning", "not-copied");
            producer.commitTransaction();
        }
        divergeInFormerPrimary();
        try (var producer = former.producer(Map.of("transactional.id", "open"))) {
            producer.initTransactions();
            producer.beginTransaction();
            LinkNode.send(producer, "paid", "uncommitted");
            producer.close(Duration.ZERO);
        }
        second.promote();
        divergeInNewPrimary();
        refusalWithoutContact = former.failure("link failback dr");
        first.setConnected(second, true);

        plan = former.run("link failback dr --dry-run");
        ordersAfterDryRun = former.read("orders");
        roleAfterDryRun = former.image().links().pairLink().getPair().getOwn().getRole();
        report = former.run("link failback dr --timeout 30");
    }

    private static void divergeInFormerPrimary() throws Exception {
        for (var topic : List.of("orders", "expired", "wider", "dropped", "renewed")) {
            former.produce(topic, "lost-" + topic);
        }
        former.transact("paid", true, "lost-paid");
        former.commit("billing", "orders", new OffsetAndMetadata(3));
        deleteRecords(former, "trimmed", 1);
        former.admin().createPartitions(Map.of("wider", NewPartitions.increaseTo(2))).all().get();
        former.createTopic("own", Map.of());
        former.produce("own", "lost-own");
        former.admin().deleteTopics(List.of("restored")).all().get();
        var credential = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 4096);
        former.admin()
                .alterUserScramCredentials(
                        List.of(new UserScramCredentialUpsertion("late", credential, "secret")))
                .all()
                .get();
    }

    private static void divergeInNewPrimary() throws Exception {
        primary.produce("orders", "c", "d");
        primary.produce("expired", "c", "d");
        deleteRecords(primary, "expired", 3);
        primary.admin().createPartitions(Map.of("grown", NewPartitions.increaseTo(2))).all().get();
        primary.admin().deleteTopics(List.of("dropped", "renewed")).all().get();
        primary.createTopic("renewed", Map.of());
        primary.produce("renewed", "x");
    }

    private static void deleteRecords(LinkNode node, String topic, long offset) throws Exception {
        node.admin()
                .deleteRecords(
                        Map.of(new TopicPartition(topic, 0), RecordsToDelete.beforeOffset(offset)))
                .all()
                .get();
    }

    @AfterAll
    static void stop() throws Exception {
        first.close();
        second.close();
    }

    private static List<String> saved(String topic) {
        return former.savedValues(topic);
    }

    @Test
    void primaryRefusesTheCommand() {
        assertThat(refusal).contains("This cluster is the primary");
    }

    @Test
    void failbackDoesNotBeginWithoutThePrimary() {
        assertThat(refusalWithoutContact).contains("has not begun", "cannot reach");
    }

    @Test
    void dryRunListsTheDifferencesAndChangesNothing() {
        assertThat(plan)
                .containsPattern("orders +0 +2 to 2 +1 +\\d+ B")
                .contains("- user late", "- topic own", "Nothing was changed")
                .doesNotContain("same", "secret");
        assertThat(ordersAfterDryRun).containsExactly("0=a", "1=b", "2=lost-orders");
        assertThat(roleAfterDryRun).isEqualTo(PairRole.FENCED);
    }

    @Test
    void divergedRecordsAreSavedAndReplaced() {
        assertThat(former.read("orders")).containsExactly("0=a", "1=b", "2=c", "3=d");
        assertThat(saved("orders")).containsExactly("lost-orders");
        assertThat(report).contains("moldau strays export orders");
    }

    @Test
    void openTransactionIsSavedAsAborted() {
        assertThat(former.read("paid")).containsExactly("0=a", "1=b");
        assertThat(saved("paid")).containsExactly("lost-paid");
        assertThat(former.run("strays export paid")).containsPattern("uncommitted.*aborted");
    }

    @Test
    void transactionThatOnlyThisClusterHasCommittedIsSavedWhole() {
        assertThat(former.read("spanning")).containsExactly("0=a", "1=b");
        assertThat(saved("spanning")).containsExactly("copied", "not-copied");
    }

    @Test
    void commonRecordsThatThePrimaryHasDeletedAreNotSaved() {
        assertThat(former.read("expired")).containsExactly("3=d");
        assertThat(saved("expired")).containsExactly("lost-expired");
    }

    @Test
    void whatOnlyThisClusterHasDeletedIsCopiedAgain() {
        assertThat(former.read("trimmed")).containsExactly("0=a", "1=b");
        assertThat(former.read("restored")).containsExactly("0=a", "1=b");
    }

    @Test
    void partitionCountsFollowThePrimary() {
        assertThat(former.image().topic("grown").partitions()).hasSize(2);
        assertThat(former.image().topic("wider").partitions()).hasSize(1);
        assertThat(former.read("wider")).containsExactly("0=a", "1=b");
        assertThat(saved("wider")).containsExactly("lost-wider");
    }

    @Test
    void topicsWithoutACounterpartAreSavedWhole() {
        assertThat(former.image().topic("own")).isNull();
        assertThat(former.image().topic("dropped")).isNull();
        assertThat(former.read("renewed")).containsExactly("0=x");
        assertThat(saved("own")).containsExactly("lost-own");
        assertThat(saved("renewed")).containsExactly("a", "b", "lost-renewed");
    }

    @Test
    void clustersEndEqual() throws Exception {
        assertThat(Pairs.isFailingBack(former.image().links().pairLink())).isFalse();
        assertThat(former.committed("billing", "orders")).isNull();
        former.run("link verify dr");
    }

    @Test
    void reportStaysReadable() {
        assertThat(former.run("link failback dr"))
                .contains("already the standby", "- user late", "moldau strays export own");
        assertThat(former.run("link failback dr --format json"))
                .contains("\"standby\"", "\"more_partitions_here\"");
    }
}
