package io.moldau.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.app.InProcessNodes;
import io.moldau.broker.app.TestNodes;
import io.moldau.cli.AgedRecords;
import io.moldau.cli.CommandResult;
import io.moldau.testing.TestClients;
import io.moldau.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Consumer lag as reported by `/metrics` and by `moldau groups describe`, and the commands that
/// change it: resets of offsets, trims and retention settings.
class GroupLagTest {
    private static final long HOUR_MS = 3_600_000;

    @TempDir static Path directory;
    private static InProcessNodes node;

    @BeforeAll
    static void start() throws Exception {
        node = TestNodes.monitored(directory);
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    private static double metric(String name, String topic) throws IOException {
        var line =
                "%s{consumergroup=\"of-%s\",partition=\"0\",topic=\"%s\"} "
                        .formatted(name, topic, topic);
        return node.metrics().stream()
                .filter(l -> l.startsWith(line))
                .mapToDouble(l -> Double.parseDouble(l.substring(line.length())))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void reportsTheUnreadRecordsAndTheAgeOfTheFirst() throws Exception {
        // given
        node.commands().output("topics", "create", "plain", "-p", "1");
        AgedRecords.produce(node, "plain", HOUR_MS, false);

        // when
        node.clients().commit("of-plain", "plain", 4);

        // then
        assertThat(metric("kafka_consumergroup_lag", "plain")).isEqualTo(6);
        assertThat(metric("kafka_consumergroup_lag_seconds", "plain")).isBetween(3_599.0, 3_700.0);
        assertThat(node.commands().output("groups", "describe", "of-plain", "--format", "json"))
                .contains("\"lag\":6")
                .containsPattern("\"lagSeconds\":3[67]\\d\\d");
    }

    @Test
    void isUnknownBeforeTheFirstCommit() throws Exception {
        // given
        node.commands().output("topics", "create", "assigned", "-p", "1");
        try (var consumer =
                TestClients.of(node.bootstrap())
                        .with(Map.of("group.id", "of-assigned", "enable.auto.commit", false))
                        .consumer()) {
            consumer.subscribe(List.of("assigned"));
            while (consumer.assignment().isEmpty()) {
                consumer.poll(Duration.ofMillis(50));
            }

            // when
            var json =
                    node.commands().output("groups", "describe", "of-assigned", "--format", "json");

            // then
            assertThat(json).contains("\"currentOffset\":null").contains("\"lag\":null");
        }
    }

    @Test
    void growsWhileTheGroupIsIdleAndFallsWhenItCommits() throws Exception {
        // given
        node.commands().output("topics", "create", "growing", "-p", "1");
        AgedRecords.produce(node, "growing", HOUR_MS, false);
        node.clients().commit("of-growing", "growing", 10);
        assertThat(metric("kafka_consumergroup_lag", "growing")).isZero();

        // when
        AgedRecords.produce(node, "growing", HOUR_MS, false);
        double first = metric("kafka_consumergroup_lag", "growing");
        AgedRecords.produce(node, "growing", 0, false);
        double second = metric("kafka_consumergroup_lag", "growing");
        double age = metric("kafka_consumergroup_lag_seconds", "growing");
        node.clients().commit("of-growing", "growing", 20);

        // then
        assertThat(first).isEqualTo(10);
        assertThat(second).isEqualTo(20);
        assertThat(age).isGreaterThan(3_599);
        assertThat(metric("kafka_consumergroup_lag", "growing")).isEqualTo(10);
        assertThat(metric("kafka_consumergroup_lag_seconds", "growing")).isLessThan(600);
    }

    @Test
    void isZeroIfOnlyATransactionMarkerIsUnread() throws Exception {
        // given
        node.commands().output("topics", "create", "moved", "-p", "1");
        AgedRecords.produce(node, "moved", HOUR_MS, true);

        // when
        node.clients().commit("of-moved", "moved", 10);

        // then
        assertThat(metric("kafka_consumergroup_lag", "moved")).isZero();
        assertThat(metric("kafka_consumergroup_lag_seconds", "moved")).isZero();
        assertThat(node.commands().output("groups", "describe", "of-moved", "--format", "json"))
                .contains("\"logEndOffset\":11,\"lag\":0")
                .contains("\"lagSeconds\":0");
    }

    @Test
    void excludesDeletedRecords() throws Exception {
        // given
        node.commands().output("topics", "create", "deleted", "-p", "1");
        AgedRecords.produce(node, "deleted", HOUR_MS, false);
        node.clients().commit("of-deleted", "deleted", 2);

        // when
        try (var admin = node.clients().admin()) {
            admin.deleteRecords(
                            Map.of(
                                    new TopicPartition("deleted", 0),
                                    RecordsToDelete.beforeOffset(7)))
                    .all()
                    .get();
        }

        // then
        assertThat(metric("kafka_consumergroup_lag", "deleted")).isEqualTo(3);
    }

    private static CommandResult run(String line) {
        return CommandResult.of(line + " -b " + node.bootstrap());
    }

    /// Creates a topic whose partition 0 has ten records that are three hours old, and ten new
    /// ones.
    private static void createWithOldRecords(String topic) {
        node.commands().output("topics", "create", topic, "-p", "2");
        AgedRecords.produce(node, topic, 3 * HOUR_MS, false);
        AgedRecords.produce(node, topic, 0, false);
    }

    @Test
    void resetsToATimeInSecondsOrBeforeNow() throws Exception {
        createWithOldRecords("reset");
        node.clients().commit("of-reset", "reset", 20);

        for (var time : List.of("@-1h", "@" + (System.currentTimeMillis() - HOUR_MS) / 1000)) {
            assertThat(
                            run("groups reset-offsets of-reset --format json --to " + time)
                                    .assertSuccess())
                    .contains(time + " is 2", "\"newOffset\":10");
        }
    }

    @Test
    void previewsATrimWithTheGroupsThatHaveNotReadTheRecords() throws Exception {
        createWithOldRecords("preview");
        node.clients().commit("behind", "preview", 4);
        node.clients().commit("ahead", "preview", 12);

        var preview = run("topics trim preview --before @-1h --format json").assertSuccess();

        assertThat(preview)
                .contains(
                        "\"newStartOffset\":10,\"endOffset\":20,\"records\":10,\"deleted\":false,\"unread\":[{\"group\":\"behind\",\"records\":6}]");
        assertThat(run("topics empty preview --format json").assertSuccess())
                .contains("\"records\":20");
    }

    @Test
    void trimsAndEmptiesATopic() {
        createWithOldRecords("trimmed");

        run("topics trim trimmed --before 15 -p 0 --execute").assertSuccess();

        assertThat(run("topics empty trimmed --execute --format json").assertSuccess())
                .contains(
                        "\"startOffset\":15,\"newStartOffset\":20,\"endOffset\":20,\"records\":5,\"deleted\":true");
        assertThat(run("topics empty trimmed --execute").assertSuccess())
                .contains("no records to delete");
    }

    @Test
    void rejectsATrimThatCouldDeleteOtherRecordsThanIntended() {
        createWithOldRecords("kept");
        node.commands().output("topics", "create", "table", "-c", "cleanup.policy=compact");

        Map.of(
                        "trim kept --before 5", "has its own offsets",
                        "trim kept -p 0 --before 1798000000", "ends at offset 20",
                        "trim kept -p 0 --before -5", "takes an offset or @TIME",
                        "trim kept --before @2999-01-01", "is in the future",
                        "empty kept -p 2", "has no partition 2",
                        "empty table", "cleanup.policy=compact")
                .forEach((line, reason) -> {
                    var result = run("topics " + line + " --execute");
                    assertThat(result.text()).contains(reason);
                    assertThat(result.status()).isNotZero();
                });
        assertThat(run("topics empty kept --format json").text()).contains("\"records\":20");
    }

    @Test
    void sendsSettingsWithUnitsAsPlainNumbers() {
        node.commands().output("topics", "create", "units", "-c", "retention.ms=7d");
        node.commands().output("topics", "alter", "units", "-c", "retention.bytes=10GiB");
        node.commands().output("configs", "set", "topic", "units", "segment.ms=90m");

        assertThat(node.commands().output("topics", "describe", "units"))
                .contains(
                        "retention.ms=604800000",
                        "retention.bytes=10737418240",
                        "segment.ms=5400000");
    }

    @Test
    void warnsAboutAnUnknownBrokerSettingAndStoresIt() {
        for (var resource : List.of("brokers", "broker 1")) {
            var set = "configs set " + resource;

            var typo = run(set + " log.roll.mss=1 vendor.level=1");
            var known =
                    run(
                            set
                                    + " log.cleaner.backoff.ms=15000 leader.replication.throttled.rate=1000000000");

            assertThat(typo.status()).isZero();
            assertThat(typo.text())
                    .contains(
                            "Changed.",
                            "know the setting log.roll.mss",
                            "know the setting vendor.level")
                    .contains("Did you mean log.roll.ms?")
                    .containsOnlyOnce("Did you mean");
            assertThat(known.text()).contains("Changed.").doesNotContain("do not know");
        }
    }

    @Test
    @Tag(Tier.FULL)
    void saysThatAQuotaHidesTheAgeAndShowsTheThrottledClient() throws Exception {
        node.commands().output("topics", "create", "slow", "-p", "1");
        AgedRecords.produce(node, "slow", HOUR_MS, false);
        node.clients().commit("of-slow", "slow", 4);
        var settings = Files.writeString(directory.resolve("slow.properties"), "client.id=slow");
        var describe = "groups describe of-slow --format json --command-config " + settings;
        assertThat(run("clients --seconds 0.01").text()).doesNotContain("THROTTLE");
        try (var admin = node.clients().admin()) {
            var entity = new ClientQuotaEntity(Map.of(ClientQuotaEntity.CLIENT_ID, "slow"));
            var rate = new ClientQuotaAlteration.Op("consumer_byte_rate", 1.0);
            admin.alterClientQuotas(List.of(new ClientQuotaAlteration(entity, List.of(rate))))
                    .all()
                    .get();
        }
        try (var consumer = TestClients.of(node.bootstrap()).with("client.id", "slow").consumer()) {
            consumer.assign(List.of(new TopicPartition("slow", 0)));
            consumer.seek(new TopicPartition("slow", 0), 0);
            assertThat(consumer.poll(Duration.ofSeconds(60))).isNotEmpty();

            assertThat(run("clients --seconds 0.01").text())
                    .contains("THROTTLE-TIME-MS")
                    .containsPattern("(?m) slow .*/s +[1-9]\\d+ *$");
            var described = run(describe);
            assertThat(described.status()).isZero();
            assertThat(described.text()).contains("\"lagSeconds\":null", "a quota throttles");
            consumer.close(CloseOptions.timeout(Duration.ZERO));
        }
    }
}
