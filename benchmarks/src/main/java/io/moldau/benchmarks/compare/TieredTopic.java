package io.moldau.benchmarks.compare;

import static io.moldau.benchmarks.compare.RecordWorkloads.PARTITIONS;
import static io.moldau.benchmarks.compare.RecordWorkloads.RECORD_BYTES;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;

/// A topic that is filled first and tiered afterwards. A segment has a 150th of its records.
record TieredTopic(Clients clients, int nodes, String name, int records, long segmentBytes) {
    private static final int SEGMENTS = 150;

    static TieredTopic fill(Clients clients, int nodes, int megabytes) throws Exception {
        long bytes = megabytes * 1_000_000L;
        long segmentBytes = Math.clamp(bytes / SEGMENTS, 1 << 20, 1 << 30);
        var name =
                clients.createTopic(
                        PARTITIONS,
                        Map.of(
                                "segment.bytes",
                                Long.toString(segmentBytes),
                                "file.delete.delay.ms",
                                "0"));
        int records = (int) (bytes / RECORD_BYTES);
        new RecordSender(clients, RECORD_BYTES, Map.of("batch.size", 170_000)).send(name, records);
        clients.expectRecords(name, PARTITIONS, records);
        return new TieredTopic(clients, nodes, name, records, segmentBytes);
    }

    List<TopicPartition> partitions() {
        return Clients.partitions(name, PARTITIONS);
    }

    /// Enables tiering, and waits until no replica has more than its retention and one segment.
    void tier(long localBytesPerPartition) throws Exception {
        var changes =
                List.of(
                        set("remote.storage.enable", "true"),
                        set("local.retention.bytes", Long.toString(localBytesPerPartition)));
        clients.admin()
                .incrementalAlterConfigs(
                        Map.of(new ConfigResource(ConfigResource.Type.TOPIC, name), changes))
                .all()
                .get();
        Clients.await(
                "the upload of " + name,
                () -> {
                    Thread.sleep(200);
                    return localBytes().values().stream()
                            .allMatch(bytes -> bytes <= localBytesPerPartition + segmentBytes);
                });
    }

    private static AlterConfigOp set(String name, String value) {
        return new AlterConfigOp(new ConfigEntry(name, value), AlterConfigOp.OpType.SET);
    }

    /// Returns the size of each partition's largest replica.
    Map<TopicPartition, Long> localBytes() throws Exception {
        var sizes = new HashMap<TopicPartition, Long>();
        var ids = IntStream.rangeClosed(1, nodes).boxed().toList();
        for (var node : clients.admin().describeLogDirs(ids).allDescriptions().get().values()) {
            for (var directory : node.values()) {
                directory
                        .replicaInfos()
                        .forEach((partition, replica) -> {
                            if (partition.topic().equals(name)) {
                                sizes.merge(partition, replica.size(), Math::max);
                            }
                        });
            }
        }
        return sizes;
    }

    double localMegabytes() throws Exception {
        return localBytes().values().stream().mapToLong(Long::longValue).sum() / 1e6;
    }
}
