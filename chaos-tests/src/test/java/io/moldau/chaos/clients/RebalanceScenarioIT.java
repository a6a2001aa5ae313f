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
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.GroupState;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/// Checks the assignments of a group of Spring, Python and Java consumers as members join and
/// leave.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag(Tier.FULL)
class RebalanceScenarioIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Duration PAUSE_TIMEOUT = Duration.ofSeconds(10);
    private static final int RECORDS = 300;

    /// The interval between two records of a partition.
    private static final Duration RECORD_INTERVAL = Duration.ofMillis(20);

    /// The heartbeat interval that the broker assigns to members that use the consumer protocol.
    private static final int HEARTBEAT_MS = 500;

    private BrokerProcess broker;
    private Admin admin;

    @BeforeAll
    void startBroker() {
        broker =
                AcceptanceSupport.startBroker(
                        "rebalance",
                        "group.initial.rebalance.delay.ms=0",
                        "group.consumer.min.heartbeat.interval.ms=" + HEARTBEAT_MS,
                        "group.consumer.heartbeat.interval.ms=" + HEARTBEAT_MS);
        admin = TestClients.of(broker.bootstrap()).admin();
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
    void assignsThreePartitionsToSpringAndPython() throws Exception {
        var python = ClientLibrary.kafkaPython();
        python.unavailableReason().ifPresent(Prerequisites::missing);
        var topic = "edu-topic01";
        var group = "edu-topic01-cg";
        TestClients.of(broker.bootstrap()).createTopic(topic, 3);

        try (var spring =
                startMember(new ClientLibrary.Spring(List.of()), "spring", group, topic)) {
            awaitAssignment(spring, "edu-topic01-0", "edu-topic01-1", "edu-topic01-2");
            assertThat(spring.history().log())
                    .containsExactly(
                            "edu-topic01-cg: partitions assigned: [edu-topic01-0, edu-topic01-1,"
                                    + " edu-topic01-2]");

            var first = startMember(python, "python 1", group, topic);
            awaitAssignment(spring, "edu-topic01-0", "edu-topic01-1");
            awaitAssignment(first, "edu-topic01-2");
            assertThat(assignor(group)).isEqualTo("range");

            var second = startMember(python, "python 2", group, topic);
            awaitAssignment(spring, "edu-topic01-0");
            awaitAssignmentSizes(first, 1, second, 1);

            var third = startMember(python, "python 3", group, topic);
            awaitMembers(group, 4);
            awaitStable(group);
            produce(topic);
            awaitAllReceived(topic, spring, first, second, third);
            awaitAssignment(spring, "edu-topic01-0");
            await().atMost(TIMEOUT)
                    .until(() -> membersWithPartitions(first, second, third).size() == 2);
            var pythons = new ArrayList<>(List.of(first, second, third));
            var idle =
                    pythons.stream()
                            .filter(member -> member.history().assignment().isEmpty())
                            .findFirst()
                            .orElseThrow();
            assertThat(idle.history().receivedCount()).isZero();
            pythons.remove(idle);
            assertThat(List.of(spring, pythons.getFirst(), pythons.getLast()))
                    .allSatisfy(RebalanceScenarioIT::assertReceivedAboutAThird);

            leave(idle);
            awaitMembers(group, 3);
            awaitAssignment(spring, "edu-topic01-0");
            leave(pythons.getLast());
            awaitAssignment(spring, "edu-topic01-0", "edu-topic01-1");
            awaitAssignment(pythons.getFirst(), "edu-topic01-2");
            leave(pythons.getFirst());
            awaitAssignment(spring, "edu-topic01-0", "edu-topic01-1", "edu-topic01-2");
            assertThat(spring.history().log())
                    .endsWith(
                            "edu-topic01-cg: partitions assigned: [edu-topic01-0, edu-topic01-1,"
                                    + " edu-topic01-2]");
        }
    }

    /// Runs the same scenario with `group.protocol=consumer` in the clients that support it. The
    /// other clients join the same group with the classic protocol.
    @Test
    void consumerProtocolPausesOnlyReassignedPartitions() throws Exception {
        var python = ClientLibrary.kafkaPython();
        python.unavailableReason().ifPresent(Prerequisites::missing);
        var topic = "edu-topic02";
        var group = "edu-topic02-cg";
        var settings = List.of("group.protocol=consumer");
        TestClients.of(broker.bootstrap()).createTopic(topic, 3);

        try (var spring =
                        startMember(
                                new ClientLibrary.Spring(settings), "new spring", group, topic);
                var pacedProducer =
                        new PacedProducer(broker.bootstrap(), topic, 3, RECORD_INTERVAL)) {
            awaitAssignment(spring, topic + "-0", topic + "-1", topic + "-2");
            assertThat(spring.history().log())
                    .contains(
                            "edu-topic02-cg: partitions assigned: [edu-topic02-0, edu-topic02-1,"
                                    + " edu-topic02-2]");

            var first = startMember(python, "new python 1", group, topic);
            awaitAssignmentSizes(spring, 2, first, 1);
            var java =
                    startMember(
                            new ClientLibrary.Java("4.4.0", settings), "new java", group, topic);
            awaitAssignmentSizes(spring, 1, first, 1);
            awaitAssignmentSizes(spring, 1, java, 1);
            var assignmentBefore = spring.history().assignment();

            var idle = startMember(python, "new python 2", group, topic);
            awaitMembers(group, 4);
            awaitMoreRecords(spring, first, java);
            assertThat(idle.history().receivedCount()).isZero();
            leave(idle);
            awaitMembers(group, 3);
            awaitMoreRecords(spring, first, java);
            assertThat(spring.history().assignment()).isEqualTo(assignmentBefore);

            leave(java);
            await().atMost(TIMEOUT)
                    .until(() ->
                            spring.history().assignment().size()
                                            + first.history().assignment().size()
                                    == 3);
            leave(first);
            awaitAssignment(spring, topic + "-0", topic + "-1", topic + "-2");
            pacedProducer.stop();
            awaitAllReceived(topic, spring, first, java, idle);
            assertThat(List.of(spring, java)).allSatisfy(RebalanceScenarioIT::assertNeverPaused);
        }
    }

    /// Five libraries in one group select `range`, regardless of which member is the group leader.
    @Test
    void selectsTheAssignorThatAllMembersSupport() throws Exception {
        var topic = "mixed";
        var group = "mixed-cg";
        TestClients.of(broker.bootstrap()).createTopic(topic, 5);
        var clients =
                List.of(
                        ClientLibrary.kafkaPython(),
                        new ClientLibrary.Java("4.4.0", List.of()),
                        ClientLibrary.confluentPython(),
                        new ClientLibrary.Java("2.5.1", List.of()),
                        new ClientLibrary.Spring(List.of()));
        var members = new ArrayList<ClientProcess>();
        try {
            for (var client : clients) {
                if (client.unavailableReason().isEmpty()) {
                    members.add(startMember(client, "mixed " + client.name(), group, topic));
                    int size = members.size();
                    await().atMost(TIMEOUT)
                            .until(() ->
                                    membersWithPartitions(members.toArray(ClientProcess[]::new))
                                                    .size()
                                            == size);
                    awaitMembers(group, size);
                }
            }
            assertThat(assignor(group)).isEqualTo("range");
            produce(topic);
            awaitAllReceived(topic, members.toArray(ClientProcess[]::new));
            while (members.size() > 1) {
                leave(members.removeFirst());
            }
            awaitAssignment(
                    members.getFirst(), "mixed-0", "mixed-1", "mixed-2", "mixed-3", "mixed-4");
        } finally {
            members.forEach(ClientProcess::close);
        }
    }

    private ClientProcess startMember(
            ClientLibrary client, String name, String group, String topic) {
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
                new ClientLibrary.Java("4.4.0", List.of())
                        .start("producer " + topic, broker.bootstrap())) {
            assertThat(producer.produce(topic, "none", 0, RECORDS)).isEqualTo(new Outcome.Done());
        }
    }

    /// The bounds are wide because keys are hashed to partitions.
    private static void assertReceivedAboutAThird(ClientProcess member) {
        assertThat(member.history().receivedCount()).isBetween(RECORDS / 5, RECORDS / 2);
    }

    /// Asserts that the member read one of its partitions throughout all rebalances.
    private static void assertNeverPaused(ClientProcess member) {
        assertThat(member.history().neverRevoked()).isNotEmpty();
        assertThat(member.history().longestPause()).isLessThan(PAUSE_TIMEOUT);
    }

    /// Waits until each member has received more records.
    private static void awaitMoreRecords(ClientProcess... members) {
        for (var member : members) {
            int before = member.history().receivedCount();
            await("records for " + member.history())
                    .atMost(TIMEOUT)
                    .until(() -> member.history().receivedCount() > before + 10);
        }
    }

    private static void awaitAssignment(ClientProcess member, String... partitions) {
        await("assignment of " + member.history())
                .atMost(TIMEOUT)
                .untilAsserted(() ->
                        assertThat(member.history().assignment())
                                .containsExactlyInAnyOrder(partitions));
    }

    private static void awaitAssignmentSizes(
            ClientProcess first, int firstSize, ClientProcess second, int secondSize) {
        await().atMost(TIMEOUT)
                .untilAsserted(() -> {
                    assertThat(first.history().assignment()).hasSize(firstSize);
                    assertThat(second.history().assignment()).hasSize(secondSize);
                });
    }

    /// A group lists a new member before the rebalance has decided which member is idle.
    private void awaitStable(String group) {
        await().atMost(TIMEOUT)
                .until(() ->
                        admin.describeConsumerGroups(List.of(group))
                                        .all()
                                        .get()
                                        .get(group)
                                        .groupState()
                                == GroupState.STABLE);
    }

    private void awaitMembers(String group, int count) {
        await(count + " members")
                .atMost(TIMEOUT)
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
    private static Set<ClientProcess> membersWithPartitions(ClientProcess... members) {
        var owners = new HashSet<ClientProcess>();
        for (var member : members) {
            if (!member.history().assignment().isEmpty()) {
                owners.add(member);
            }
        }
        return owners;
    }

    private void awaitAllReceived(String topic, ClientProcess... members) {
        var read = KeyedTopicVerifier.read(broker.bootstrap(), topic);
        var endOffsets = new HashMap<String, Long>();
        read.forEach(record ->
                endOffsets.merge(topic + "-" + record.partition(), record.offset() + 1, Math::max));
        var histories = List.of(members).stream().map(ClientProcess::history).toList();
        await("all records of " + topic)
                .atMost(TIMEOUT)
                .untilAsserted(() ->
                        assertThat(
                                        GroupChecker.check(
                                                histories.stream()
                                                        .map(MemberHistory::events)
                                                        .toList(),
                                                endOffsets))
                                .isEmpty());
    }
}
