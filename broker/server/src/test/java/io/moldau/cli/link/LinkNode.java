package io.moldau.cli.link;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.broker.app.InProcessNodes;
import io.moldau.broker.app.RegistryTestClient;
import io.moldau.broker.app.RestTestClient;
import io.moldau.broker.app.StartOptions;
import io.moldau.cli.CommandResult;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.link.Links;
import io.moldau.metadata.link.Pairs;
import io.moldau.proto.link.PairRole;
import io.moldau.quorum.MetadataQuorum;
import io.moldau.testing.TestClients;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.awaitility.core.ConditionFactory;

/// One side of a link: a node of [InProcessNodes], with commands and with clients for partition 0
/// of its topics.
public final class LinkNode implements AutoCloseable {

    /// The settings of a client that a cluster of a pair serves in every role.
    static final Map<String, String> ADMINISTRATOR = Map.of("client.id", "moldau-test");

    private final InProcessNodes nodes;
    private final int number;
    private final TestClients clients;
    private final Admin admin;

    /// @param overrides settings as `key=value`; the first listener must be a plaintext one
    public LinkNode(Path directory, String... overrides) {
        this(directory, InProcessNodes.OPTIONS, overrides);
    }

    LinkNode(Path directory, StartOptions options, String... overrides) {
        this(start(directory, options, overrides), 1);
    }

    /// Connects to a running node. Closing this object closes all of `nodes`.
    LinkNode(InProcessNodes nodes, int number) {
        this.nodes = nodes;
        this.number = number;
        clients = nodes.clients(number);
        admin = clients.admin();
    }

    private static InProcessNodes start(Path directory, StartOptions options, String... overrides) {
        var settings = new HashMap<String, String>();
        settings.put("log.dir", directory.toString());
        settings.put("group.initial.rebalance.delay.ms", "0");
        settings.put("auto.create.topics.enable", "false");
        for (var override : overrides) {
            settings.put(override.split("=", 2)[0], override.split("=", 2)[1]);
        }
        var nodes = new InProcessNodes();
        nodes.start(1, settings, options);
        return nodes;
    }

    static ConditionFactory eventually() {
        return await().atMost(Duration.ofSeconds(60))
                .pollInterval(Duration.ofMillis(50))
                .pollInSameThread();
    }

    public String address() {
        return address(0);
    }

    String address(int listener) {
        return "127.0.0.1:" + nodes.node(number).listeners().get(listener).port();
    }

    boolean hasAcls() {
        return !nodes.node(number).image().acls().isEmpty();
    }

    public Admin admin() {
        return admin;
    }

    CommandResult attempt(String line) {
        return CommandResult.of(line.contains(" -b ") ? line : line + " -b " + address());
    }

    /// Runs a command that must succeed.
    String run(String line) {
        return attempt(line).assertSuccess();
    }

    /// Runs a command that must fail.
    String failure(String line) {
        var output = attempt(line);
        assertThat(output.status()).as("%s: %s", line, output.text()).isNotZero();
        return output.text();
    }

    /// Creates the link `old` and waits until it has caught up.
    void linkFrom(LinkNode source) {
        run("link create old --from " + source.address());
        run("link status old --wait");
    }

    /// Makes this node the standby of the pair `dr`, and waits until it has caught up.
    void standByFor(LinkNode primary) {
        run("link create dr --standby --from " + primary.address());
        run("link status dr --wait");
    }

    void awaitRole(PairRole role) {
        eventually().until(() -> Pairs.is(image().links().link("dr"), role));
    }

    /// The node must have `schema.registry.listen`.
    RegistryTestClient registry() {
        return RegistryTestClient.of(nodes.node(number));
    }

    /// The node must have `http.produce.listen`.
    RestTestClient rest() {
        return RestTestClient.of(nodes.node(number));
    }

    MetadataQuorum quorum() {
        return nodes.quorum(number);
    }

    ClusterImage image() {
        return nodes.node(number).image();
    }

    void awaitStatus(String... expected) {
        eventually().untilAsserted(() -> assertThat(run("link status old")).contains(expected));
    }

    /// Returns the offset up to which the link has reported a topic as copied.
    long reportedOffset(String topic) {
        return Links.progressOf(nodes.node(number).image().links().topic(topic), 0)
                .getCopiedOffset();
    }

    public void createTopic(String name, Map<String, String> configs) throws Exception {
        admin.createTopics(List.of(new NewTopic(name, 1, (short) 1).configs(configs))).all().get();
    }

    KafkaProducer<String, String> producer(Map<String, String> overrides) {
        return clients.with(overrides).producer();
    }

    static long send(KafkaProducer<String, String> producer, String topic, String value)
            throws ExecutionException, InterruptedException {
        return producer.send(new ProducerRecord<>(topic, 0, "key", value)).get().offset();
    }

    /// Produces one batch per value.
    public void produce(String topic, String... values) throws Exception {
        try (var producer = producer(Map.of("linger.ms", "0"))) {
            for (var value : values) {
                send(producer, topic, value);
            }
        }
    }

    void transact(String topic, boolean commits, String... values) throws Exception {
        try (var producer = producer(Map.of("transactional.id", "app"))) {
            producer.initTransactions();
            producer.beginTransaction();
            for (var value : values) {
                send(producer, topic, value);
            }
            if (commits) {
                producer.commitTransaction();
            } else {
                producer.abortTransaction();
            }
        }
    }

    KafkaConsumer<String, String> consumer(Map<String, String> overrides) {
        return clients.with(ADMINISTRATOR)
                .with(overrides)
                .readCommitted()
                .with("fetch.max.wait.ms", "10")
                .consumer();
    }

    /// Returns the committed records as `offset=value`.
    public List<String> read(String topic) {
        return clients
                .with(ADMINISTRATOR)
                .readCommitted()
                .read(new TopicPartition(topic, 0))
                .stream()
                .map(record -> record.offset() + "=" + record.value())
                .toList();
    }

    /// Returns the values that `strays export` prints, except those of aborted transactions.
    List<String> savedValues(String topic) {
        return Pattern.compile("\"value\": ?\"([^\"]*)\"")
                .matcher(run("strays export " + topic).replaceAll(".*\"aborted\".*", ""))
                .results()
                .map(match -> match.group(1))
                .toList();
    }

    void awaitRecords(String topic, String... expected) {
        eventually().until(() -> admin.listTopics().names().get().contains(topic));
        eventually().untilAsserted(() -> assertThat(read(topic)).containsExactly(expected));
    }

    public void commit(String group, String topic, OffsetAndMetadata offset) throws Exception {
        admin.alterConsumerGroupOffsets(group, Map.of(new TopicPartition(topic, 0), offset))
                .all()
                .get();
    }

    /// Returns null if the group has no offset.
    public OffsetAndMetadata committed(String group, String topic) throws Exception {
        return admin.listConsumerGroupOffsets(group)
                .partitionsToOffsetAndMetadata()
                .get()
                .get(new TopicPartition(topic, 0));
    }

    @Override
    public void close() {
        admin.close(Duration.ZERO);
        nodes.stop(number);
        nodes.close();
    }
}
