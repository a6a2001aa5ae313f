package io.moldau.broker.api.group;

import io.moldau.broker.api.HandlerDependencies;
import io.moldau.broker.api.RequestContext;
import io.moldau.broker.api.RequestHandler;
import io.moldau.broker.config.definition.GroupSettings;
import io.moldau.broker.group.GroupCoordinator;
import io.moldau.broker.group.TopicAuthorizer;
import java.util.List;
import java.util.function.Function;

/// Lists the handlers for groups, committed offsets and coordinator lookup.
public final class GroupHandlers {
    private GroupHandlers() {}

    public static List<RequestHandler<?, ?>> create(
            HandlerDependencies node,
            GroupCoordinator groups,
            LogStartLookup logStarts,
            Function<RequestContext, TopicAuthorizer> topicAuthorizers) {
        var store = node.store();
        boolean hasConsumerProtocol =
                node.config()
                        .getList(GroupSettings.COORDINATOR_REBALANCE_PROTOCOLS)
                        .contains("consumer");
        return List.of(
                new FindCoordinatorHandler(
                        node.metadata(),
                        node.groupsTopic(),
                        node.transactionsTopic(),
                        node.addresses()),
                new JoinGroupHandler(groups),
                new SyncGroupHandler(groups),
                new HeartbeatHandler(groups),
                new LeaveGroupHandler(groups),
                new ConsumerGroupHeartbeatHandler(groups, hasConsumerProtocol, topicAuthorizers),
                new ConsumerGroupDescribeHandler(groups, store, hasConsumerProtocol),
                new OffsetCommitHandler(
                        groups,
                        store,
                        () -> node.config().getInt(GroupSettings.OFFSET_METADATA_MAX_BYTES),
                        node.clock()),
                new OffsetFetchHandler(groups, store, logStarts),
                new OffsetDeleteHandler(groups, store),
                new ListGroupsHandler(groups),
                new DescribeGroupsHandler(groups),
                new DeleteGroupsHandler(groups));
    }
}
