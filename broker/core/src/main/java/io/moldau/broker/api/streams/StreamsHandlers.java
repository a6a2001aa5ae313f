package io.moldau.broker.api.streams;

import io.moldau.broker.api.HandlerDependencies;
import io.moldau.broker.api.RequestHandler;
import io.moldau.broker.config.definition.GroupSettings;
import io.moldau.broker.group.StreamsGroupCoordinator;
import io.moldau.metadata.Outcome;
import java.util.List;
import java.util.function.LongFunction;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.jspecify.annotations.Nullable;

/// Lists the handlers for streams groups.
public final class StreamsHandlers {
    private StreamsHandlers() {}

    /// @param createTopics the CreateTopics handler as clients reach it, with authorization and
    ///   limits
    /// @param topologyLimit see [TopologyAdmission]
    public static List<RequestHandler<?, ?>> create(
            HandlerDependencies node,
            StreamsGroupCoordinator groups,
            RequestHandler<CreateTopicsRequestData, CreateTopicsResponseData> createTopics,
            LongFunction<Outcome.@Nullable Rejected> topologyLimit) {
        var gate =
                new StreamsProtocolGate(
                        node.config()
                                .getList(GroupSettings.COORDINATOR_REBALANCE_PROTOCOLS)
                                .contains("streams"));
        var admission = new TopologyAdmission(node.store(), topologyLimit);
        return List.of(
                new StreamsGroupHeartbeatHandler(
                        groups,
                        gate,
                        admission,
                        new InternalTopicCreator(createTopics, node.clock())),
                new StreamsGroupDescribeHandler(groups, gate, node.store()),
                new TopologyDescriptionUpdateHandler(groups, gate, admission));
    }
}
