package io.moldau.chaos.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.chaos.clients.ClientProcess.Outcome;
import io.moldau.chaos.load.GroupChecker;
import io.moldau.chaos.run.Acceptance;
import io.moldau.chaos.run.BrokerProcess;
import io.moldau.chaos.run.Topics;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/// Checks the assignments of a group of Spring, Python and Java consumers as members join and
/// leave.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class RebalanceScenarioIT {
    private static final Duration SETTLES = Duration.ofSeconds(60);
    private static final int RECORDS = 300;

    /// The interval between two records of a partition.
    private static final Duration PACE = Duration.ofMillis(20);

    /// The heartbeat interval that the broker assigns to members that use the consumer protocol.
    private static final int HEARTBEAT_MS = 500;

    private BrokerProcess broker;
    private Admin admin;

    @BeforeAll
    void startBroker() {
        broker =
                Acceptance.startBroker(
                        "rebalance",
                        "group.initial.rebalance.delay.ms=0",
                        "group.consumer.min.heartbeat.interval.ms=" + HEARTBEAT_MS,
                        "group.consumer.heartbeat.interval.ms=" + HEARTBEAT_MS);
        admin = Admin.create(Map.of("bootstrap.servers", broker.bootstrap()));
    }

    @AfterAll
    void stopBroker() {
        if (broker != null) {
            admin.close();
            broker.close();
        }
    }

    /// Reproduces the log lines and assignments of the tutorial. The range assignor gives the first
    /// partitions to the lowest member ID, and Spring's `consumer-…` sorts before `kafka-python-…`.
    @Test
    void sharesThreePartitionsBetweenSpringAndPython() throws Exception {
        var python = Client.kafkaPython();
        python.missing().ifPresent(Assumptions::abort);
        var topic = "edu-topic01";
        var group = "edu-topic01-cg";
        Topics.create(broker.bootstrap(), topic, 3);

        try (var spring = joined(new Client.Spring(List.of()), "spring", group, topic)) {
            awaitShare(spring, "edu-topic01-0", "edu-topic01-1", "edu-topic01-2");
            assertThat(spring.history().log())
                    .containsExactly(
                            "edu-topic01-cg: partitions assigned: [edu-topic01-0, edu-topic01-1, edu-topic01-2]");

            var first = joined(python, "python 1", group, topic);
            awaitShare(spring, "edu-topic01-0", "edu-topic01-1");
            awaitShare(first, "edu-topic01-2");
            assertThat(assignor(group)).isEqualTo("range");

            var second = joined(python, "python 2", group, topic);
            awaitShare(spring, "edu-topic01-0");
            awaitSizes(first, 1, second, 1);

            var third = joined(python, "python 3", group, topic);
            awaitMembers(group, 4);
            awaitShare(spring, "edu-topic01-0");
            await().atMost(SETTLES).until(() -> sharesOf(first, second, third).size() == 2);
            var pythons = new ArrayList<>(List.of(first, second, third));
            var idle =
                    pythons.stream()
                            .filter(member -> member.history().assignment().isEmpty())
                            .findFirst()
                            .orElseThrow();
            produce(topic);
            awaitAllReceived(topic, spring, first, second, third);
            assertThat(idle.history().receivedCount()).isZero();
            pythons.remove(idle);
            assertThat(List.of(spring, pythons.getFirst(), pythons.getLast()))
                    .allSatisfy(RebalanceScenarioIT::hasAboutAThird);

            leave(idle);
            awaitMembers(group, 3);
            awaitShare(spring, "edu-topic01-0");
            leave(pythons.getLast());
            awaitShare(spring, "edu-topic01-0", "edu-topic01-1");
            awaitShare(pythons.getFirst(), "edu-topic01-2");
            leave(pythons.getFirst());
            awaitShare(spring, "edu-topic01-0", "edu-topic01-1", "edu-topic01-2");
            assertThat(spring.history().log())
                    .endsWith(
                            "edu-topic01-cg: partitions assigned: [edu-topic01-0, edu-topic01-1, edu-topic01-2]");
        }
    }

    /// Runs the same scenario with `group.protocol=consumer` in the clients that support it. The
    /// other clients join the same group with the classic protocol.
    @Test
    void onlyPartitionsThatMovePauseWithTheNewProtocol() throws Exception {
        var python = Client.kafkaPython();
        python.missing().ifPresent(Assumptions::abort);
        var topic = "edu-topic02";
        var group = "edu-topic02-cg";
        var settings = List.of("group.protocol=consumer");
        Topics.create(broker.bootstrap(), topic, 3);

        try (var spring = joined(new Client.Spring(settings), "new spring", group, topic);
                var trickle = new Trickle(broker.bootstrap(), topic, 3, PACE)) {
            awaitShare(spring, topic + "-0", topic + "-1", topic + "-2");
            assertThat(spring.history().log())
                    .contains(
                            "edu-topic02-cg: partitions assigned: [edu-topic02-0, edu-topic02-1, edu-topic02-2]");

            var first = joined(python, "new python 1", group, topic);
            awaitSizes(spring, 2, first, 1);
            var java = joined(new Client.Java("4.4.0", settings), "new java", group, topic);
            awaitSizes(spring, 1, first, 1);
            awaitSizes(spring, 1, java, 1);
            var kept = spring.history().assignment();

            var idle = joined(python, "new python 2", group, topic);
            awaitMembers(group, 4);
            awaitMore(spring, first, java);
            assertThat(idle.history().receivedCount()).isZero();
            leave(idle);
            awaitMembers(group, 3);
            awaitMore(spring, first, java);
            assertThat(spring.history().assignment()).isEqualTo(kept);

            leave(java);
            await().atMost(SETTLES)
                    .until(() ->
                            spring.history().assignment().size()
                                            + first.history().assignment().size()
                                    == 3);
            leave(first);
            awaitShare(spring, topic + "-0", topic + "-1", topic + "-2");
            trickle.stop();
            awaitAllReceived(topic, spring, first, java, idle);
            assertThat(List.of(spring, java)).allSatisfy(RebalanceScenarioIT::hasWaitedForNobody);
        }
    }

    /// Five libraries in one group select `range`, regardless of which member is the group leader.
    @Test
    void findsTheOneProtocolThatAllMembersKnow() throws Exception {
        var topic = "mixed";
        var group = "mixed-cg";
        Topics.create(broker.bootstrap(), topic, 5);
        var clients =
                List.of(
                        Client.kafkaPython(),
                        new Client.Java("4.4.0", List.of()),
                        Client.confluentPython(),
                        new Client.Java("2.5.1", List.of()),
                        new Client.Spring(List.of()));
        var members = new ArrayList<ClientProcess>();
        try {
            for (var client : clients) {
                if (client.missing().isEmpty()) {
                    members.add(joined(client, "mixed " + client.name(), group, topic));
                    int size = members.size();
                    await().atMost(SETTLES)
                            .until(() ->
                                    sharesOf(members.toArray(ClientProcess[]::new)).size() == size);
                    awaitMembers(group, size);
                }
            }
            assertThat(assignor(group)).isEqualTo("range");
            produce(topic);
            awaitAllReceived(topic, members.toArray(ClientProcess[]::new));
            while (members.size() > 1) {
                leave(members.removeFirst());
            }
            awaitShare(members.getFirst(), "mixed-0", "mixed-1", "mixed-2", "mixed-3", "mixed-4");
        } finally {
            members.forEach(ClientProcess::close);
        }
    }

    private ClientProcess joined(Client client, String name, String group, String topic) {
        var member = client.start(name, broker.bootstrap());
        member.join(group, List.of(topic));
        return member;
    }

    private static void leave(ClientProcess member) {
        member.leave();
        member.close();
    }

    private void produce(String topic) {
        try (var producer =
                new Client.Java("4.4.0", List.of())
                        .start("producer " + topic, broker.bootstrap())) {
            assertThat(producer.produce(topic, "none", 0, RECORDS)).isEqualTo(new Outcome.Done());
        }
    }

    /// The bounds are wide because keys are hashed to partitions.
    private static void hasAboutAThird(ClientProcess member) {
        assertThat(member.history().receivedCount()).isBetween(RECORDS / 5, RECORDS / 2);
    }

    /// Asserts that the member never waited for another member, which would take at least until
    /// that member's next heartbeat.
    private static void hasWaitedForNobody(ClientProcess member) {
        assertThat(member.history().longestPause().toMillis())
                .isLessThan((long) (HEARTBEAT_MS * Acceptance.machineBusyness()));
    }

    /// Waits until each member has received more records.
    private static void awaitMore(ClientProcess... members) {
        for (var member : members) {
            int before = member.history().receivedCount();
            await("records for " + member.history())
                    .atMost(SETTLES)
                    .until(() -> member.history().receivedCount() > before + 10);
        }
    }

    private static void awaitShare(ClientProcess member, String... partitions) {
        await("assignment of " + member.history())
                .atMost(SETTLES)
                .untilAsserted(() ->
                        assertThat(member.history().assignment())
                                .containsExactlyInAnyOrder(partitions));
    }

    private static void awaitSizes(
            ClientProcess first, int firstSize, ClientProcess second, int secondSize) {
        await().atMost(SETTLES)
                .untilAsserted(() -> {
                    assertThat(first.history().assignment()).hasSize(firstSize);
                    assertThat(second.history().assignment()).hasSize(secondSize);
                });
    }

    private void awaitMembers(String group, int count) {
        await(count + " members")
                .atMost(SETTLES)
                .untilAsserted(() ->
                        assertThat(
                                        admin.describeConsumerGroups(List.of(group))
                                                .all()
                                                .get()
                                                .get(group)
                                                .members())
                                .hasSize(count));
    }

    private String assignor(String group) throws Exception {
        return admin.describeConsumerGroups(List.of(group))
                .all()
                .get()
                .get(group)
                .partitionAssignor();
    }

    /// Returns the members that own at least one partition.
    private static Set<ClientProcess> sharesOf(ClientProcess... members) {
        var busy = new HashSet<ClientProcess>();
        for (var member : members) {
            if (!member.history().assignment().isEmpty()) {
                busy.add(member);
            }
        }
        return busy;
    }

    private void awaitAllReceived(String topic, ClientProcess... members) {
        var read = KeyedTopic.read(broker.bootstrap(), topic);
        var ends = new HashMap<String, Long>();
        read.forEach(record ->
                ends.merge(topic + "-" + record.partition(), record.offset() + 1, Math::max));
        var histories = List.of(members).stream().map(ClientProcess::history).toList();
        await("all records of " + topic)
                .atMost(SETTLES)
                .untilAsserted(() ->
                        assertThat(
                                        GroupChecker.check(
                                                histories.stream()
                                                        .map(MemberHistory::events)
                                                        .toList(),
                                                ends))
                                .isEmpty());
    }
}
