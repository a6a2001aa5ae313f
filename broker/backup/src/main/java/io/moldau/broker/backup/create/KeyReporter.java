package io.moldau.broker.backup.create;

import io.moldau.broker.backup.format.BackupException;
import io.moldau.broker.backup.format.BrokerKeys;
import io.moldau.broker.backup.work.BackupContext;
import io.moldau.broker.tiering.Activity;
import io.moldau.metadata.ClusterImage;
import io.moldau.proto.backup.BackupChange;
import io.moldau.proto.backup.NodeKeys;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Keeps the fingerprints of this broker's keys in the metadata, and confirms them for each
/// attempt. Thread-safe.
public final class KeyReporter {
    private static final int SLOW_TICKS_PER_READ = 4;

    private final BackupContext context;
    private final Activity reporting;
    private volatile long dueMs = Long.MIN_VALUE;

    public KeyReporter(BackupContext context) {
        this.context = context;
        this.reporting = new Activity("report the backup keys", "backup", context.clock());
    }

    public void tick(ClusterImage image) {
        var state = image.backups().state();
        var known = BrokerKeys.of(context.nodeId(), state);
        boolean isAwaited = known.getNumber() < image.backups().attemptNumber();
        long nowMs = context.clock().monotonicMs();
        if ((!isAwaited && nowMs < dueMs) || !reporting.isReady()) {
            return;
        }
        dueMs = nowMs + SLOW_TICKS_PER_READ * context.options().slowTickMs();
        reporting.start(
                () ->
                        context.call(this::read)
                                .thenCompose(ids -> {
                                    var report =
                                            NodeKeys.newBuilder()
                                                    .setNodeId(context.nodeId())
                                                    .addAllKeyIds(ids)
                                                    .setNumber(state.getLastNumber());
                                    return isAwaited || !ids.equals(known.getKeyIdsList())
                                            ? context.submit(
                                                    BackupChange.newBuilder().setReportKeys(report))
                                            : CompletableFuture.completedFuture(null);
                                }),
                () -> {});
    }

    private List<Long> read() {
        try {
            return context.keys().load().keyIds();
        } catch (BackupException _) {
            return List.of();
        }
    }
}
