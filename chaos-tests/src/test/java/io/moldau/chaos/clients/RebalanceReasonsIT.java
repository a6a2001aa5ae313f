package io.moldau.chaos.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.chaos.run.CliInvocation;
import io.moldau.chaos.run.ClusterProcess;
import io.moldau.testing.Tier;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConsumerGroupDescription;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Triggers each common cause of a rebalance and checks that `moldau groups explain` reports it.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag(Tier.FULL)
class RebalanceReasonsIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final String SESSION_MS = "5000";

    private ClusterProcess cluster;
    private Admin admin;

    @BeforeAll
    void startCluster() {
        cluster =
                AcceptanceSupport.startCluster(
                        "explained",
                        3,
                        "group.initial.rebalance.delay.ms=0",
                        "group.min.session.timeout.ms=1000",
                        "group.consumer.min.session.timeout.ms=1000",
                        "group.consumer.session.timeout.ms=" + SESSION_MS,
                        "group.consumer.min.heartbeat.interval.ms=300",
                        "group.consumer.heartbeat.interval.ms=300");
        admin = AcceptanceSupport.clients(cluster).admin();
    }

    @AfterAll
    void stopCluster() {
        if (cluster != null) {
            admin.close(Duration.ZERO);
            cluster.close();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"classic", "consumer"})
    void reportsEachRebalanceReason(String protocol) throws Exception {
        var group = "billing-" + protocol;
        var topic = "orders-" + protocol;
        admin.createTopics(List.of(new NewTopic(topic, 2, (short) 3))).all().get();

        try (var anne = worker("anne", group, topic)) {
            awaitGroup(group, 1);
            exceedMaxPollInterval(group, topic);
            deploy(group, topic);
            killMember(group, topic);
            admin.createPartitions(Map.of(topic, NewPartitions.increaseTo(4))).all().get();
            await("the new partitions").atMost(TIMEOUT).until(() -> anne.ownedCount() == 4);

            assertThat(explainGroup(group))
                    .containsPattern(reasonPattern("stopped_polling", "bert"))
                    .contains("max.poll.interval.ms")
                    .containsPattern(reasonPattern("restarted", "carl"))
                    .containsPattern(reasonPattern("timed_out", "dora"))
                    .containsPattern(reasonPattern("topics", "[^\"]*"));

            var coordinator = cluster.node(describeGroup(group).coordinator().id());
            coordinator.kill();
            await("the coordinator change")
                    .atMost(TIMEOUT)
                    .untilAsserted(() ->
                            assertThat(explainGroup(group))
                                    .containsPattern(reasonPattern("coordinator", "[^\"]*")));
            coordinator.start();
        }
    }

    /// Makes a member exceed `max.poll.interval.ms` repeatedly.
    private void exceedMaxPollInterval(String group, String topic) throws Exception {
        try (var bert = worker("bert", group, topic)) {
            for (int i = 0; i < 2; i++) {
                await("an assignment").atMost(TIMEOUT).until(() -> bert.ownedCount() > 0);
                bert.block();
                awaitGroup(group, 1);
                bert.unblock();
            }
            awaitGroup(group, 2);
        }
        awaitGroup(group, 1);
    }

    /// Simulates a deployment: a member stops and is replaced by one with the same client ID.
    private void deploy(String group, String topic) throws Exception {
        for (int version = 1; version <= 2; version++) {
            try (var _ = worker("carl", group, topic)) {
                awaitGroup(group, 2);
            }
            awaitGroup(group, 1);
        }
    }

    private void killMember(String group, String topic) {
        var settings = new HashMap<>(protocolSettings(group));
        settings.put("client.id", "dora");
        var lines = settings.entrySet().stream().map(Map.Entry::toString).sorted().toList();
        try (var dora =
                new ClientLibrary.Java("4.4.0", lines)
                        .start("dora of " + group, cluster.bootstrap())) {
            dora.join(group, List.of(topic));
            awaitGroup(group, 2);
            dora.kill();
            awaitGroup(group, 1);
        }
    }

    private BlockableConsumer worker(String name, String group, String topic) {
        var settings = new HashMap<String, Object>();
        settings.put("bootstrap.servers", cluster.bootstrap());
        settings.put("group.id", group);
        settings.put("client.id", name);
        settings.put("max.poll.interval.ms", "2000");
        settings.put("metadata.max.age.ms", "1000");
        settings.putAll(protocolSettings(group));
        return new BlockableConsumer(topic, settings);
    }

    private static Map<String, String> protocolSettings(String group) {
        return group.endsWith("consumer")
                ? Map.of("group.protocol", "consumer") // The timeouts are group settings.
                : Map.of("session.timeout.ms", SESSION_MS, "heartbeat.interval.ms", "300");
    }

    /// Waits until the group is stable and has `size` members.
    private void awaitGroup(String group, int size) {
        await(size + " members of " + group)
                .atMost(TIMEOUT)
                .ignoreExceptions()
                .untilAsserted(() -> {
                    var description = describeGroup(group);
                    assertThat(description.members()).hasSize(size);
                    assertThat(description.groupState()).hasToString("Stable");
                });
    }

    private ConsumerGroupDescription describeGroup(String group) throws Exception {
        return admin.describeConsumerGroups(List.of(group)).all().get().get(group);
    }

    private String explainGroup(String group) {
        return CliInvocation.run(
                        "groups", "explain", group, "--format", "json", "-b", cluster.bootstrap())
                .output();
    }

    /// Returns a regular expression that matches one rebalance reason in the JSON output.
    private static String reasonPattern(String type, String client) {
        return "\"type\": ?\"%s\"[^}]*\"client\": ?\"%s\"".formatted(type, client);
    }
}
