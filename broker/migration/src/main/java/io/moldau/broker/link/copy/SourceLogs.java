package io.moldau.broker.link.copy;

import io.moldau.broker.client.ClusterClient;
import io.moldau.broker.link.client.SourceConfig;
import io.moldau.broker.link.copy.SourcePartition.Located;
import io.moldau.env.HostPort;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/// The bounds of some logs of the source, from their leaders.
///
/// @param failures the reason for each partition that has no bounds
public record SourceLogs(Map<TopicPartition, Bounds> bounds, Map<TopicPartition, String> failures) {
    /// @param end the log end offset, which includes records that were written with `acks=1` and
    ///   are not replicated yet
    public record Bounds(long start, long stable, long highWatermark, long end) {
        /// Returns true if all records are committed, and none is in an open transaction.
        public boolean isSettled() {
            return stable == end;
        }
    }

    /// Runs before the logs of a leader are read.
    public interface LeaderCheck {
        void run(HostPort leader) throws IOException;
    }

    public static SourceLogs read(SourceConfig source, Collection<TopicPartition> partitions) {
        return read(source, partitions, _ -> {});
    }

    public static SourceLogs read(
            SourceConfig source, Collection<TopicPartition> partitions, LeaderCheck check) {
        var logs = new SourceLogs(new HashMap<>(), new HashMap<>());
        try (var client = source.newClient()) {
            var metadata =
                    client.metadata(
                            partitions.stream().map(TopicPartition::topic).distinct().toList());
            var byBroker = new HashMap<HostPort, List<Located>>();
            for (var partition : partitions) {
                try {
                    var leader = metadata.leaderOf(partition);
                    byBroker.computeIfAbsent(leader.address(), _ -> new ArrayList<>())
                            .add(new Located(partition, leader));
                } catch (IOException e) {
                    logs.failures.put(partition, e.getMessage());
                }
            }
            byBroker.forEach((broker, led) -> {
                try {
                    check.run(broker);
                    logs.readFrom(client, broker, led);
                } catch (IOException e) {
                    led.forEach(each -> logs.failures.put(each.name(), source.describe(e)));
                }
            });
        } catch (IOException e) {
            partitions.forEach(each -> logs.failures.put(each, source.describe(e)));
        }
        return logs;
    }

    private void readFrom(ClusterClient client, HostPort broker, List<Located> led)
            throws IOException {
        var lookup = new SourceOffsets<>(client, broker, led);
        var starts = lookup.logStarts();
        var stable = lookup.stableEnds();
        var committed = lookup.highWatermarks();
        var ends = lookup.logEnds();
        for (var each : led) {
            var error =
                    Stream.of(starts, stable, committed, ends)
                            .map(offsets -> offsets.of(each))
                            .filter(SourceOffsets.Result::isError)
                            .findFirst();
            if (error.isPresent()) {
                failures.put(
                        each.name(),
                        "the leader responded with "
                                + ClusterClient.describe(error.get().errorCode()));
            } else {
                bounds.put(
                        each.name(),
                        new Bounds(
                                starts.of(each).offset(),
                                stable.of(each).offset(),
                                committed.of(each).offset(),
                                ends.of(each).offset()));
            }
        }
    }
}
