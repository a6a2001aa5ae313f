package io.moldau.chaos.input;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.chaos.run.BrokerProcess;
import io.moldau.chaos.run.BrokerProcess.Launch;
import io.moldau.chaos.run.ClusterProcess;
import io.moldau.env.TestCertificateAuthority;
import io.moldau.testing.TestClients;
import io.moldau.testing.Tier;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntSupplier;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs three nodes with Netty's paranoid leak detection, which tracks every buffer.
@Tag(Tier.FULL)
class BufferLeakIT {
    private static final String TOPIC = "leaks";
    private static final String READING_GROUP = "reading";
    private static final String ABRUPT_GROUP = "abrupt";
    private static final int NODES = 3;
    private static final int PARTITIONS = 6;
    private static final int RECORDS = 60;
    private static final int LARGE_BYTES = 200_000;
    private static final int VERSION = 12;
    private static final int SHARE_VERSION = 1;
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final Duration POLL = Duration.ofMillis(200);

    private final Map<Integer, Integer> tlsPorts = new HashMap<>();
    private final Random random = new Random(1);
    private TestCertificateAuthority authority;

    @Test
    void everyBufferIsReleasedExactlyOnce(@TempDir Path directory) throws Exception {
        authority = new TestCertificateAuthority(directory);
        var pem = authority.pem("node");
        try (var cluster =
                AcceptanceSupport.cluster("leaks", NODES, (id, node) -> configure(id, node, pem))) {
            cluster.start();
            var topic = prepare(cluster.bootstrap());
            var plaintext = Map.<String, Object>of("bootstrap.servers", cluster.bootstrap());

            for (var client : List.of(plaintext, tlsClient())) {
                produce(client, "none");
                produce(client, "gzip");
                consume(client);
            }
            disconnectAbruptly(cluster, topic);
            var logs = new ArrayList<>(List.of(logAfterCollection(cluster.node(NODES))));
            cluster.node(NODES).kill();
            produce(plaintext, "zstd");
            cluster.node(NODES).start();
            consume(tlsClient());

            for (var node : cluster.nodes()) {
                logs.add(logAfterCollection(node));
            }
            assertThat(logs.stream().flatMap(String::lines))
                    .as("the logs in %s", cluster.node(1).log().getParent().getParent())
                    .filteredOn(line -> line.matches(".*(LEAK:|IllegalReferenceCountException).*"))
                    .isEmpty();
        }
    }

    private Launch configure(int id, Launch node, Path pem) {
        tlsPorts.put(id, AcceptanceSupport.freePort());
        return node.withSecondListener("SSL://127.0.0.1:" + tlsPorts.get(id))
                .withOverrides("ssl.keystore.type=PEM", "ssl.keystore.location=" + pem)
                .withEnvironment(
                        BrokerProcess.jvmEnvironment("-Dio.netty.leakDetection.level=paranoid"));
    }

    private Map<String, Object> tlsClient() {
        return Map.of(
                "bootstrap.servers",
                "127.0.0.1:" + tlsPorts.get(1),
                "security.protocol",
                "SSL",
                "ssl.truststore.type",
                "PEM",
                "ssl.truststore.location",
                authority.trusted().toString());
    }

    /// Creates the topic and describes it. The share groups read it from the beginning.
    private static TopicDescription prepare(String bootstrap) throws Exception {
        TestClients.of(bootstrap).createTopic(new NewTopic(TOPIC, PARTITIONS, (short) NODES));
        var earliest =
                new AlterConfigOp(
                        new ConfigEntry("share.auto.offset.reset", "earliest"),
                        AlterConfigOp.OpType.SET);
        try (var admin = TestClients.of(bootstrap).admin()) {
            for (var group : List.of(READING_GROUP, ABRUPT_GROUP)) {
                var resource = new ConfigResource(ConfigResource.Type.GROUP, group);
                admin.incrementalAlterConfigs(Map.of(resource, List.of(earliest))).all().get();
            }
            return admin.describeTopics(List.of(TOPIC)).allTopicNames().get().get(TOPIC);
        }
    }

    private void produce(Map<String, Object> client, String compression) throws Exception {
        var settings = new HashMap<>(client);
        settings.put("compression.type", compression);
        var serializer = new ByteArraySerializer();
        try (var producer = new KafkaProducer<>(settings, serializer, serializer)) {
            var results = new ArrayList<Future<?>>();
            for (int i = 0; i < RECORDS; i++) {
                var value = bytes(random.nextBoolean() ? LARGE_BYTES : 100);
                results.add(
                        producer.send(new ProducerRecord<>(TOPIC, i % PARTITIONS, null, value)));
            }
            for (var result : results) {
                result.get();
            }
        }
    }

    private byte[] bytes(int count) {
        var bytes = new byte[count];
        random.nextBytes(bytes);
        return bytes;
    }

    private static void consume(Map<String, Object> client) {
        var settings = new HashMap<>(client);
        var deserializer = new ByteArrayDeserializer();
        try (var consumer = new KafkaConsumer<>(settings, deserializer, deserializer)) {
            consumer.assign(
                    IntStream.range(0, PARTITIONS)
                            .mapToObj(i -> new TopicPartition(TOPIC, i))
                            .toList());
            consumer.seekToBeginning(consumer.assignment());
            awaitRecords(() -> consumer.poll(POLL).count());
        }
        settings.put("group.id", READING_GROUP);
        try (var consumer = new KafkaShareConsumer<>(settings, deserializer, deserializer)) {
            consumer.subscribe(List.of(TOPIC));
            awaitRecords(() -> consumer.poll(POLL).count());
        }
    }

    private static void awaitRecords(IntSupplier poll) {
        var count = new AtomicInteger();
        await().atMost(TIMEOUT)
                .pollInSameThread()
                .until(() -> count.addAndGet(poll.getAsInt()) >= RECORDS);
    }

    private void disconnectAbruptly(ClusterProcess cluster, TopicDescription topic)
            throws Exception {
        for (int id = 1; id <= NODES; id++) {
            for (boolean resets : List.of(false, true)) {
                disconnect(new AbruptClient(cluster.node(id).port(), null, resets), topic, id);
                disconnect(
                        new AbruptClient(tlsPorts.get(id), authority.sslContext(), resets),
                        topic,
                        id);
            }
        }
    }

    private void disconnect(AbruptClient client, TopicDescription topic, int nodeId)
            throws Exception {
        var led =
                topic.partitions().stream()
                        .filter(partition -> partition.leader().id() == nodeId)
                        .map(TopicPartitionInfo::partition)
                        .toList();
        for (var compression : List.of(Compression.NONE, Compression.gzip().build())) {
            var request = produceRequest(compression);
            client.disconnectWithinRequest(request, VERSION);
            client.disconnectBeforeResponse(request, VERSION);
        }
        client.disconnectBeforeResponse(fetchRequest(led), VERSION);
        client.disconnectWithinResponse(fetchRequest(led), VERSION);
        client.disconnectBeforeResponse(fetchRequest(led).setMinBytes(Integer.MAX_VALUE), VERSION);
        client.disconnectBeforeResponse(shareFetchRequest(topic.topicId()), SHARE_VERSION);
        client.disconnectWithinResponse(shareFetchRequest(topic.topicId()), SHARE_VERSION);
    }

    private ProduceRequestData produceRequest(Compression compression) {
        var topic = new TopicProduceData().setName(TOPIC);
        for (int i = 0; i < PARTITIONS; i++) {
            var records =
                    MemoryRecords.withRecords(compression, new SimpleRecord(bytes(LARGE_BYTES)));
            topic.partitionData().add(new PartitionProduceData().setIndex(i).setRecords(records));
        }
        var request = new ProduceRequestData().setAcks((short) -1).setTimeoutMs(30_000);
        request.topicData().add(topic);
        return request;
    }

    /// Asks for the partitions that the node leads, so that a large minimum delays the response.
    private static FetchRequestData fetchRequest(List<Integer> led) {
        var partitions =
                led.stream()
                        .map(i ->
                                new FetchPartition().setPartition(i).setPartitionMaxBytes(16 << 20))
                        .toList();
        return new FetchRequestData()
                .setMaxWaitMs(500)
                .setMinBytes(1)
                .setTopics(List.of(new FetchTopic().setTopic(TOPIC).setPartitions(partitions)));
    }

    private ShareFetchRequestData shareFetchRequest(Uuid topicId) {
        var topic = new ShareFetchRequestData.FetchTopic().setTopicId(topicId);
        for (int i = 0; i < PARTITIONS; i++) {
            topic.partitions().add(new ShareFetchRequestData.FetchPartition().setPartitionIndex(i));
        }
        var request =
                new ShareFetchRequestData()
                        .setGroupId(ABRUPT_GROUP)
                        .setMemberId(new Uuid(1, random.nextLong()).toString())
                        .setMaxWaitMs(500)
                        .setMinBytes(1)
                        .setMaxRecords(RECORDS)
                        .setBatchSize(RECORDS);
        request.topics().add(topic);
        return request;
    }

    /// Netty reports a collected buffer when it allocates the next one, so a request follows each
    /// collection. The second collection finds what the first has only made unreachable.
    private static String logAfterCollection(BrokerProcess node) throws Exception {
        var jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
        for (int i = 0; i < 2; i++) {
            var collection = new ProcessBuilder(jcmd, Long.toString(node.pid()), "GC.run");
            assertThat(collection.redirectOutput(Redirect.DISCARD).start().waitFor()).isZero();
            node.awaitServing();
        }
        return node.logText();
    }
}
