package io.moldau.benchmarks.compare;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.CloseOptions;

/// The workloads that read remote records and replace a node.
record TieredWorkloads(
        TieredOptions options, Cluster cluster, Clients clients, Measurement metrics) {
    private static final int LOCAL_FRACTION = 25;
    private static final int REPLACED_NODE = 3;

    /// One consumer reads a topic of which only the active segments are local.
    void read() throws Exception {
        var topic = TieredTopic.fill(clients, 1, options.readMegabytes);
        topic.tier(1);
        metrics.put("remote_percent", 100 - 100 * topic.localMegabytes() / options.readMegabytes);
        cluster.syncFiles();
        read(topic, "first_pass_", 1);
        read(topic, "", options.passes);
    }

    private void read(TieredTopic topic, String prefix, int passes) throws Exception {
        metrics.begin();
        for (int pass = 0; pass < passes; pass++) {
            var consumer = clients.consumer(topic.partitions(), Map.of());
            Measurement.expect(
                    "records read", topic.records(), Clients.readToEnd(consumer, _ -> {}));
            consumer.close(CloseOptions.timeout(Duration.ZERO));
        }
        double megabytes = (double) passes * options.readMegabytes;
        metrics.put(prefix + "mb_per_s", megabytes / metrics.elapsedSeconds());
        metrics.putCpuPer(prefix + "gb", megabytes / 1e3);
    }

    /// Fills a topic on three nodes and tiers it.
    ///
    /// @param replacesNode whether a node is replaced before and after the topic is tiered
    TieredTopic fillAndTier(boolean replacesNode) throws Exception {
        var topic = TieredTopic.fill(clients, 3, options.replaceMegabytes);
        if (replacesNode) {
            replace(topic, "untiered");
        }
        metrics.begin();
        topic.tier(
                options.replaceMegabytes
                        * 1_000_000L
                        / LOCAL_FRACTION
                        / RecordWorkloads.PARTITIONS);
        metrics.putElapsed("upload");
        if (replacesNode) {
            replace(topic, "tiered");
        }
        cluster.syncFiles();
        return topic;
    }

    /// Measures the time from the start of a process with an empty disk until it is in every ISR.
    private void replace(TieredTopic topic, String prefix) throws Exception {
        metrics.put(prefix + "_local_mb", topic.localMegabytes());
        cluster.kill(REPLACED_NODE);
        cluster.deleteData(REPLACED_NODE);
        clients.awaitPartitions(List.of(topic.name()), partition -> partition.isr().size() == 2);
        cluster.syncFiles();
        metrics.begin();
        cluster.start();
        clients.awaitInSync(topic.name());
        metrics.putElapsed(prefix + "_in_sync");
    }
}
