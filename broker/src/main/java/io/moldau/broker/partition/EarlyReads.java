package io.moldau.broker.partition;

import io.moldau.broker.shard.Shard;
import io.moldau.metadata.ClusterImage;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.apache.kafka.common.TopicPartition;

/// Holds fetches that carry a newer leader epoch than this node has applied, until the metadata
/// arrives. The timeout is the same as for [EarlyAppends].
final class EarlyReads {
    private final Queue<Waiting> waiting = new ConcurrentLinkedQueue<>();

    private record Waiting(TopicPartition name, int leaderEpoch, CompletableFuture<Boolean> known) {
        boolean isKnownIn(ClusterImage image) {
            var partition = image.partition(name.topic(), name.partition());
            return partition == null || partition.leaderEpoch() >= leaderEpoch;
        }
    }

    /// Returns a future that completes with true once an image passed to [#look] has the epoch, or
    /// with false on timeout.
    ///
    /// @param shard the shard that runs the timer
    CompletableFuture<Boolean> await(
            TopicPartition name, int leaderEpoch, long patienceMs, Shard shard) {
        var reader = new Waiting(name, leaderEpoch, new CompletableFuture<>());
        waiting.add(reader);
        var alarm = shard.schedule(patienceMs, () -> reader.known().complete(false));
        return reader.known()
                .whenComplete((_, _) -> {
                    alarm.cancel();
                    waiting.remove(reader);
                });
    }

    void look(ClusterImage image) {
        for (var reader : waiting) {
            if (reader.isKnownIn(image)) {
                reader.known().complete(true);
            }
        }
    }
}
