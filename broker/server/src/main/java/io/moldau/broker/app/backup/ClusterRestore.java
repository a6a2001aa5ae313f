package io.moldau.broker.app.backup;

import io.moldau.broker.backup.BackupService;
import io.moldau.broker.backup.format.BackupException;
import io.moldau.broker.config.ConfigService;
import io.moldau.env.Clock;
import io.moldau.env.FailureCauses;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataStore;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.machine.MetadataMachine;
import io.moldau.proto.backup.BackupChange;
import io.moldau.proto.backup.EndRestore;
import io.moldau.proto.backup.RestoreResult;
import io.moldau.proto.backup.Source;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;

/// One node's part in `moldau restore`. The first live broker begins the restore, and every node
/// waits for its end.
///
/// A node downloads nothing before it has compared the restore with its own options, so the restore
/// cannot complete with replicas on a node that was given another backup.
public final class ClusterRestore {
    private static final long POLL_INTERVAL_MS = 50;
    private static final long RETRY_BACKOFF_MS = 1_000;

    /// How long a node keeps its vote after a failure, so that the others learn of it.
    private static final long LINGER_MS = 1_500;

    private final RestoreOptions options;
    private final MetadataStore metadata;
    private final ConfigService settings;
    private final @Nullable BackupService service;
    private final Clock clock;
    private final int nodeId;

    /// The result of an earlier run of the command.
    private final RestoreResult earlier;

    private long acceptedId;
    private String lastRetryReason = "";

    /// Must be called before the node registers.
    ///
    /// @param service not started yet; null on a node that is only a controller
    public ClusterRestore(
            RestoreOptions options,
            MetadataStore metadata,
            ConfigService settings,
            @Nullable BackupService service,
            Clock clock) {
        this.options = options;
        this.metadata = metadata;
        this.settings = settings;
        this.service = service;
        this.clock = clock;
        this.nodeId = settings.current().nodeId();
        this.earlier = metadata.image().backups().state().getRestored();
    }

    /// Returns when the cluster is restored, with the service started.
    ///
    /// @param latestId the backup that this node has checked; null if it has checked none
    /// @param failure completed when the node must stop
    /// @throws BackupException if the restore has failed
    public void run(
            @Nullable String latestId, RestoreProgress progress, CompletableFuture<String> failure)
            throws BackupException, InterruptedException {
        var expected =
                new ExpectedNodes(
                        nodeId, settings.current().cluster().join(), options.brokersMin());
        while (!failure.isDone()) {
            var image = metadata.image();
            var state = image.backups().state();
            switch (RestoreStage.of(image)) {
                case IN_USE -> throw new BackupException(RestoreStage.rejection(image.clusterId()));
                case RESTORED -> {
                    accept(state.getOrigin(), latestId, progress);
                    return;
                }
                case RESTORING -> follow(image, latestId, progress);
                case EMPTY -> {
                    if (!state.getRestored().equals(earlier)
                            && state.getRestored().getWholeCluster()) {
                        Thread.sleep(LINGER_MS);
                        throw new BackupException(
                                "The restore has failed, and the cluster is still empty. %s Then run the command again on every node."
                                        .formatted(state.getRestored().getError()));
                    }
                    var missing = expected.missing(image);
                    if (missing.isEmpty() && service != null && image.firstLiveBroker() == nodeId) {
                        begin(service, progress);
                    } else {
                        progress.onWaiting(
                                missing.orElse(
                                        "node %s to begin the restore"
                                                .formatted(image.firstLiveBroker())));
                    }
                }
            }
            Thread.sleep(POLL_INTERVAL_MS);
        }
        throw new BackupException(failure.join());
    }

    private void follow(ClusterImage image, @Nullable String latestId, RestoreProgress progress)
            throws InterruptedException {
        var restore = image.backups().state().getRestore();
        var source = restore.getSource();
        if (!restore.getPublished() && !options.allows(source, settings.current())) {
            var reason =
                    "The nodes were given different backups: the options of node %s do not select %s of the cluster %s in %s. Give all nodes the same --from, --backup and --source-cluster."
                            .formatted(
                                    nodeId,
                                    source.getBackupId(),
                                    source.getClusterId(),
                                    source.getUrl().isEmpty()
                                            ? "remote.storage.url"
                                            : source.getUrl());
            submit(
                    BackupChange.newBuilder()
                            .setEndRestore(
                                    EndRestore.newBuilder()
                                            .setRestoreId(restore.getId())
                                            .setTimeMs(clock.wallMs())
                                            .setError(reason)),
                    progress);
            return;
        }
        if (acceptedId != restore.getId()) {
            accept(source, latestId, progress);
            acceptedId = restore.getId();
        }
        progress.onProgress(
                BackupReports.listing(image, Long.MAX_VALUE, settings.current(), clock.wallMs()));
    }

    private void accept(Source source, @Nullable String latestId, RestoreProgress progress) {
        if (acceptedId != 0) {
            return;
        }
        var wanted = latestId == null ? options.selector().id() : latestId;
        if (wanted != null && !wanted.equals(source.getBackupId())) {
            progress.onWarning(
                    "This node's options select the backup %s, but the cluster has chosen %s."
                            .formatted(wanted, source.getBackupId()));
        }
        if (service != null) {
            service.start();
        }
    }

    private void begin(BackupService backups, RestoreProgress progress)
            throws InterruptedException {
        progress.onWaiting("the object store, to check the backup");
        String obstacle;
        try {
            var planned = backups.plan(options.request(settings.current())).get();
            var command = BackupChange.newBuilder().setBeginRestore(planned.restore());
            obstacle = obstacleTo(command.build());
            if (obstacle == null) {
                planned.warnings().forEach(progress::onWarning);
                submit(command, progress);
                return;
            }
        } catch (ExecutionException e) {
            obstacle = BackupCalls.describe(e.getCause());
            if (!BackupException.isPermanent(FailureCauses.unwrap(e.getCause()))) {
                retryLater(obstacle, progress);
                return;
            }
        }
        var result =
                RestoreResult.newBuilder()
                        .setWholeCluster(true)
                        .setEndedMs(clock.wallMs())
                        .setError("Node %s: %s".formatted(nodeId, obstacle));
        submit(BackupChange.newBuilder().setRejectRestore(result), progress);
    }

    private @Nullable String obstacleTo(BackupChange begin) {
        for (var topic : begin.getBeginRestore().getTopicsList()) {
            var conflict =
                    RestoreOptions.conflictIn(
                            topic.getName(), topic.getConfigsMap(), settings.current());
            if (conflict.isPresent()) {
                return conflict.get();
            }
        }
        var outcome =
                MetadataMachine.decide(new MetadataCommand.ChangeBackups(begin), metadata.image())
                        .outcome();
        return outcome instanceof Outcome.Rejected(_, var message) ? message : null;
    }

    /// After a rejection, the metadata shows what has happened instead.
    private void submit(BackupChange.Builder change, RestoreProgress progress)
            throws InterruptedException {
        try {
            metadata.submit(new MetadataCommand.ChangeBackups(change.build())).get();
        } catch (ExecutionException e) {
            retryLater(BackupCalls.describe(e.getCause()), progress);
        }
    }

    private void retryLater(String reason, RestoreProgress progress) throws InterruptedException {
        if (!reason.equals(lastRetryReason)) {
            lastRetryReason = reason;
            progress.onWarning("A step of the restore has failed and is repeated. " + reason);
        }
        Thread.sleep(RETRY_BACKOFF_MS);
    }
}
