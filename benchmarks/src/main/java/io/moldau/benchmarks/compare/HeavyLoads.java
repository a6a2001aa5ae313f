package io.moldau.benchmarks.compare;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData.TopicPartitions;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.requests.ConsumerGroupHeartbeatResponse;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.FindCoordinatorResponse;

/// Starts the ordinary but heavy loads of the [BesideWorkloads]. All use the first node, which
/// leads their partitions. docs/internals/benchmark-methods.md describes each load and its
/// operation.
final class HeavyLoads {
    private static final int NODE = 1;
    private static final int BULK_PARTITIONS = 4;
    private static final int BACKLOG_PARTITIONS = 20;
    private static final int REQUESTS_IN_FLIGHT = 5;
    private static final int HEARTBEATS_PER_MEMBERSHIP = 10;

    private static final int MB = 1_000_000;

    /// A smaller response lacks topics.
    private static final int METADATA_BYTES_MIN = 100_000;

    /// Bounds the disk space of the loads that write as fast as they can.
    private static final Map<String, String> RETENTION =
            Map.of(
                    "retention.bytes",
                    Integer.toString(256 << 20),
                    "segment.bytes",
                    Integer.toString(128 << 20));

    private final Options options;
    private final Cluster cluster;
    private final Clients clients;
    private final Crowd crowd;
    private final List<String> topics = new ArrayList<>();
    private boolean hasOperations;

    HeavyLoads(Options options, Cluster cluster, Clients clients, Crowd crowd) {
        this.options = options;
        this.cluster = cluster;
        this.clients = clients;
        this.crowd = crowd;
    }

    /// Returns the topics that have been created.
    List<String> topics() {
        return topics;
    }

    /// Returns false if no load was started whose clients read their responses.
    boolean hasOperations() {
        return hasOperations;
    }

    /// Creates a topic with a replica on each node, all of whose partitions the first node leads.
    String createTopic(int partitions) throws Exception {
        var replicas = IntStream.rangeClosed(NODE, options.nodes).boxed().toList();
        var assignment = new HashMap<Integer, List<Integer>>();
        IntStream.range(0, partitions).forEach(partition -> assignment.put(partition, replicas));
        var topic = Clients.newTopicName();
        clients.admin()
                .createTopics(List.of(new NewTopic(topic, assignment).configs(RETENTION)))
                .all()
                .get();
        topics.add(topic);
        clients.awaitInSync(topic);
        clients.awaitLogs(Clients.partitions(topic, partitions));
        return topic;
    }

    void largeBatches(CompressionType codec) throws Exception {
        flood(codec, /* recordsPerBatch= */ 5_000);
    }

    void smallBatches(CompressionType codec) throws Exception {
        flood(codec, /* recordsPerBatch= */ 80);
    }

    private void flood(CompressionType codec, int recordsPerBatch) throws Exception {
        var topic = createTopic(BULK_PARTITIONS);
        start(
                BULK_PARTITIONS,
                /* spacingMs= */ 0,
                partition -> {
                    var request = EncodedRequest.produce(topic, partition, recordsPerBatch, codec);
                    var connection = connect();
                    for (int i = 1; i < REQUESTS_IN_FLIGHT; i++) {
                        connection.send(request);
                    }
                    repeat(() -> connection.call(request));
                });
    }

    void manyProducers() throws Exception {
        int partitions = 50;
        var topic = createTopic(partitions);
        var requests =
                IntStream.range(0, partitions)
                        .mapToObj(partition ->
                                EncodedRequest.produce(topic, partition, 1, CompressionType.NONE))
                        .toList();
        start(
                2_000,
                /* spacingMs= */ 1,
                index -> {
                    var connection = connect();
                    repeat(() -> {
                        connection.call(requests.get(index % partitions));
                        Thread.sleep(1_000);
                    });
                });
    }

    void fanOut() throws Exception {
        var topic = createTopic(1);
        var produce = EncodedRequest.produce(topic, 0, 1, CompressionType.NONE);
        crowd.startOne(
                0,
                _ -> {
                    var connection = connect();
                    while (crowd.isRunning()) {
                        connection.call(produce);
                        Thread.sleep(200);
                    }
                });
        start(
                1_000,
                /* spacingMs= */ 2,
                _ -> {
                    var connection = connect();
                    long offset = 0;
                    while (crowd.isRunning()) {
                        var response =
                                (FetchResponse)
                                        connection.call(EncodedRequest.fetch(topic, 1, offset));
                        offset =
                                response.data()
                                        .responses()
                                        .getFirst()
                                        .partitions()
                                        .getFirst()
                                        .highWatermark();
                        crowd.countOperation();
                    }
                });
    }

    void handshakes() throws InterruptedException {
        var request = new EncodedRequest(new ApiVersionsRequestData(), 2);
        start(
                100,
                /* spacingMs= */ 0,
                _ ->
                        repeat(() -> {
                            try (var connection = connectWithTls()) {
                                connection.call(request);
                            }
                        }));
    }

    /// Counts bytes instead of responses, because a broker may shorten a fetch.
    void replay() throws Exception {
        var fetch = fetchOfNewBacklog();
        start(
                4,
                /* spacingMs= */ 0,
                _ -> {
                    var connection = connectWithTls();
                    connection.call(fetch);
                    for (long bytes = 0; crowd.isRunning(); ) {
                        connection.send(fetch);
                        for (bytes += connection.discardResponse(); bytes >= MB; bytes -= MB) {
                            crowd.countOperation();
                        }
                    }
                });
    }

    void pausedConsumers() throws Exception {
        var fetch = fetchOfNewBacklog();
        crowd.start(300, /* spacingMs= */ 8, _ -> connectWithTls().send(fetch));
    }

    /// Writes 1.2 MB to each partition, which is more than a fetch reads from it.
    private EncodedRequest fetchOfNewBacklog() throws Exception {
        var topic = createTopic(BACKLOG_PARTITIONS);
        try (var connection = connect()) {
            for (int partition = 0; partition < BACKLOG_PARTITIONS; partition++) {
                var request = EncodedRequest.produce(topic, partition, 500, CompressionType.NONE);
                for (int batch = 0; batch < 12; batch++) {
                    connection.call(request);
                }
            }
        }
        return EncodedRequest.fetch(topic, BACKLOG_PARTITIONS, 0);
    }

    void slowUploads() throws Exception {
        var request = EncodedRequest.produce(createTopic(1), 0, 4_500, CompressionType.NONE);
        // The starts are spread over the time of an upload, so that uploads end at a steady rate.
        start(
                400,
                /* spacingMs= */ 25,
                _ -> {
                    var connection = connect();
                    repeat(() -> {
                        connection.sendSlowly(
                                request, /* chunkBytes= */ 20_000, /* pauseMs= */ 200);
                        connection.receive(request);
                    });
                });
    }

    void metadata() throws Exception {
        int partitions = 5;
        var names = Stream.generate(Clients::newTopicName).limit(1_000).toList();
        clients.admin()
                .createTopics(
                        names.stream()
                                .map(name -> new NewTopic(name, partitions, (short) 1))
                                .toList())
                .all()
                .get();
        topics.addAll(names);
        clients.awaitLogs(
                names.stream()
                        .flatMap(name -> Clients.partitions(name, partitions).stream())
                        .toList());
        var request = new EncodedRequest(new MetadataRequestData().setTopics(null), 12);
        start(
                20,
                /* spacingMs= */ 0,
                _ -> {
                    var connection = connect();
                    connection.call(request);
                    repeat(() -> {
                        connection.send(request);
                        if (connection.discardResponse() < METADATA_BYTES_MIN) {
                            throw new IOException("a Metadata response lacks topics");
                        }
                    });
                });
    }

    void rebalances() throws Exception {
        var topic = createTopic(1_000);
        var coordinator = findCoordinator(topic);
        start(
                500,
                /* spacingMs= */ 20,
                _ -> {
                    var connection = crowd.connect(coordinator);
                    while (crowd.isRunning()) {
                        joinAndLeave(connection, topic);
                    }
                });
    }

    /// Waits until the coordinator has loaded its groups.
    private String findCoordinator(String group) throws Exception {
        Clients.await(
                "the coordinator of " + group,
                () -> clients.admin().listConsumerGroupOffsets(group).all().get() != null);
        try (var connection = connect()) {
            var request = new EncodedRequest(new FindCoordinatorRequestData().setKey(group), 3);
            return cluster.address(
                    ((FindCoordinatorResponse) connection.call(request)).node().id());
        }
    }

    /// The group has the name of its topic.
    private void joinAndLeave(LoadConnection connection, String topic)
            throws IOException, InterruptedException {
        var heartbeat =
                new ConsumerGroupHeartbeatRequestData()
                        .setGroupId(topic)
                        .setMemberId(Uuid.randomUuid().toString())
                        .setRebalanceTimeoutMs(60_000)
                        .setSubscribedTopicNames(List.of(topic))
                        .setTopicPartitions(List.of());
        for (int i = 0; i < HEARTBEATS_PER_MEMBERSHIP; i++) {
            var response =
                    ((ConsumerGroupHeartbeatResponse)
                                    connection.call(new EncodedRequest(heartbeat, 1)))
                            .data();
            heartbeat.setMemberEpoch(response.memberEpoch());
            if (response.assignment() != null) {
                heartbeat.setTopicPartitions(
                        response.assignment().topicPartitions().stream()
                                .map(assigned ->
                                        new TopicPartitions()
                                                .setTopicId(assigned.topicId())
                                                .setPartitions(assigned.partitions()))
                                .toList());
            }
            crowd.countOperation();
            Thread.sleep(1_000);
        }
        connection.call(new EncodedRequest(heartbeat.setMemberEpoch(-1), 1));
    }

    private interface Operation {
        void run() throws Exception;
    }

    private void repeat(Operation operation) throws Exception {
        while (crowd.isRunning()) {
            operation.run();
            crowd.countOperation();
        }
    }

    private void start(int count, int spacingMs, Crowd.Client client) throws InterruptedException {
        hasOperations = true;
        crowd.start(count, spacingMs, client);
    }

    private LoadConnection connect() throws IOException, GeneralSecurityException {
        return crowd.connect(cluster.address(NODE));
    }

    private LoadConnection connectWithTls() throws IOException, GeneralSecurityException {
        return crowd.connectWithTls(cluster.tlsAddress(NODE));
    }
}
