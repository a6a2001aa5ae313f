package io.moldau.chaos.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.chaos.clients.ClientProcess.Outcome;
import io.moldau.chaos.load.GroupChecker;
import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.chaos.run.BrokerProcess;
import io.moldau.testing.Prerequisites;
import io.moldau.testing.TestClients;
import io.moldau.testing.Tier;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.GroupType;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Tests clients with `group.protocol=consumer` (KIP-848), which is a preview in 3.9 and generally
/// available from 4.0.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag(Tier.FULL)
class ConsumerProtocolIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final int RECORDS = 1_000;

    private BrokerProcess broker;

    @BeforeAll
    void startBroker() {
        broker =
                AcceptanceSupport.startBroker(
                        "consumer-protocol",
                        "group.consumer.min.heartbeat.interval.ms=500",
                        "group.consumer.heartbeat.interval.ms=500");
    }

    @AfterAll
    void stopBroker() {
        if (broker != null) {
            broker.close();
        }
    }

    static List<ClientLibrary> clients() {
        return Stream.of("4.4.0", "4.0.0", "3.9.1")
                .<ClientLibrary>map(version ->
                        new ClientLibrary.Java(version, List.of("group.protocol=consumer")))
                .filter(ClientLibrary::isSelected)
                .toList();
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("clients")
    void consumesInAGroupThatGrowsAndShrinks(ClientLibrary client) throws Exception {
        // given
        var topic = "own-" + client.name().replace(' ', '-').replace('=', '-');
        TestClients.of(broker.bootstrap()).createTopic(topic, 4);
        produce(topic, 0);

        // when
        try (var group =
                new DriverGroup(client, broker.bootstrap(), topic + ".group", List.of(topic))) {
            group.addMember();
            group.addMember();
            group.addMember();
            produce(topic, RECORDS);
            group.removeMember();
            group.awaitAllConsumed();

            // then
            assertThat(groupType(topic + ".group")).isEqualTo(GroupType.CONSUMER);
            assertThat(group.committedOffsets()).containsAllEntriesOf(group.endOffsets());
        }
    }

    @Test
    void allClientVersionsConsumeInOneGroup() throws Exception {
        // given
        var topic = "mixed-releases";
        TestClients.of(broker.bootstrap()).createTopic(topic, 6);
        var members = new ArrayList<ClientProcess>();

        // when
        try {
            for (var client : clients()) {
                var member = client.start("mixed " + client.name(), broker.bootstrap());
                members.add(member);
                member.join(topic + ".group", List.of(topic));
            }
            await("two partitions each")
                    .atMost(TIMEOUT)
                    .untilAsserted(() ->
                            assertThat(members)
                                    .allSatisfy(member ->
                                            assertThat(member.history().assignment()).hasSize(2)));
            produce(topic, 0);

            // then
            await("all records")
                    .atMost(TIMEOUT)
                    .until(() ->
                            members.stream().mapToInt(m -> m.history().receivedCount()).sum()
                                    >= RECORDS);
            var seen = new HashSet<String>();
            members.forEach(member -> seen.addAll(member.history().assignment()));
            assertThat(seen).hasSize(6);
            assertThat(
                            GroupChecker.check(
                                    members.stream().map(m -> m.history().events()).toList(),
                                    Map.of()))
                    .isEmpty();
        } finally {
            members.forEach(ClientProcess::close);
        }
    }

    /// Covers librdkafka, on which the Python, Go and C# clients are built.
    @Test
    void librdkafkaAndJavaConsumeInOneGroup() throws Exception {
        // given
        var settings = List.of("group.protocol=consumer");
        var librdkafka = ClientLibrary.confluentPython(settings, Librdkafka.environment());
        librdkafka
                .unavailableReason()
                .or(Librdkafka::unavailableReason)
                .ifPresent(Prerequisites::missing);
        var topic = "c-and-java";
        var group = topic + ".group";
        TestClients.of(broker.bootstrap()).createTopic(topic, 4);

        try (var java =
                        new ClientLibrary.Java("4.4.0", settings)
                                .start("java with c", broker.bootstrap());
                var c = librdkafka.start("c with java", broker.bootstrap())) {
            // when
            java.join(group, List.of(topic));
            c.join(group, List.of(topic));
            awaitAssignmentSize(2, java, c);
            produce(topic, 0);
            await("all records").atMost(TIMEOUT).until(() -> receivedCount(java, c) >= RECORDS);
            c.leave();

            // then
            awaitAssignmentSize(4, java);
            assertThat(groupType(group)).isEqualTo(GroupType.CONSUMER);
            assertThat(receivedCount(java, c)).isEqualTo(RECORDS); // Its commits were kept.
            assertThat(c.history().receivedCount()).isPositive();
            assertThat(
                            GroupChecker.check(
                                    List.of(java.history().events(), c.history().events()),
                                    Map.of()))
                    .isEmpty();
        }
    }

    private static void awaitAssignmentSize(int size, ClientProcess... members) {
        await(size + " partitions each")
                .atMost(TIMEOUT)
                .untilAsserted(() ->
                        assertThat(members)
                                .allSatisfy(member -> {
                                    assertThat(member.history().failures()).isEmpty();
                                    assertThat(member.history().assignment()).hasSize(size);
                                }));
    }

    private static int receivedCount(ClientProcess... members) {
        return Stream.of(members).mapToInt(member -> member.history().receivedCount()).sum();
    }

    private GroupType groupType(String group) throws Exception {
        try (var admin = TestClients.of(broker.bootstrap()).admin()) {
            return admin.describeConsumerGroups(List.of(group)).all().get().get(group).type();
        }
    }

    private void produce(String topic, long from) {
        try (var producer =
                new ClientLibrary.Java("4.4.0", List.of())
                        .start("producer " + topic + from, broker.bootstrap())) {
            assertThat(producer.produce(topic, "none", from, RECORDS))
                    .isEqualTo(new Outcome.Done());
        }
    }
}
