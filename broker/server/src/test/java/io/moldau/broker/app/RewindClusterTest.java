package io.moldau.broker.app;

import static io.moldau.broker.app.TieredClients.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.link.common.LinkContext;
import io.moldau.broker.link.rewind.Rewinds;
import io.moldau.broker.link.rewind.Rewinds.Target;
import io.moldau.broker.pair.WriteGate;
import io.moldau.cli.CommandResult;
import io.moldau.env.Clock;
import io.moldau.metadata.link.Pairs;
import io.moldau.metadata.link.RewindTable;
import io.moldau.proto.link.CreateLink;
import io.moldau.proto.link.LinkChange;
import io.moldau.proto.link.PairChange;
import io.moldau.proto.link.PairRole;
import io.moldau.testing.Tier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Rewinds in one cluster of three nodes, whose peer exists only in its metadata. A promotion ends
/// each failback, so that clients can check the logs.
@Tag(Tier.FULL)
class RewindClusterTest {
    private static final Pattern EXPORTED =
            Pattern.compile("\"offset\":\"?(\\d+).*\"value\":\"(\\w+)\"");
    private static final Map<Integer, Map<String, String>> OVERRIDES = new ConcurrentHashMap<>();

    @TempDir static Path directory;
    private static InProcessNodes nodes;

    @BeforeAll
    static void start() throws Exception {
        nodes = new InProcessNodes();
        var tiering = TieredClients.settings(directory.resolve("store"));
        nodes.startAll(
                3,
                id -> {
                    var settings = new HashMap<>(tiering);
                    settings.put("node.id", Integer.toString(id));
                    settings.put("log.dir", directory.resolve("data" + id).toString());
                    settings.put("log.cleaner.backoff.ms", "50");
                    settings.put("log.retention.check.interval.ms", "100");
                    settings.putAll(nodes.joinSettings(id, 3));
                    settings.putAll(OVERRIDES.getOrDefault(id, Map.of()));
                    return settings;
                });
        until(() -> nodes.areReady(3));
        var create = CreateLink.newBuilder().setSourceClusterId("peer");
        create.getSettingsBuilder()
                .setBootstrapServers(TestNodes.freeAddresses(1).getFirst())
                .setTopics(".*");
        create.getPairBuilder().getOwnBuilder().setPairId("pair").setRole(PairRole.PRIMARY);
        link().apply(LinkChange.newBuilder().setCreate(create));
    }

    @AfterAll
    static void stop() {
        nodes.close();
    }

    @AfterEach
    void endFailback() throws Exception {
        if (Pairs.is(link().requireLink(), PairRole.REJOINING)) {
            promote();
        }
    }

    /// Node 2 always runs.
    private static LinkContext link() {
        var node = nodes.node(2);
        return new LinkContext(
                "dr",
                2,
                node.quorum(),
                node.quorum()::submit,
                node::currentConfig,
                Clock.system(),
                new WriteGate(Clock.system()));
    }

    private static void change(PairChange.Builder change) throws Exception {
        link().apply(link().requireLink(), change);
    }

    private static void beginFailback() throws Exception {
        until(() -> link().image().transactions().decided().isEmpty());
        var own = link().requireLink().getPair().getOwn();
        link().observe(own.toBuilder().setEpoch(own.getEpoch() + 2).build());
        change(PairChange.newBuilder().setBeginFailback(PairChange.Step.getDefaultInstance()));
    }

    /// Does not wait for the partitions that have no leader.
    private static void promote() throws Exception {
        change(
                PairChange.newBuilder()
                        .setBeginPromotion(PairChange.Step.getDefaultInstance())
                        .setKeepsRecords(true)
                        .setAcceptsMissingRecords(true));
        until(() -> Pairs.is(link().requireLink(), PairRole.PRIMARY));
    }

    private static Rewinds.Status request(Map<String, Target> targets) throws Exception {
        var byPartition = new HashMap<TopicPartition, Target>();
        targets.forEach((topic, target) -> byPartition.put(first(topic), target));
        return Rewinds.request(link(), link().requireLink(), byPartition);
    }

    private static Rewinds.Status rewind(Map<String, Target> targets) throws Exception {
        until(() -> request(targets).isDone());
        return request(targets);
    }

    private static TopicPartition first(String topic) {
        return new TopicPartition(topic, 0);
    }

    private static TieredClients clients() {
        return TieredClients.of(nodes.node(2));
    }

    private static void create(String topic, List<Integer> replicas, Map<String, String> configs)
            throws Exception {
        try (var clients = clients()) {
            clients.admin()
                    .createTopics(
                            List.of(new NewTopic(topic, Map.of(0, replicas)).configs(configs)))
                    .all()
                    .get();
        }
    }

    private static void move(String topic, int node) throws Exception {
        try (var clients = clients()) {
            var target = Optional.of(new NewPartitionReassignment(List.of(node)));
            clients.admin().alterPartitionReassignments(Map.of(first(topic), target)).all().get();
        }
        until(() -> link().image().partition(topic, 0).replicas().equals(List.of(node)));
    }

    private static void send(KafkaProducer<String, String> producer, String topic, String... values)
            throws Exception {
        for (var value : values) {
            producer.send(new ProducerRecord<>(topic, 0, "key", value)).get();
        }
    }

    private static void produce(String topic, String... values) throws Exception {
        try (var producer = nodes.clients(2).producer()) {
            send(producer, topic, values);
        }
    }

    private static List<String> read(String topic) {
        return nodes
                .clients(2)
                .with("client.id", "moldau-test")
                .readCommitted()
                .read(first(topic))
                .stream()
                .map(record -> record.offset() + "=" + record.value())
                .toList();
    }

    private static CommandResult strays(String arguments) {
        return CommandResult.of(
                "strays %s -b %s".formatted(arguments, InProcessNodes.address(nodes.node(2))));
    }

    private static List<String> exportedLines(String arguments) {
        return strays("export " + arguments)
                .text()
                .lines()
                .filter(line -> line.startsWith("{"))
                .toList();
    }

    /// Returns `offset=value`.
    private static List<String> exported(String arguments) {
        var records = new ArrayList<String>();
        for (var line : exportedLines(arguments)) {
            var matcher = EXPORTED.matcher(line);
            assertThat(matcher.find()).as(line).isTrue();
            records.add(matcher.group(1) + "=" + matcher.group(2));
        }
        return records;
    }

    @Test
    void savedRecordsOfSeveralRewindsOutlastTheReplicasAndTheTopic() throws Exception {
        create("orders", List.of(1, 2), Map.of());
        produce("orders", "a", "b", "c");
        beginFailback();
        rewind(Map.of("orders", new Target(2, 2)));
        assertThat(rewind(Map.of("orders", new Target(1, 1))).totalSavedRecords()).isEqualTo(2);
        assertThat(strays("discard orders").text()).contains("still saving");
        promote();
        produce("orders", "d", "e");
        assertThat(read("orders")).containsExactly("0=a", "1=d", "2=e");

        beginFailback();
        rewind(Map.of("orders", new Target(0, RewindTable.NO_TRUNCATION)));
        rewind(Map.of("orders", new Target(2, 2)));
        promote();
        move("orders", 3);
        assertThat(read("orders")).containsExactly("0=a", "1=d");
        try (var clients = clients()) {
            clients.admin().deleteTopics(List.of("orders")).all().get();
        }

        assertThat(exported("orders")).containsExactlyInAnyOrder("0=a", "1=b", "2=c", "1=d", "2=e");
        assertThat(exported("orders --node 1")).hasSize(5);
        assertThat(exported("orders --node 2")).hasSize(5);
        assertThat(strays("discard orders").assertSuccess()).contains("Deleted 8 copies");
        assertThat(strays("export orders").text()).contains("There is no topic orders");
    }

    @Test
    void transactionThatCommitsAfterTheOffsetIsSavedWhole() throws Exception {
        create("payments", List.of(2, 3), Map.of());
        create("kept", List.of(2), Map.of());
        try (var producer = nodes.clients(2).with("transactional.id", "app").producer()) {
            producer.initTransactions();
            producer.beginTransaction();
            send(producer, "payments", "earlier");
            producer.commitTransaction();
            producer.beginTransaction();
            send(producer, "payments", "begun");
            send(producer, "kept", "begun");
            produce(
                    "payments",
                    IntStream.range(0, 300).mapToObj(_ -> "plain").toArray(String[]::new));
            send(producer, "payments", "ended");
            producer.commitTransaction();
            producer.beginTransaction();
            send(producer, "payments", "aborted");
            producer.abortTransaction();
        }
        long producerId = link().image().transactions().get("app").producer().producerId();

        beginFailback();
        var status =
                rewind(
                        Map.of(
                                "payments",
                                new Target(303, 303),
                                "kept",
                                new Target(1, 1, Set.of(producerId))));
        promote();

        assertThat(status.savedRecords())
                .isEqualTo(Map.of(first("payments"), 3L, first("kept"), 0L));
        assertThat(exported("payments")).containsExactly("2=begun", "303=ended", "305=aborted");
        assertThat(exportedLines("payments"))
                .satisfiesExactly(
                        line ->
                                assertThat(line)
                                        .containsIgnoringCase("\"transaction\":\"committed\""),
                        line ->
                                assertThat(line)
                                        .containsIgnoringCase("\"transaction\":\"committed\""),
                        line ->
                                assertThat(line)
                                        .containsIgnoringCase("\"transaction\":\"aborted\""));
        until(() -> read("payments").size() == 301);
        assertThat(read("payments")).contains("0=earlier").doesNotContain("2=begun");
    }

    @Test
    void logThatCompactionMayHaveChangedIsEmptiedAndOneCanContinueBelowItsStart() throws Exception {
        create(
                "table",
                List.of(1, 2),
                Map.of(
                        "cleanup.policy",
                        "compact",
                        "segment.ms",
                        "1",
                        "min.cleanable.dirty.ratio",
                        "0"));
        create("trimmed", List.of(1, 2), Map.of());
        produce("table", "replaced", "diverged", "later");
        produce("trimmed", "a", "b", "c", "d");
        try (var clients = clients()) {
            clients.admin()
                    .deleteRecords(Map.of(first("trimmed"), RecordsToDelete.beforeOffset(3)))
                    .all()
                    .get();
        }
        until(() -> !read("table").contains("0=replaced"));

        beginFailback();
        var status = rewind(Map.of("table", new Target(1, 1), "trimmed", new Target(1, 1)));
        promote();
        produce("table", "new");
        produce("trimmed", "new");

        assertThat(status.truncatedTo())
                .isEqualTo(Map.of(first("table"), 0L, first("trimmed"), 1L));
        assertThat(read("table")).containsExactly("0=new");
        assertThat(read("trimmed")).containsExactly("1=new");
        assertThat(exported("table")).contains("2=later");
        assertThat(exported("trimmed")).containsExactly("3=d");
    }

    @Test
    void retentionWaitsUntilTheRecordsAreSaved() throws Exception {
        create("expiring", List.of(2), Map.of("retention.ms", "3600000"));
        produce("expiring", "a", "b");
        beginFailback();
        var replica = nodes.node(2).storage().replicaManager().partition(first("expiring"));

        nodes.advanceClock(Duration.ofHours(2));
        assertThat(CompletableFuture.supplyAsync(replica::maintain, replica.shard()).join())
                .isFalse();
        rewind(Map.of("expiring", new Target(1, 1)));
        promote();

        until(() -> read("expiring").isEmpty());
        assertThat(exported("expiring")).containsExactly("1=b");
    }

    @Test
    void nothingIsTruncatedWhileADiskIsFullAndACrashedReplicaTruncatesWhenItReturns()
            throws Exception {
        long free = Files.getFileStore(directory).getUsableSpace();
        create("events", List.of(1, 2, 3), Map.of("min.insync.replicas", "1"));
        produce("events", "a", "b", "c");
        OVERRIDES.put(3, Map.of("disk.min.free.bytes", Long.toString(free + free / 2)));
        nodes.stop(3);
        nodes.start(3);
        until(() -> link().image().partition("events", 0).isr().size() == 3);
        var targets = Map.of("events", new Target(1, 1));
        var topicId = link().image().topic("events").id();

        beginFailback();
        until(() ->
                !request(targets).problems().isEmpty()
                        && link().image().links().rewinds().get(topicId, 0).getSavedByCount() == 2);
        assertThat(request(targets).problems())
                .singleElement()
                .asString()
                .contains("events-0 on node 3", "disk.min.free.bytes");
        assertThat(request(targets).isDone()).isFalse();
        assertThat(read("events")).containsExactly("0=a", "1=b", "2=c");

        nodes.kill(1);
        nodes.kill(3);
        OVERRIDES.clear();
        nodes.start(3);
        assertThat(rewind(targets).totalSavedRecords()).isEqualTo(2);
        promote();
        produce("events", "d", "e", "f");
        assertThat(exported("events")).containsExactly("1=b", "2=c");

        nodes.start(1);
        move("events", 1);
        nodes.kill(1);
        nodes.start(1);
        assertThat(read("events")).containsExactly("0=a", "1=d", "2=e", "3=f");
        assertThat(exported("events --node 1")).containsExactly("1=b", "2=c");
        assertThat(
                        strays("export events --list")
                                .assertSuccess()
                                .lines()
                                .filter(line -> line.contains("never")))
                .hasSize(3);
    }

    @Test
    void replicasThatWereOfflineSaveAndTruncateBeforeTheyLead() throws Exception {
        create("alone", List.of(1), Map.of());
        create("shared", List.of(1, 2, 3), Map.of());
        produce("alone", "a", "b", "c");
        produce("shared", "a", "b", "c");
        nodes.stop(1);

        beginFailback();
        rewind(Map.of("alone", new Target(2, 2), "shared", new Target(2, 2)));
        rewind(Map.of("alone", new Target(1, 1), "shared", new Target(1, 1)));
        promote();
        produce("shared", "d", "e");
        nodes.start(1);
        produce("alone", "d");
        move("shared", 1);

        assertThat(read("alone")).containsExactly("0=a", "1=d");
        assertThat(read("shared")).containsExactly("0=a", "1=d", "2=e");
        assertThat(exported("alone")).containsExactly("1=b", "2=c");
        assertThat(exported("shared")).containsExactly("1=b", "2=c");
        assertThat(link().image().partition("alone", 0).possibleLoss()).isNull();
    }

    @Test
    void recordsThatOnlyTheStoreHasAreSavedAndTheirOffsetsAreUploadedAgain() throws Exception {
        var store = directory.resolve("store");
        try (var clients = clients()) {
            clients.create("tiered", List.of(1, 2));
            clients.produce("tiered", 0, 45);
            clients.awaitLocalStart("tiered", 40);
            assertThat(clients.readAll("tiered")).hasSize(45);
            var removed = TieredClients.segments(store, nodes.node(2), "tiered").subList(2, 4);
            var targets = Map.of("tiered", new Target(25, 25));

            beginFailback();
            var away = Files.move(removed.getFirst(), directory.resolve("away"));
            until(() -> !request(targets).problems().isEmpty());
            var image = link().image();
            assertThat(image.tieredLogs().log(image.topic("tiered").id(), 0).getEndOffset())
                    .isEqualTo(40);
            Files.move(away, removed.getFirst());
            var status = rewind(targets);
            promote();
            clients.produce("tiered", 100, 125);
            clients.awaitLocalStart("tiered", 40);

            assertThat(status.truncatedTo()).isEqualTo(Map.of(first("tiered"), 20L));
            assertThat(status.totalSavedRecords()).isEqualTo(20);
            assertThat(exportedLines("tiered")).hasSize(20);
            assertThat(clients.readAll("tiered"))
                    .isEqualTo(
                            IntStream.concat(IntStream.range(0, 20), IntStream.range(100, 125))
                                    .boxed()
                                    .toList());
            until(() -> removed.stream().noneMatch(Files::exists));
        }
    }
}
