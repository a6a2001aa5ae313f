package io.moldau.chaos.workload;

import java.time.Duration;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.errors.InterruptException;
import org.jspecify.annotations.NullMarked;

/// Finds out which group protocols a cluster supports. An external cluster may have only the
/// classic one.
@NullMarked
final class GroupProtocols {
    /// A new cluster enables its features shortly after its start.
    private static final int ATTEMPTS = 10;

    private static final Duration BACKOFF = Duration.ofMillis(300);

    private GroupProtocols() {}

    /// @throws IllegalStateException if the cluster does not respond
    static boolean hasConsumerProtocol(WorkloadConfig config) {
        try (var admin =
                Admin.create(ClientSettings.admin(config, "features", Integer.MAX_VALUE))) {
            for (int i = 0; i < ATTEMPTS; i++) {
                var features = admin.describeFeatures().featureMetadata().get().finalizedFeatures();
                var level = features.get("group.version");
                if (level != null && level.maxVersionLevel() >= 1) {
                    return true;
                }
                Threads.pause(BACKOFF);
            }
            return false;
        } catch (ExecutionException e) {
            throw new IllegalStateException("cannot describe the features: " + e.getCause(), e);
        } catch (InterruptedException e) {
            throw new InterruptException(e);
        }
    }
}
