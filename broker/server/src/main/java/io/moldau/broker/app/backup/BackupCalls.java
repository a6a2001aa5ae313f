package io.moldau.broker.app.backup;

import io.moldau.broker.api.MetadataAccess;
import io.moldau.broker.api.RequestFailure;
import io.moldau.broker.api.topic.TopicCreator;
import io.moldau.broker.backup.BackupService;
import io.moldau.broker.backup.format.BackupException;
import io.moldau.broker.backup.format.BackupKeys;
import io.moldau.broker.backup.format.BackupSelector;
import io.moldau.broker.backup.format.BackupStore;
import io.moldau.broker.backup.format.StoredBackup;
import io.moldau.broker.backup.restore.RestoreChoices;
import io.moldau.broker.backup.restore.RestorePlan;
import io.moldau.broker.backup.restore.RestoreRequest;
import io.moldau.broker.backup.restore.SkippedRange;
import io.moldau.broker.backup.work.BackupContext;
import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.config.CommonSettings;
import io.moldau.broker.config.ReadProtection;
import io.moldau.broker.tiering.owner.StoreOperations;
import io.moldau.env.FailureCauses;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.Outcome;
import io.moldau.proto.backup.Backup;
import io.moldau.proto.backup.BackupCall;
import io.moldau.proto.backup.BackupChange;
import io.moldau.proto.backup.BackupReply;
import io.moldau.proto.backup.Cancellation;
import io.moldau.proto.backup.CreateBackup;
import io.moldau.proto.backup.TopicRestore;
import io.moldau.proto.tiering.StoreCall;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.jspecify.annotations.Nullable;

/// Serves the requests of `moldau backup` and `moldau remote`. It does not block.
///
/// @param stores null if the node has no store
/// @param isRestoring whether the whole cluster is being restored, or is about to be
public record BackupCalls(
        BackupService service,
        BackupContext context,
        @Nullable StoreOperations stores,
        TopicCreator topics,
        BooleanSupplier isRestoring) {

    public CompletableFuture<BackupReply> handle(BackupCall call) {
        return metadata()
                .barrier()
                .handle((_, failure) -> failure == null)
                .thenCompose(isCurrent ->
                        isCurrent
                                ? dispatch(call)
                                : CompletableFuture.completedFuture(
                                        error(
                                                        "The metadata quorum does not respond. See 'moldau cluster health'.")
                                                .setRetriable(true)))
                .exceptionally(failure -> error(describe(failure)))
                .thenApply(BackupReply.Builder::build);
    }

    private MetadataAccess metadata() {
        return topics.metadata();
    }

    private BrokerConfig config() {
        return topics.settings().get();
    }

    private CompletableFuture<BackupReply.Builder> dispatch(BackupCall call) {
        if (isRestoring.getAsBoolean() && !call.hasListAfter() && !call.hasCancel()) {
            return rejected("The cluster is being restored. Wait until that has ended.");
        }
        return switch (call.getKindCase()) {
            case LIST_AFTER ->
                    CompletableFuture.completedFuture(
                            BackupReply.newBuilder()
                                    .setListing(
                                            BackupReports.listing(
                                                    metadata().image(),
                                                    call.getListAfter(),
                                                    config(),
                                                    context.clock().wallMs())));
            case DESCRIBE -> context.call(() -> describe(call.getDescribe()));
            case FIND_MANIFEST -> context.call(() -> findManifest(call.getFindManifest()));
            case CREATE -> create(call.getCreate());
            case CANCEL -> cancel(call.getCancel());
            case DELETE -> delete(call.getDelete());
            case RESTORE -> restore(call.getRestore());
            case STORE -> store(call.getStore());
            case KIND_NOT_SET -> rejected("This node does not know the request. Upgrade it.");
        };
    }

    private CompletableFuture<BackupReply.Builder> store(StoreCall call) {
        var withoutStore = CommonSettings.brokersWithoutStore(metadata().image());
        if (stores == null || (call.getMove() && !withoutStore.isEmpty())) {
            return rejected(
                    "Node %s has no object store. Set remote.storage.url on every broker."
                            .formatted(
                                    stores == null ? context.nodeId() : withoutStore.getFirst()));
        }
        return stores.handle(call).thenApply(BackupReply.newBuilder()::setStore);
    }

    private BackupReply.Builder describe(String id) throws IOException {
        var backups = metadata().image().backups();
        var found =
                backups.published().reversed().stream()
                        .filter(backup -> id.isEmpty() || BackupKeys.idOf(backup).equals(id))
                        .findFirst();
        if (found.isEmpty()) {
            return error(
                    id.isEmpty()
                            ? "The cluster has no complete backup. Create one with 'moldau backup create'."
                            : unknown(id));
        }
        return BackupReply.newBuilder()
                .setContents(
                        BackupReports.contents(
                                StoredBackup.read(
                                        context.storeAt(""), found.get(), context.keys().load()),
                                backups));
    }

    private static String unknown(String id) {
        return "The cluster has no backup %s. 'moldau backup list' shows its backups."
                .formatted(id);
    }

    private Optional<Backup> find(String id) {
        return metadata().image().backups().byNumber().values().stream()
                .filter(backup -> BackupKeys.idOf(backup).equals(id))
                .findFirst();
    }

    /// The metadata has a backup for longer than the store has its manifest.
    private BackupReply.Builder findManifest(String id) throws IOException {
        var backups = context.ownBackups();
        var key = backups.keys().manifest(id);
        return BackupReply.newBuilder()
                .setHasManifest(
                        find(id).isPresent()
                                && backups.store().list(key, "", 1).objects().stream()
                                        .anyMatch(object -> object.key().equals(key)))
                .setHasObjects(find(id).isPresent() || hasLogLists(backups, id));
    }

    /// The sweep deletes them after a backup's other objects.
    private static boolean hasLogLists(BackupStore backups, String id) throws IOException {
        var number = backups.keys().numberOf(id);
        return number.isPresent()
                && !backups.store()
                        .list(backups.keys().of(BackupKeys.LOGS + number.get() + "-"), "", 1)
                        .objects()
                        .isEmpty();
    }

    private CompletableFuture<BackupReply.Builder> create(CreateBackup request) {
        var withoutStore = CommonSettings.brokersWithoutStore(metadata().image());
        if (context.store() != null && !withoutStore.isEmpty()) {
            return rejected(
                    "Node %s has no object store. Set remote.storage.url on every broker."
                            .formatted(withoutStore.getFirst()));
        }
        return service.create(request.getTopicsList(), request.getFull())
                .thenApply(id -> BackupReply.newBuilder().setRequestId(id))
                .exceptionally(failure ->
                        error(describe(failure))
                                .setBusy(
                                        FailureCauses.unwrap(failure)
                                                instanceof InvalidRequestException));
    }

    private CompletableFuture<BackupReply.Builder> cancel(Cancellation kind) {
        var state = metadata().image().backups().state();
        boolean isBackup = state.hasRequest() && kind != Cancellation.CANCEL_RESTORE;
        boolean isRestore = state.hasRestore() && kind != Cancellation.CANCEL_BACKUP;
        if (isBackup == isRestore) {
            return rejected(
                    isBackup
                            ? "A backup and a restore are in progress. Run 'moldau backup cancel backup' or 'moldau backup cancel restore'."
                            : "There is nothing to cancel. 'moldau backup list' shows the work in progress.");
        }
        CompletableFuture<?> cancelled =
                isBackup
                        ? service.cancelBackup(state.getRequest().getId())
                        : service.cancelRestore(state.getRestore());
        return cancelled.thenApply(_ ->
                BackupReply.newBuilder()
                        .setCancelled(
                                isBackup
                                        ? Cancellation.CANCEL_BACKUP
                                        : Cancellation.CANCEL_RESTORE));
    }

    private CompletableFuture<BackupReply.Builder> delete(String id) {
        var backup = find(id).orElse(null);
        if (backup == null) {
            return rejected(unknown(id));
        }
        long delayMs = context.options().deletionDelayMs();
        boolean isRecent = context.clock().wallMs() - backup.getCompletedMs() <= 2 * delayMs;
        return service.delete(backup.getNumber())
                .thenApply(_ -> BackupReply.newBuilder().setReclaimDelayMs(isRecent ? delayMs : 0));
    }

    private CompletableFuture<BackupReply.Builder> restore(TopicRestore request) {
        var name = request.getNewName().isEmpty() ? request.getTopic() : request.getNewName();
        if (Topic.isInternal(name)) {
            return rejected("The topic name %s is reserved.".formatted(name));
        }
        if (request.getReplicationFactor() < 0
                || request.getReplicationFactor() > Short.MAX_VALUE) {
            return rejected(
                    "The replication factor %s is out of range."
                            .formatted(request.getReplicationFactor()));
        }
        String url;
        try {
            url =
                    OtherStores.relative(
                            request.getUrl(), config(), stores != null && stores.usesNext());
        } catch (IllegalArgumentException invalid) {
            return rejected("The URL of --from is invalid: %s.".formatted(invalid.getMessage()));
        }
        List<SkippedRange> skipped;
        try {
            skipped = request.getSkippedRangesList().stream().map(SkippedRange::parse).toList();
        } catch (IllegalArgumentException invalid) {
            return rejected(invalid.getMessage());
        }
        // Other clusters may share the store. Their backups are used only if they are named.
        boolean isOwn =
                request.getUrl().isEmpty()
                        && request.getSourceClusterId().isEmpty()
                        && (request.getBackupId().isEmpty()
                                || find(request.getBackupId()).isPresent());
        var selector =
                new BackupSelector(
                        isOwn
                                ? metadata().image().clusterId()
                                : orNull(request.getSourceClusterId()),
                        orNull(request.getBackupId()),
                        request.getTopic());
        return service.plan(
                        new RestoreRequest(
                                url,
                                selector,
                                name,
                                request.getUntilMs(),
                                request.getReplicationFactor(),
                                request.getConfigsMap(),
                                new RestoreChoices(
                                        Set.of(),
                                        skipped,
                                        request.getExpired(),
                                        request.getSkipsTieredCheck(),
                                        request.getSkipsSchemas())))
                .thenCompose(planned ->
                        exposureBy(planned, request.getTopic())
                                .filter(_ -> !request.getAllowsWeakerProtection())
                                .map(BackupCalls::rejectExposure)
                                .orElseGet(() -> begin(planned, request.getDryRun())));
    }

    private static CompletableFuture<BackupReply.Builder> rejectExposure(String exposure) {
        return rejected(
                "The restored topic would have less protection than the original: %s. Protect it first, choose another name with --as, or add --allow-weaker-protection."
                        .formatted(exposure));
    }

    /// The current ACLs of a topic that still exists supersede those in the backup. A backup does
    /// not record `allow.everyone.if.no.acl.found`, so another cluster's counts as false.
    private Optional<String> exposureBy(RestorePlan plan, String topic) {
        var image = metadata().image();
        var restored = plan.restore().getTopics(0);
        var here = ReadProtection.of(image, config());
        boolean isOwn = plan.restore().getSource().getClusterId().equals(image.clusterId());
        var current = image.topic(topic);
        var original =
                isOwn
                                && current != null
                                && current.id().toString().equals(restored.getSourceTopicId())
                        ? here
                        : ReadProtection.reportedIn(plan.original(), isOwn && here.allowsIfNoAcl());
        return here.exposureOf(restored.getName(), original, topic);
    }

    private static @Nullable String orNull(String text) {
        return text.isEmpty() ? null : text;
    }

    private CompletableFuture<BackupReply.Builder> begin(RestorePlan plan, boolean isDryRun) {
        var topic = plan.restore().getTopics(0);
        var restore = plan.restore().toBuilder();
        return topics.ifPermitted(
                        topic.getName(),
                        topic.getPartitionsCount(),
                        (short) topic.getPartitions(0).getReplicasCount(),
                        topic.getConfigsMap(),
                        configs -> {
                            restore.getTopicsBuilder(0).clearConfigs().putAllConfigs(configs);
                            var command =
                                    new MetadataCommand.ChangeBackups(
                                            BackupChange.newBuilder()
                                                    .setBeginRestore(restore)
                                                    .build());
                            return isDryRun
                                    ? CompletableFuture.completedFuture(
                                            metadata().dryRun().apply(command))
                                    : metadata().submit(command);
                        })
                .thenApply(outcome ->
                        outcome instanceof Outcome.Rejected(_, var message)
                                ? error(message)
                                : BackupReply.newBuilder()
                                        .setRestore(restore)
                                        .addAllLogs(plan.logs())
                                        .addAllWarnings(plan.warnings()));
    }

    static String describe(Throwable failure) {
        var cause = FailureCauses.unwrap(failure);
        return cause instanceof IOException
                ? BackupException.describe(cause)
                : RequestFailure.of(ApiKeys.ENVELOPE, cause).message();
    }

    private static BackupReply.Builder error(String message) {
        return BackupReply.newBuilder().setError(message);
    }

    private static CompletableFuture<BackupReply.Builder> rejected(String message) {
        return CompletableFuture.completedFuture(error(message));
    }
}
