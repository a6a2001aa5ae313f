package io.moldau.benchmarks.compare;

import java.util.Map;
import org.apache.kafka.common.record.internal.CompressionType;

/// Connects each [Workload] to its implementation.
final class WorkloadDispatcher {
    private WorkloadDispatcher() {}

    /// Runs the workload and returns its metrics. On success, all nodes are running afterwards.
    static Map<String, Double> run(Workload workload, Options options, Cluster cluster)
            throws Exception {
        var metrics =
                new Measurement(
                        cluster,
                        options.reportsJitShare
                                || workload.isAfterStart()
                                || (options.steady && workload.hasSteadyState()));
        try (var clients = new Clients(cluster.bootstrapServers(), options)) {
            var records = new RecordWorkloads(options, clients, metrics);
            var commits = new CommitWorkloads(clients);
            var consumers = new ConsumerLoads(options, clients);
            var share = new ShareWorkloads(options, clients, metrics);
            var availability = new AvailabilityWorkloads(options, cluster, clients, metrics);
            var restart = new RestartWorkloads(options, cluster, clients, metrics);
            var beside = new BesideWorkloads(options, cluster, clients, metrics);
            switch (workload) {
                case PRODUCE -> records.produce(options.records, 1000, Map.of());
                case PRODUCE_LARGE_BATCHES ->
                        records.produce(options.records, 1000, Map.of("batch.size", 170_000));
                case PRODUCE_SMALL -> records.produce(options.records * 4, 100, Map.of());
                case PRODUCE_GZIP -> records.produceCompressed(CompressionType.GZIP);
                case PRODUCE_LZ4 -> records.produceCompressed(CompressionType.LZ4);
                case PRODUCE_ZSTD -> records.produceCompressed(CompressionType.ZSTD);
                case PRODUCE_SNAPPY -> records.produceCompressed(CompressionType.SNAPPY);
                case PRODUCE_MANY -> new ManyProducersWorkload(options, clients, metrics).run();
                case PRODUCE_FLUSHED -> records.produceFlushed();
                case PRODUCE_UNSYNCED -> records.produceUnsynced(cluster.type());
                case CONSUME ->
                        consumers
                                .consume(options.records, /* passes= */ 5, Map.of())
                                .measureOnce(options, metrics);
                case CONSUME_SMALL ->
                        consumers
                                .consume(
                                        Math.ceilDiv(options.records, 4),
                                        /* passes= */ 20,
                                        Map.of("batch.size", 1100))
                                .measureOnce(options, metrics);
                case LATENCY -> consumers.latency(Map.of()).measureOnce(options, metrics);
                case LATENCY_UNBATCHED ->
                        consumers.latency(Map.of("linger.ms", 0)).measureOnce(options, metrics);
                case COLD_READ -> records.coldRead(cluster);
                case COMMITS -> commits.offsets().measureOnce(options, metrics);
                case COMMITS_SYNCED ->
                        commits.syncedOffsets(cluster.type()).measureOnce(options, metrics);
                case COMMITS_SMALL ->
                        commits.offsets(
                                        /* groups= */ 64,
                                        /* partitionCount= */ 1,
                                        /* threads= */ 64)
                                .measureOnce(options, metrics);
                case TRANSACTIONS ->
                        commits.transactions(/* producerCount= */ 1).measureOnce(options, metrics);
                case TRANSACTIONS_MANY ->
                        commits.transactions(/* producerCount= */ 32).measureOnce(options, metrics);
                case COMPACTION -> new CompactionWorkload(options, clients, metrics).run();
                case STREAMS -> new StreamsWorkload(options, cluster, clients, metrics).run();
                case SHARE ->
                        share.consume(
                                options.records * 10,
                                /* recordsPerFetch= */ 500,
                                /* batchBytes= */ 16_384);
                case SHARE_SINGLE ->
                        share.consume(
                                options.records, /* recordsPerFetch= */ 1, /* batchBytes= */ 1_024);
                case PARTITIONS -> availability.partitions();
                case FAILOVER -> availability.failover(/* killController= */ false);
                case FAILOVER_CONTROLLER -> availability.failover(/* killController= */ true);
                case FAILOVER_COMMITS -> availability.failoverUnderCommits();
                case IDLE -> restart.idle();
                case PRODUCE_AFTER_START -> restart.loadAfterStart(ContinuousLoad.Kind.PRODUCE);
                case COMMITS_AFTER_START -> restart.loadAfterStart(ContinuousLoad.Kind.COMMITS);
                case TRANSACTIONS_AFTER_START ->
                        restart.loadAfterStart(ContinuousLoad.Kind.TRANSACTIONS);
                case STARTUP -> availability.startup();
                case SCALE_OUT -> new ScaleOutWorkload(options, cluster, clients, metrics).run();
                case PUBSUB -> new PubSubWorkloads(options, clients, metrics).throughput();
                case PUBSUB_LATENCY -> new PubSubWorkloads(options, clients, metrics).latency();
                case BESIDE_NOTHING -> beside.measure(_ -> {});
                case BESIDE_GZIP ->
                        beside.measure(loads -> loads.largeBatches(CompressionType.GZIP));
                case BESIDE_ZSTD ->
                        beside.measure(loads -> loads.largeBatches(CompressionType.ZSTD));
                case BESIDE_LZ4 -> beside.measure(loads -> loads.largeBatches(CompressionType.LZ4));
                case BESIDE_SNAPPY ->
                        beside.measure(loads -> loads.largeBatches(CompressionType.SNAPPY));
                case BESIDE_ZSTD_SMALL ->
                        beside.measure(loads -> loads.smallBatches(CompressionType.ZSTD));
                case BESIDE_LZ4_SMALL ->
                        beside.measure(loads -> loads.smallBatches(CompressionType.LZ4));
                case BESIDE_PRODUCERS -> beside.measure(HeavyLoads::manyProducers);
                case BESIDE_FAN_OUT -> beside.measure(HeavyLoads::fanOut);
                case BESIDE_HANDSHAKES -> beside.measure(HeavyLoads::handshakes);
                case BESIDE_REPLAY -> beside.measure(HeavyLoads::replay);
                case BESIDE_PAUSED -> beside.measure(HeavyLoads::pausedConsumers);
                case BESIDE_SLOW_UPLOADS -> beside.measure(HeavyLoads::slowUploads);
                case BESIDE_METADATA -> beside.measure(HeavyLoads::metadata);
                case BESIDE_REBALANCES -> beside.measure(HeavyLoads::rebalances);
            }
        }
        metrics.putJitShareSinceStart();
        return metrics.values();
    }
}
