package io.moldau.broker.backup.restore;

import io.moldau.broker.backup.format.BackupCatalog;
import io.moldau.broker.backup.format.BackupException;
import io.moldau.broker.backup.format.BackupStore;
import io.moldau.broker.backup.format.StoredBackup;
import io.moldau.broker.backup.work.BackupContext;
import io.moldau.broker.backup.work.Lanes;
import io.moldau.broker.tiering.Activity;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.Role;
import io.moldau.metadata.backup.command.RestoreDecisions;
import io.moldau.proto.backup.BackupChange;
import io.moldau.proto.backup.EndRestore;
import io.moldau.proto.backup.NodeReport;
import io.moldau.proto.backup.PublishTopics;
import io.moldau.proto.backup.Restore;
import io.moldau.proto.backup.Source;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Takes this node's part in restores. When all nodes have their replicas, the first live broker
/// creates the topics and loads the other metadata. Thread-safe.
public final class RestoreRunner {
    private static final Logger LOGGER = LoggerFactory.getLogger(RestoreRunner.class);

    private final BackupContext context;
    private final Activity completion;
    private @Nullable NodeRestore local;
    private long checkDueMs = Long.MIN_VALUE;

    public RestoreRunner(BackupContext context) {
        this.context = context;
        this.completion = new Activity("complete a restore", "restore", context.clock());
    }

    public synchronized void tick() {
        var image = context.metadata().image();
        var restore = image.backups().restore();
        if (local != null && (restore == null || restore.getId() != local.id())) {
            if (!local.cancel()) {
                return; // The next restore may have the same topic IDs.
            }
            local = null;
        }
        if (restore != null && !restore.getPublished()) {
            local = local == null ? new NodeRestore(context, restore) : local;
            local.tick(image);
        }
        if (restore == null || image.firstLiveBroker() != context.nodeId()) {
            completion.clearFailure();
        } else if (completion.isReady() && isCheckDue(restore)) {
            checkDueMs = context.clock().monotonicMs() + context.options().slowTickMs();
            coordinate(restore, image);
        }
    }

    /// The check visits every partition, so it is rare while a node is known to download.
    private boolean isCheckDue(Restore restore) {
        return context.clock().monotonicMs() >= checkDueMs
                || restore.getPublished()
                || restore.getReportsList().stream().allMatch(NodeReport::getComplete);
    }

    private void coordinate(Restore restore, ClusterImage image) {
        var role = Role.FirstBroker.of(image);
        var obstacle = restore.getPublished() ? null : RestoreDecisions.obstacleTo(restore, image);
        if (obstacle != null) {
            completion.start(() -> context.submit(role, end(restore, obstacle, context)), () -> {});
        } else if (restore.getPublished()
                || RestoreDecisions.awaitedNodes(restore, image).isEmpty()) {
            completion.start(() -> complete(role, restore), () -> {});
        }
    }

    private CompletableFuture<?> complete(Role role, Restore restore) {
        return context.call(() -> commandsOf(restore))
                .thenCompose(commands ->
                        Lanes.run(
                                commands,
                                1,
                                command -> context.submit(role, command).thenApply(_ -> true)))
                .thenRun(() ->
                        LOGGER.atInfo()
                                .addKeyValue("backup", restore.getSource().getBackupId())
                                .log("restore ended"));
    }

    private Deque<MetadataCommand> commandsOf(Restore restore) throws IOException {
        try {
            return completionOf(restore);
        } catch (BackupException e) {
            if (restore.getPublished()) {
                throw e;
            }
            return new ArrayDeque<>(
                    List.of(
                            commandOf(
                                    end(
                                            restore,
                                            "Node %s: %s"
                                                    .formatted(context.nodeId(), e.getMessage()),
                                            context))));
        }
    }

    /// The schemas of a single topic precede it, so that a conflict can still end the restore. A
    /// cluster that is restored must stay empty until then.
    private Deque<MetadataCommand> completionOf(Restore restore) throws IOException {
        var commands = new ArrayDeque<MetadataCommand>();
        var publish = PublishTopics.newBuilder().setRestoreId(restore.getId());
        var image = context.metadata().image();
        if (restore.getWholeCluster()) {
            var backup = read(restore.getSource());
            commands.add(
                    commandOf(
                            BackupChange.newBuilder()
                                    .setPublishTopics(
                                            publish.setLinks(
                                                    RestoredMetadata.links(backup, restore)))));
            RestoredMetadata.chunks(backup, image, context.clock().wallMs())
                    .forEach(entries ->
                            commands.add(
                                    new MetadataCommand.LoadRestoredMetadata(
                                            restore.getId(), entries)));
            commands.addAll(SchemaRestore.commands(backup.metadata().image(), restore, image));
        } else {
            if (restore.getLoadsSchemas() && !restore.getPublished()) {
                commands.addAll(
                        SchemaRestore.commands(
                                read(restore.getSource()).metadata().image(), restore, image));
            }
            if (restore.getLoadsOffsets()) {
                var positions = new TopicPositions(read(restore.getSource()), restore.getTopics(0));
                for (var entries :
                        RestoredMetadata.chunks(
                                positions, context.metadata(), context.clock().wallMs())) {
                    commands.add(
                            new MetadataCommand.LoadRestoredMetadata(restore.getId(), entries));
                }
            } else {
                commands.add(commandOf(BackupChange.newBuilder().setPublishTopics(publish)));
            }
        }
        commands.add(commandOf(end(restore, "", context)));
        return commands;
    }

    private StoredBackup read(Source source) throws IOException {
        var store = context.storeAt(source.getUrl());
        return StoredBackup.readWithGaps(
                store,
                BackupCatalog.get(
                        new BackupStore(store, source.getClusterId()), source.getBackupId()),
                context.keys().load());
    }

    private static MetadataCommand commandOf(BackupChange.Builder change) {
        return new MetadataCommand.ChangeBackups(change.build());
    }

    /// @param error empty if the restore is complete
    public static BackupChange.Builder end(Restore restore, String error, BackupContext context) {
        return BackupChange.newBuilder()
                .setEndRestore(
                        EndRestore.newBuilder()
                                .setRestoreId(restore.getId())
                                .setTimeMs(context.clock().wallMs())
                                .setError(error));
    }

    public Activity activity() {
        return completion;
    }

    public synchronized void close() {
        if (local != null) {
            var _ = local.cancel();
        }
    }
}
