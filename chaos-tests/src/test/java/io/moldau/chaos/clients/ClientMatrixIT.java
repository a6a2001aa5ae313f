package io.moldau.chaos.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.chaos.clients.ClientProcess.Outcome;
import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.chaos.run.BrokerProcess;
import io.moldau.testing.Prerequisites;
import io.moldau.testing.TestClients;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Tests every client library with every compression codec, in groups that grow and shrink, and
/// across a broker restart.
///
/// All tests share one broker and depend on each other: first the clients fill the topics, then
/// groups consume them, then the broker restarts and the groups resume.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ClientMatrixIT {
    private static final List<String> CODECS = List.of("none", "gzip", "snappy", "lz4", "zstd");
    private static final int RECORDS = 10_000;
    private static final int PARTITIONS = 4;
    private static final int MEMBERS_MAX = 4;
    private static final int RECORDS_PER_STEP = 500;

    private final ClientMatrixReport matrix = new ClientMatrixReport();
    private final Map<String, List<String>> topicsByClient = new HashMap<>();

    /// The clients that have run the produce step. A later step that runs alone, as in a rerun,
    /// runs that step first.
    private final Set<String> clientsThatProduced = new HashSet<>();

    private final Map<String, Long> recordCountByTopic = new HashMap<>();
    private final Map<String, Map<String, Long>> committedBefore = new HashMap<>();
    private final Map<String, ClientProcess> producers = new HashMap<>();
    private BrokerProcess broker;
    private boolean restarted;

    @BeforeAll
    void startBroker() {
        broker =
                AcceptanceSupport.startBroker(
                        "client-matrix", "group.initial.rebalance.delay.ms=0");
    }

    @AfterAll
    void report() {
        matrix.publish();
        producers.values().forEach(ClientProcess::close);
        if (broker != null) {
            broker.close();
        }
    }

    static List<ClientLibrary> clients() {
        return ClientLibrary.all().stream().filter(ClientLibrary::isSelected).toList();
    }

    /// Returns all clients, plus Java clients that use the cooperative sticky assignor.
    static List<ClientLibrary> clientsInGroups() {
        var sticky =
                "partition.assignment.strategy=org.apache.kafka.clients.consumer.CooperativeStickyAssignor";
        var clients = new ArrayList<>(ClientLibrary.all());
        clients.add(new ClientLibrary.Java("4.4.0", List.of(sticky)));
        clients.add(new ClientLibrary.Java("2.5.1", List.of(sticky)));
        return clients.stream().filter(ClientLibrary::isSelected).toList();
    }

    @Order(1)
    @ParameterizedTest(name = "{0}")
    @MethodSource("clients")
    void producesWithEveryCodec(ClientLibrary client) throws Exception {
        assumeAvailable(client);
        clientsThatProduced.add(client.name());
        var failures = new ArrayList<String>();
        for (var codec : CODECS) {
            try {
                produceAndVerify(client, codec);
            } catch (AssertionError e) {
                matrix.put(client.label(), codec, "FAILED");
                failures.add(codec + ": " + e.getMessage());
            }
        }
        assertThat(failures).isEmpty();
        assertThat(topicsByClient.get(client.name()))
                .as("topics written, at least the uncompressed one")
                .isNotEmpty();
    }

    private void produceAndVerify(ClientLibrary client, String codec) throws Exception {
        var topic = topic(client, codec);
        createTopic(topic);
        long startNanos = System.nanoTime();
        switch (producerOf(client).produce(topic, codec, 0, RECORDS)) {
            case Outcome.Done() -> {
                long elapsedMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
                KeyedTopicVerifier.assertComplete(
                        KeyedTopicVerifier.read(broker.bootstrap(), topic), RECORDS);
                assertThat(KeyedTopicVerifier.codecsOnDisk(broker.data(), topic))
                        .containsExactly(codec);
                topicsByClient.computeIfAbsent(client.name(), _ -> new ArrayList<>()).add(topic);
                recordCountByTopic.put(topic, (long) RECORDS);
                matrix.put(client.label(), codec, "ok %s ms".formatted(elapsedMs));
            }
            case Outcome.Unsupported(var reason) -> {
                matrix.put(client.label(), codec, "cannot");
                matrix.note(client.label(), codec, reason);
            }
            case Outcome.Failed(var reason) -> {
                producers.remove(client.name()).close(); // It may still be producing.
                throw new AssertionError(reason);
            }
        }
    }

    private ClientProcess producerOf(ClientLibrary client) {
        return producers.computeIfAbsent(
                client.name(), name -> client.start("producer " + name, broker.bootstrap()));
    }

    @Order(2)
    @ParameterizedTest(name = "{0}")
    @MethodSource("clientsInGroups")
    void consumesInAGroupThatGrowsAndShrinks(ClientLibrary client) throws Exception {
        assumeAvailable(client);
        var topics = topicsFor(client);
        matrix.put(client.label(), "group 1-4-1", "FAILED");
        long startNanos = System.nanoTime();
        var producer = producerOf(client);
        try (var group = new DriverGroup(client, broker.bootstrap(), group(client), topics)) {
            for (int members = 1; members <= MEMBERS_MAX; members++) {
                group.addMember();
                produceMore(producer, topics.get(members % topics.size()));
            }
            for (int members = MEMBERS_MAX; members > 1; members--) {
                group.removeMember();
                produceMore(producer, topics.get(members % topics.size()));
            }
            group.awaitAllConsumed();
            group.removeMember();
            group.awaitAllConsumed();
            assertThat(group.committedOffsets())
                    .containsAllEntriesOf(nonEmptyPartitions(group.endOffsets()));
            committedBefore.put(group(client), group.committedOffsets());
        }
        long seconds = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startNanos);
        matrix.put(client.label(), "group 1-4-1", "ok %s s".formatted(seconds));
    }

    @Order(3)
    @ParameterizedTest(name = "{0}")
    @MethodSource("clients")
    void resumesFromCommittedOffsetsAfterARestart(ClientLibrary client) throws Exception {
        assumeAvailable(client);
        if (!clientsThatProduced.contains(client.name())) {
            consumesInAGroupThatGrowsAndShrinks(client);
            restarted = false;
        }
        var before = committedBefore.get(group(client));
        Assumptions.assumeTrue(before != null, "the group test of this client did not complete");
        matrix.put(client.label(), "after restart", "FAILED");
        restartOnce();
        var topics = topicsFor(client);
        var producer = producerOf(client);
        try (var group = new DriverGroup(client, broker.bootstrap(), group(client), topics)) {
            assertThat(group.committedOffsets()).isEqualTo(before);
            produceMore(producer, topics.getFirst());
            int unread = Math.toIntExact(sum(group.endOffsets()) - sum(before));
            group.addMember();
            group.awaitReceived(unread);
            group.removeMember();
            group.assertNoViolations();
            assertThat(unread).isGreaterThanOrEqualTo(RECORDS_PER_STEP);
            assertThat(group.receivedCount())
                    .as("records received: only the new ones")
                    .isEqualTo(unread);
            assertThat(group.committedOffsets())
                    .containsAllEntriesOf(nonEmptyPartitions(group.endOffsets()));
        }
        matrix.put(client.label(), "after restart", "ok");
    }

    private void restartOnce() {
        if (!restarted) {
            broker.stop();
            broker.start();
            restarted = true;
        }
    }

    private void produceMore(ClientProcess producer, String topic) {
        long from =
                recordCountByTopic.merge(topic, (long) RECORDS_PER_STEP, Long::sum)
                        - RECORDS_PER_STEP;
        var codec = topic.substring(topic.lastIndexOf('.') + 1);
        assertThat(producer.produce(topic, codec, from, RECORDS_PER_STEP))
                .isEqualTo(new Outcome.Done());
    }

    private static long sum(Map<String, Long> offsets) {
        return offsets.values().stream().mapToLong(Long::longValue).sum();
    }

    private static Map<String, Long> nonEmptyPartitions(Map<String, Long> endOffsets) {
        var nonEmpty = new HashMap<>(endOffsets);
        nonEmpty.values().removeIf(end -> end == 0);
        return nonEmpty;
    }

    /// Returns the client's topics. A variant that runs only in the group test reads the topics of
    /// the same version with default settings.
    private List<String> topicsFor(ClientLibrary client) throws Exception {
        var baseClient =
                client instanceof ClientLibrary.Java java
                        ? new ClientLibrary.Java(java.version(), List.of())
                        : client;
        if (!clientsThatProduced.contains(baseClient.name())) {
            producesWithEveryCodec(baseClient);
        }
        var topics = topicsByClient.get(baseClient.name());
        Assumptions.assumeTrue(topics != null, "the produce test of this client wrote no topic");
        return topics;
    }

    private void assumeAvailable(ClientLibrary client) {
        client.unavailableReason()
                .ifPresent(reason -> {
                    matrix.put(client.label(), "none", "unavailable");
                    matrix.note(client.label(), "not run", reason);
                    Prerequisites.missing(reason);
                });
    }

    private static String topic(ClientLibrary client, String codec) {
        return "matrix." + client.name().replace(' ', '-') + "." + codec;
    }

    private static String group(ClientLibrary client) {
        return "group." + client.name().replace(' ', '-');
    }

    private void createTopic(String name) {
        TestClients.of(broker.bootstrap()).createTopic(name, PARTITIONS);
    }
}
