package io.moldau.broker.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.backup.format.KeyRing;
import io.moldau.broker.backup.work.BackupContext;
import io.moldau.broker.backup.work.BackupOptions;
import io.moldau.broker.group.InMemoryMetadataStore;
import io.moldau.broker.partition.ReplicaManager;
import io.moldau.broker.shard.Shards;
import io.moldau.broker.storage.AssignedReplicas;
import io.moldau.broker.storage.LogManager;
import io.moldau.env.ManualClock;
import io.moldau.log.LogConfig;
import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.MetadataCommand;
import io.moldau.proto.backup.BackupChange;
import io.moldau.proto.backup.BackupRequest;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class BackupServiceTest {
    private final InMemoryMetadataStore metadata = new InMemoryMetadataStore();
    private final ManualClock clock = new ManualClock();
    private final Shards shards = Shards.driven(1, "test", clock);

    private BackupService serviceWithoutStore() {
        var replicas =
                new ReplicaManager(
                        metadata.image().firstLiveBroker(),
                        shards,
                        new LogManager(List.of(), AssignedReplicas.inMemory(), _ -> Runnable::run),
                        clock,
                        _ -> LogConfig.defaults(),
                        (_, _) -> 1);
        var options =
                new BackupOptions(
                        1_000,
                        10,
                        1_000,
                        1_000,
                        1_000,
                        1,
                        1,
                        () -> Long.MAX_VALUE,
                        () -> BackupOptions.Schedule.NONE);
        return new BackupService(
                new BackupContext(
                        replicas,
                        metadata,
                        null,
                        null,
                        _ -> {
                            throw new IllegalArgumentException("there is no other store");
                        },
                        () -> KeyRing.of("0123456789abcdefghijklmnopqrstuvwxyzABCDEFG="),
                        _ -> LogConfig.defaults(),
                        _ -> CompletableFuture.completedFuture(List.of()),
                        options,
                        Runnable::run,
                        Runnable::run,
                        clock,
                        () -> 1));
    }

    @Test
    void idleNodeHandlesARequestWithoutWaitingForItsTimer() {
        metadata.apply(new MetadataCommand.SetClusterId("cluster"));
        metadata.apply(new MetadataCommand.RaiseFeatureLevel("cluster", FeatureLevel.MINIMUM));
        try (var service = serviceWithoutStore()) {
            metadata.onPublished(service);
            service.start();
            var request = BackupChange.newBuilder().setRequest(BackupRequest.newBuilder().setId(1));

            metadata.apply(new MetadataCommand.ChangeBackups(request.build()));
            shards.all().forEach(shard -> shard.runDue());

            assertThat(metadata.image().backups().state().getFailure().getReason())
                    .contains("has no object store");
        }
    }
}
