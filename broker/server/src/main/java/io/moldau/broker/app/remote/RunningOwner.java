package io.moldau.broker.app.remote;

import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.config.definition.TieringSettings;
import io.moldau.broker.objectstore.ObjectStore;
import io.moldau.broker.objectstore.ObjectStores;
import io.moldau.broker.objectstore.StoreStats;
import io.moldau.broker.tiering.owner.Inquiry;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.NullMarked;

/// Asks for a stopped node whether a cluster with its ID runs and uses its object store.
@NullMarked
public final class RunningOwner {
    private RunningOwner() {}

    /// Returns the URL of the store in which such a cluster has answered. Blocks.
    ///
    /// @param onWaiting receives the longest time that the wait for an answer can take, in ms
    public static Optional<String> find(
            BrokerConfig config, String clusterId, LongConsumer onWaiting)
            throws IOException, InterruptedException {
        var stores =
                Stream.concat(
                        ObjectStoreSetup.nextStoreConfig(config).stream(),
                        ObjectStoreSetup.storeConfig(config).stream());
        long intervalMs = config.getLong(TieringSettings.TASK_INTERVAL_MS);
        for (var each : stores.toList()) {
            try (var store = ObjectStores.open(each, new StoreStats())) {
                if (Inquiry.isClaimed(store, clusterId)) {
                    onWaiting.accept(Inquiry.timeoutMs(intervalMs));
                    if (isAnswered(store, clusterId, intervalMs)) {
                        return Optional.of(each.toString());
                    }
                }
            }
        }
        return Optional.empty();
    }

    private static boolean isAnswered(ObjectStore store, String clusterId, long intervalMs)
            throws IOException, InterruptedException {
        var inquiry = Inquiry.write(store, clusterId, Uuid.randomUuid(), 0);
        long deadlineNanos =
                System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(Inquiry.timeoutMs(intervalMs));
        do {
            Thread.sleep(intervalMs);
            if (inquiry.isAnswered()) {
                return true;
            }
        } while (System.nanoTime() - deadlineNanos < 0);
        inquiry.delete();
        return false;
    }
}
