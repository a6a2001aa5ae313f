package io.moldau.broker.admin.resource;

import io.moldau.broker.admin.cluster.ApiCall;
import io.moldau.broker.admin.cluster.NodeQueries.ActiveGroup;
import io.moldau.broker.admin.cluster.NodeQueries.GroupsReport;
import io.moldau.broker.admin.cluster.NodeQueries.LagSum;
import io.moldau.broker.admin.cluster.ReportCache;
import io.moldau.broker.admin.model.GroupModel.GroupSummary;
import io.moldau.broker.admin.model.Page;
import io.moldau.metadata.TopicImage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;

/// Combines the groups in this node's metadata with the state and the lag that all nodes report.
record GroupSummaries(ReportCache<GroupsReport> reports) {
    /// Returns the groups that the user may describe, in no order.
    ///
    /// @param topic if not null, selects the groups with offsets for it
    Page<GroupSummary> list(ApiCall call, @Nullable String topic) {
        var results = reports.get();
        var active = new HashMap<String, ActiveGroup>();
        results.concat(GroupsReport::active).forEach(group -> active.put(group.group(), group));
        var lags =
                results.concat(GroupsReport::lags).stream()
                        .collect(Collectors.groupingBy(LagSum::group));
        var ids = StoredGroups.ids(call);
        ids.addAll(active.keySet());
        var topics =
                call.describable(
                        ResourceType.TOPIC,
                        topic == null
                                ? call.image().topics().stream().map(TopicImage::name).toList()
                                : List.of(topic));
        var summaries = new ArrayList<GroupSummary>();
        for (var id : call.describable(ResourceType.GROUP, ids)) {
            var partitions = StoredGroups.partitionCounts(call, id);
            partitions.keySet().removeIf(name -> !topics.contains(name));
            if (topic == null || !partitions.isEmpty()) {
                var coordinator = StoredGroups.coordinator(call, id);
                var state = active.get(id);
                if (state == null
                        && coordinator != null
                        && results.byNode().containsKey(coordinator)) {
                    state = new ActiveGroup(id, StoredGroups.type(call, id), "Empty", 0);
                }
                var groupLags =
                        lags.getOrDefault(id, List.of()).stream()
                                .filter(lag -> topics.contains(lag.topic()))
                                .toList();
                summaries.add(summary(call, id, coordinator, state, partitions, groupLags));
            }
        }
        return new Page<>(summaries, summaries.size(), results.unavailable());
    }

    /// @param state null if the coordinator is unavailable
    /// @param partitions the number of the group's offsets in each topic to include
    /// @param lags only of the topics to include
    static GroupSummary summary(
            ApiCall call,
            String id,
            @Nullable Integer coordinator,
            @Nullable ActiveGroup state,
            Map<String, Integer> partitions,
            List<LagSum> lags) {
        LagSum lag = null;
        for (var part : lags) {
            if (partitions.containsKey(part.topic())
                    || (part.partitions() == 0 && !partitions.isEmpty())) {
                lag = lag == null ? part : lag.plus(part);
            }
        }
        int expected = 0;
        for (int count : partitions.values()) {
            expected += count;
        }
        var complete = lag != null && lag.partitions() == expected ? lag : null;
        return new GroupSummary(
                id,
                state == null ? StoredGroups.type(call, id) : state.type(),
                state == null ? "Unknown" : state.state(),
                coordinator,
                state == null ? null : state.members(),
                partitions.size(),
                complete == null ? null : complete.records(),
                complete == null ? null : complete.seconds(),
                lag == null ? progressWithoutLag(call, id, state) : progressOf(lag, state));
    }

    /// Without any offset, the lag is unknown: the members may be stuck, idle or not meant to
    /// commit.
    private static @Nullable String progressWithoutLag(
            ApiCall call, String id, @Nullable ActiveGroup state) {
        return state != null
                        && state.members() > 0
                        && StoredGroups.isMadeOfConsumers(call, id)
                        && !call.cluster().offsets().contains(id)
                ? GroupSummary.NO_COMMIT
                : null;
    }

    private static @Nullable String progressOf(LagSum lag, @Nullable ActiveGroup state) {
        return GroupSummary.STUCK.equals(lag.progress()) && state != null && state.members() == 0
                ? GroupSummary.NO_MEMBER
                : lag.progress();
    }
}
