package io.moldau.benchmarks.compare;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InvalidReplicationFactorException;
import org.apache.kafka.common.errors.TopicExistsException;

/// The workloads that measure how soon partitions accept records after their creation, a failure or
/// a start.
record AvailabilityWorkloads(
        Options options, Cluster cluster, Clients clients, Measurement metrics) {
    private static final int FAILOVER_RATE = 500;
    private static final int STARTUP_PARTITIONS = 50;

    void partitions() throws Exception {
        int perTopic = options.partitions / Options.TOPICS;
        var topics = Stream.generate(Clients::newTopicName).limit(Options.TOPICS).toList();
        var partitions =
                topics.stream()
                        .flatMap(topic -> Clients.partitions(topic, perTopic).stream())
                        .toList();
        var sender = new RecordSender(clients, 100);

        metrics.begin();
        clients.admin()
                .createTopics(
                        topics.stream().map(topic -> clients.newTopic(topic, perTopic)).toList())
                .all()
                .get();
        metrics.putElapsed("created");
        clients.awaitPartitions(
                topics, partition -> partition.leader() != null && !partition.leader().isEmpty());
        metrics.putElapsed("leaders_elected");
        sender.sendToEach(partitions);
        metrics.putElapsed("all_written");

        Measurement.expect(
                "records in the topics", partitions.size(), clients.recordCount(partitions));
        clients.deleteTopics(topics);
    }

    /// Kills the leader of a single partition under load, and restarts it afterwards.
    void failover(boolean killController) throws Exception {
        int controller = controller();
        int leader = killController ? controller : controller % options.nodes + 1;
        var replicas =
                IntStream.range(0, options.nodes)
                        .mapToObj(i -> (leader - 1 + i) % options.nodes + 1)
                        .toList();
        var topic = Clients.newTopicName();
        clients.admin().createTopics(List.of(new NewTopic(topic, Map.of(0, replicas)))).all().get();
        clients.awaitInSync(topic);
        var partitions = Clients.partitions(topic, 1);

        int sent;
        int maxSeconds = options.warmupSeconds + options.durationSeconds + Clients.TIMEOUT_S;
        try (var load =
                new FixedRateLoad(clients, partitions, FAILOVER_RATE, maxSeconds, 200, Map.of())) {
            long startNs = System.nanoTime();
            TimeUnit.SECONDS.sleep(options.warmupSeconds);
            Clients.await("the first acknowledgement", () -> load.acknowledgedAfter(startNs));
            Measurement.expect("active controller before the kill", controller, controller());
            long killedNs = System.nanoTime();
            cluster.kill(leader);
            TimeUnit.SECONDS.sleep(options.durationSeconds);
            // Keep sending until the partition is available again.
            long endNs = System.nanoTime();
            Clients.await("an acknowledgement after the kill", () -> load.acknowledgedAfter(endNs));
            sent = load.finish();
            metrics.put("ack_gap_ms", load.acknowledgementGapMs(killedNs));
            metrics.put("delivery_gap_ms", load.deliveryGapMs(killedNs));
        }
        verifySequence(partitions, sent);

        metrics.begin();
        cluster.start();
        clients.awaitInSync(topic);
        metrics.putElapsed("back_in_isr");
        verifySequence(partitions, sent);
        clients.deleteTopics(List.of(topic));
    }

    /// Kills a partition leader while offset commits saturate the cluster.
    void failoverUnderCommits() throws Exception {
        try (var commits = ContinuousLoad.start(ContinuousLoad.Kind.COMMITS, clients)) {
            failover(/* killController= */ false);
            commits.finish();
            clients.deleteTopics(List.of(commits.topic()));
        }
    }

    private int controller() throws ExecutionException, InterruptedException {
        return clients.admin().describeMetadataQuorum().quorumInfo().get().leaderId();
    }

    /// Checks that the partition contains each record exactly once and in order.
    private void verifySequence(List<TopicPartition> partitions, int count)
            throws TimeoutException {
        var next = new AtomicInteger();
        long read =
                Clients.readToEnd(
                        clients.consumer(partitions, Map.of()),
                        record ->
                                Measurement.expect(
                                        "sequence number",
                                        next.getAndIncrement(),
                                        FixedRateLoad.sequence(record)));
        Measurement.expect("records after the failover", count, read);
    }

    /// Replaces the cluster's data and times three starts.
    void startup() throws Exception {
        var topic = Clients.newTopicName();
        int fill = options.records / 2;
        cluster.killAll();
        cluster.format();
        timeStart("empty", topic);
        metrics.put("empty_rss_mib", cluster.rssMib());
        try (var filler = new Clients(cluster.bootstrapServers(), options)) {
            new RecordSender(filler, 1000).send(topic, fill);
        }
        cluster.stop();
        timeStart("after_stop", topic);
        cluster.killAll();
        timeStart("after_kill", topic);

        clients.awaitInSync(topic);
        clients.expectRecords(topic, STARTUP_PARTITIONS, fill + 3L * STARTUP_PARTITIONS);
        clients.deleteTopics(List.of(topic));
    }

    private void timeStart(String name, String topic) throws Exception {
        var partitions = Clients.partitions(topic, STARTUP_PARTITIONS);
        try (var fresh = new Clients(cluster.bootstrapServers(), options)) {
            metrics.begin();
            cluster.start();
            Clients.await("the creation of " + topic, () -> ensureTopic(fresh, topic));
            var sender = new RecordSender(fresh, 1000);
            sender.sendToEach(partitions.subList(0, 1));
            metrics.putElapsed(name + "_first_ack");
            sender.sendToEach(partitions.subList(1, partitions.size()));
            metrics.putElapsed(name + "_all_written");
        }
    }

    /// Returns false while too few brokers have registered.
    private static boolean ensureTopic(Clients clients, String topic)
            throws ExecutionException, InterruptedException {
        try {
            clients.admin()
                    .createTopics(List.of(clients.newTopic(topic, STARTUP_PARTITIONS)))
                    .all()
                    .get();
            return true;
        } catch (ExecutionException e) {
            return switch (e.getCause()) {
                case TopicExistsException _ -> true;
                case InvalidReplicationFactorException _ -> false;
                case null, default -> throw e;
            };
        }
    }
}
