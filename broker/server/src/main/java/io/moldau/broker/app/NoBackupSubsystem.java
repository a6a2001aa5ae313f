package io.moldau.broker.app;

import io.moldau.broker.admin.resource.ProblemSource;
import io.moldau.broker.api.EnvelopeHandler;
import io.moldau.broker.api.HandlerDependencies;
import io.moldau.broker.app.backup.BackupMetrics;
import io.moldau.broker.app.backup.BackupSetup;
import io.moldau.broker.metrics.MetricSource;
import io.moldau.proto.backup.BackupCall;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Takes the place of [BackupSubsystem] on a node without its settings, and says which to set.
record NoBackupSubsystem(NodeContext node) implements Subsystem {
    @Override
    public List<EnvelopeHandler.Service<?>> envelopeServices(HandlerDependencies shared) {
        return List.of(
                new EnvelopeHandler.Service<>(
                        BackupCall.class,
                        (_, _) ->
                                CompletableFuture.completedFuture(
                                        BackupSetup.unavailable(node.config()))));
    }

    @Override
    public List<MetricSource> metrics() {
        return List.of(BackupMetrics.whileOverdue(node::scheduleHealth));
    }

    @Override
    public List<ProblemSource> problems() {
        return List.of((_, problems) -> node.scheduleHealth().addTo(problems));
    }
}
