package io.moldau.broker.api.share;

import io.moldau.broker.api.HandlerDependencies;
import io.moldau.broker.api.RequestHandler;
import io.moldau.broker.config.definition.NetworkSettings;
import io.moldau.broker.group.ShareGroupCoordinator;
import io.moldau.metadata.share.ShareGroupImage;
import io.moldau.proto.share.SharePartitionStatus;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/// Lists the handlers for share groups.
public final class ShareHandlers {
    private ShareHandlers() {}

    /// @param describer describes a group's share partitions on all of their leaders
    public static List<RequestHandler<?, ?>> create(
            HandlerDependencies node,
            ShareGroupCoordinator groups,
            ShareRequests requests,
            Function<ShareGroupImage, CompletableFuture<List<SharePartitionStatus>>> describer) {
        var store = node.store();
        return List.of(
                new ShareGroupHeartbeatHandler(groups),
                new ShareGroupDescribeHandler(groups, store),
                new ShareFetchHandler(
                        requests, node.config().getInt(NetworkSettings.FETCH_MAX_BYTES)),
                new ShareAcknowledgeHandler(requests),
                new DescribeShareGroupOffsetsHandler(groups, store, describer),
                new AlterShareGroupOffsetsHandler(groups, store),
                new DeleteShareGroupOffsetsHandler(groups, store));
    }
}
