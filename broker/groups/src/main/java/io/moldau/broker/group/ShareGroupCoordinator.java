package io.moldau.broker.group;

import io.moldau.broker.group.share.ShareGroupProcessor;
import io.moldau.broker.group.share.ShareGroupSettings;
import io.moldau.broker.group.share.ShareGroupType;
import io.moldau.broker.group.share.ShareGroupView;
import io.moldau.broker.group.share.ShareHeartbeat;
import io.moldau.broker.group.share.ShareHeartbeatResult;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.share.ShareStartOffset;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.kafka.common.Uuid;

/// The coordinator's operations on share groups. Thread-safe; see [GroupCoordinator].
public final class ShareGroupCoordinator {
    private final GroupCoordinator groups;
    private final ShareGroupType type;

    public ShareGroupCoordinator(GroupCoordinator groups) {
        this.groups = groups;
        this.type = groups.type(ShareGroupType.class);
    }

    public void reconfigure(ShareGroupSettings settings) {
        type.reconfigure(settings);
    }

    public boolean coordinates(String groupId) {
        return groups.coordinates(groupId);
    }

    public CompletableFuture<ShareHeartbeatResult> heartbeat(
            String groupId, ShareHeartbeat heartbeat) {
        return run(groupId, processor -> processor.heartbeat(groupId, heartbeat));
    }

    /// See [ShareGroupProcessor#describe].
    public CompletableFuture<Optional<ShareGroupView>> describe(String groupId) {
        return run(
                groupId,
                processor -> CompletableFuture.completedFuture(processor.describe(groupId)));
    }

    /// See [ShareGroupProcessor#alterOffsets].
    public CompletableFuture<Outcome> alterOffsets(String groupId, List<ShareStartOffset> offsets) {
        return run(groupId, processor -> processor.alterOffsets(groupId, offsets));
    }

    /// See [ShareGroupProcessor#deleteOffsets].
    public CompletableFuture<Outcome> deleteOffsets(String groupId, List<Uuid> topics) {
        return run(groupId, processor -> processor.deleteOffsets(groupId, topics));
    }

    private <T> CompletableFuture<T> run(
            String groupId, Function<ShareGroupProcessor, CompletableFuture<T>> task) {
        return groups.runInContext(
                groupId, context -> task.apply(new ShareGroupProcessor(context, type)));
    }
}
