package io.moldau.chaos.harness;

import io.moldau.chaos.report.TieredTotals;
import io.moldau.chaos.run.ClusterMonitor;
import io.moldau.chaos.store.S3Program;
import io.moldau.chaos.store.S3Server;
import io.moldau.chaos.store.StoredSegments;
import io.moldau.chaos.workload.LoadTopic;
import io.moldau.chaos.workload.Threads;
import io.moldau.env.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;

/// The S3 server of a run, and the settings that move tiered records to it within seconds.
final class RunStore implements AutoCloseable {
    static final Map<String, String> TOPIC_SETTINGS =
            Map.of(
                    "remote.storage.enable", "true",
                    "segment.bytes", "1048576",
                    "segment.ms", "4000",
                    "local.retention.ms", "6000",
                    "file.delete.delay.ms", "1000");

    /// A pause of the server can outlast a request, which then takes effect after its timeout.
    private static final List<String> NODE_SETTINGS =
            List.of(
                    "log.retention.check.interval.ms=1000",
                    "remote.storage.s3.request.timeout.ms=5000",
                    "remote.storage.s3.retries=1",
                    "remote.storage.cache.bytes=8388608",
                    "remote.storage.sweep.interval.ms=20000",
                    "remote.storage.deletion.recheck.ms=30000");

    private static final String PREFIX = "chaos";
    private static final Duration TIERING_TIMEOUT = Duration.ofSeconds(90);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

    private final String name;
    private final S3Server server;
    private Optional<TieredTotals> totals = Optional.empty();

    RunStore(S3Program program, Path directory) {
        name = program.name();
        server = program.server(directory, FreePorts.next());
    }

    S3Server server() {
        return server;
    }

    String name() {
        return name;
    }

    Map<String, String> storeSettings() {
        return server.settings(PREFIX);
    }

    /// Returns the settings of every node, as `key=value`.
    List<String> nodeSettings() {
        var settings = new ArrayList<>(NODE_SETTINGS);
        storeSettings().forEach((key, value) -> settings.add(key + "=" + value));
        return settings;
    }

    /// Waits until the leaders have deleted every record locally, so that a consumer can receive it
    /// only from the store. The producers must have stopped.
    void awaitOnlyRemote(
            ClusterMonitor monitor, List<LoadTopic> topics, Consumer<String> problems) {
        long deadlineNanos = System.nanoTime() + TIERING_TIMEOUT.toNanos();
        Map<TopicPartition, Long> ends = Map.of();
        Map<TopicPartition, Long> localStarts = Map.of();
        try {
            server.start(); // Ctrl-C also ends the server.
            do {
                Threads.pause(POLL_INTERVAL);
                ends = offsets(monitor, topics, OffsetSpec.latest()).orElse(ends);
                localStarts =
                        offsets(monitor, topics, OffsetSpec.earliestLocal()).orElse(localStarts);
            } while ((ends.isEmpty() || !stillLocal(localStarts, ends).isEmpty())
                    && System.nanoTime() - deadlineNanos < 0);
            var stored = StoredSegments.in(server, PREFIX);
            totals =
                    Optional.of(
                            new TieredTotals(
                                    name,
                                    stored.objects(),
                                    stored.bytes(),
                                    sum(localStarts),
                                    sum(ends)));
        } catch (IOException | UncheckedIOException e) {
            problems.accept("cannot list the objects in %s: %s".formatted(name, e.getMessage()));
            return;
        }
        var local = stillLocal(localStarts, ends);
        if (totals.get().objects() == 0 || totals.get().remoteOffsets() == 0) {
            problems.accept("no record was tiered, so the final read did not use the store");
        } else if (!local.isEmpty()) {
            problems.accept(
                    "records were still local %s s after the producers had stopped: %s"
                            .formatted(TIERING_TIMEOUT.toSeconds(), String.join(", ", local)));
        }
    }

    private static Optional<Map<TopicPartition, Long>> offsets(
            ClusterMonitor monitor, List<LoadTopic> topics, OffsetSpec spec) {
        var request = new HashMap<TopicPartition, OffsetSpec>();
        for (var topic : topics) {
            for (int partition = 0; partition < topic.partitions(); partition++) {
                request.put(new TopicPartition(topic.name(), partition), spec);
            }
        }
        return ClusterMonitor.awaitResult(monitor.admin().listOffsets(request).all())
                .map(results -> {
                    var offsets = new HashMap<TopicPartition, Long>();
                    results.forEach((partition, result) -> offsets.put(partition, result.offset()));
                    return offsets;
                });
    }

    private static Set<String> stillLocal(
            Map<TopicPartition, Long> localStarts, Map<TopicPartition, Long> ends) {
        var ranges = new TreeSet<String>();
        ends.forEach((partition, end) -> {
            long start = localStarts.getOrDefault(partition, 0L);
            if (start < end) {
                ranges.add("%s (offsets %s to %s)".formatted(partition, start, end - 1));
            }
        });
        return ranges;
    }

    private static long sum(Map<TopicPartition, Long> offsets) {
        return offsets.values().stream().mapToLong(Long::longValue).sum();
    }

    /// Returns what [#awaitOnlyRemote] has found.
    Optional<TieredTotals> totals() {
        return totals;
    }

    @Override
    public void close() {
        server.close();
    }
}
