package io.moldau.broker.partition;

import io.moldau.broker.shard.Shard;
import io.moldau.metadata.ClusterImage;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.apache.kafka.common.TopicPartition;

/// Holds fetches that carry a newer leader epoch than this node has applied, until the metadata
/// arrives. The timeout is the same as for `AppendsAwaitingLeadership`.
final class FetchesAwaitingEpoch {
    private final Queue<HeldFetch> waiting = new ConcurrentLinkedQueue<>();

    private record HeldFetch(
            TopicPartition name, int leaderEpoch, CompletableFuture<Boolean> known) {
        boolean isKnownIn(ClusterImage image) {
            var partition = image.partition(name.topic(), name.partition());
            return partition == null || partition.leaderEpoch() >= leaderEpoch;
        }
    }

    /// Returns a future that completes with true once an image passed to [#onImage] has the epoch,
    /// or with false on timeout.
    ///
    /// @param shard the shard that runs the timer
    CompletableFuture<Boolean> await(
            TopicPartition name, int leaderEpoch, long timeoutMs, Shard shard) {
        var fetch = new HeldFetch(name, leaderEpoch, new CompletableFuture<>());
        waiting.add(fetch);
        var timer = shard.schedule(timeoutMs, () -> fetch.known().complete(false));
        return fetch.known()
                .whenComplete((_, _) -> {
                    timer.cancel();
                    waiting.remove(fetch);
                });
    }

    void onImage(ClusterImage image) {
        for (var fetch : waiting) {
            if (fetch.isKnownIn(image)) {
                fetch.known().complete(true);
            }
        }
    }
}
