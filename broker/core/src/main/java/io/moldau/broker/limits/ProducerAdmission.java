package io.moldau.broker.limits;

import io.moldau.broker.config.definition.LimitSettings;
import io.moldau.log.producer.ProducerMemory;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.NodeMemory;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/// Rejects a partition's new producer IDs while a live node with one of its replicas has no memory
/// for them. A follower cannot reject records, so its leaders do. State is never evicted before it
/// expires, because a retried batch would then be written twice. Thread-safe.
public final class ProducerAdmission implements ProducerMemory.Admission {
    /// The last eighth of the memory is for partitions with fewer producers, so that a client that
    /// creates producers in a loop does not lock out those of other topics.
    private static final int FEW_PRODUCERS = 1_000;

    private static final int RESERVE_DIVISOR = 8;

    private final ClusterMemory cluster;
    private final Supplier<ClusterImage> image;

    public ProducerAdmission(ClusterMemory cluster, Supplier<ClusterImage> image) {
        this.cluster = cluster;
        this.image = image;
    }

    @Override
    public @Nullable String rejectNewProducer(TopicPartition partition, int knownProducers) {
        var current = image.get();
        var hosted = current.partition(partition.topic(), partition.partition());
        if (hosted == null) {
            return null;
        }
        for (int replica : hosted.replicas()) {
            var memory = cluster.of(replica);
            var node = current.node(replica);
            if (memory != null
                    && node != null
                    && !node.fenced()
                    && isFull(memory, knownProducers)) {
                return reject(memory, partition, knownProducers);
            }
        }
        return null;
    }

    private static boolean isFull(NodeMemory memory, int knownProducers) {
        long limit = memory.producerLimitBytes();
        long reserve = knownProducers < FEW_PRODUCERS ? 0 : limit / RESERVE_DIVISOR;
        return memory.producerBytes() >= limit - reserve;
    }

    private static String reject(NodeMemory memory, TopicPartition partition, int knownProducers) {
        var setting = LimitSettings.MAX_PRODUCER_STATE_BYTES_PER_NODE.name();
        ResourceLimit.logRejection(
                        "rejected a new producer id: the memory for producer state is full",
                        setting,
                        memory.producerLimitBytes())
                .addKeyValue("nodeId", memory.nodeId())
                .addKeyValue("partition", partition)
                .log();
        return ("node %s has no memory for a new producer id: producer state uses %s of %s bytes (%s),"
                        + " and %s has %s producer ids. Reuse producers, lower producer.id.expiration.ms,"
                        + " or give the node a larger heap")
                .formatted(
                        memory.nodeId(),
                        memory.producerBytes(),
                        memory.producerLimitBytes(),
                        setting,
                        partition,
                        knownProducers);
    }
}
