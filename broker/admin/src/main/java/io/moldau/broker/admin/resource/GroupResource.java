package io.moldau.broker.admin.resource;

import io.moldau.broker.admin.cluster.ApiCall;
import io.moldau.broker.admin.cluster.NodeQueries;
import io.moldau.broker.admin.cluster.NodeQueries.ActiveGroup;
import io.moldau.broker.admin.cluster.NodeQueries.LagSum;
import io.moldau.broker.admin.cluster.NodeQueries.OffsetsReport;
import io.moldau.broker.admin.cluster.NodeQueries.UncommittedLag;
import io.moldau.broker.admin.model.GroupModel.DeleteGroupRequest;
import io.moldau.broker.admin.model.GroupModel.GroupDetail;
import io.moldau.broker.admin.model.GroupModel.GroupListRequest;
import io.moldau.broker.admin.model.GroupModel.GroupOffset;
import io.moldau.broker.admin.model.GroupModel.GroupRequest;
import io.moldau.broker.admin.model.GroupModel.GroupSummary;
import io.moldau.broker.admin.model.GroupModel.GroupsRequest;
import io.moldau.broker.admin.model.GroupModel.OffsetSnapshot;
import io.moldau.broker.admin.model.GroupModel.Rebalance;
import io.moldau.broker.admin.model.Page;
import io.moldau.broker.admin.report.GroupFilter;
import io.moldau.broker.admin.route.ApiException;
import io.moldau.broker.admin.route.ApiRoutes;
import io.moldau.metadata.PartitionImage;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DeleteGroupsResponseData;
import org.jspecify.annotations.Nullable;

/// Groups, and their offsets and history.
record GroupResource(GroupSummaries summaries, LagExplainer explainer) {
    void register(ApiHandlers handlers) {
        handlers.on(ApiRoutes.GROUPS, this::list);
        handlers.on(ApiRoutes.GROUP, GroupResource::describe);
        handlers.on(ApiRoutes.GROUP_OFFSETS, GroupResource::listOffsets);
        handlers.on(ApiRoutes.LAG_EXPLANATION, explainer::explain);
        handlers.on(ApiRoutes.REBALANCES, GroupResource::rebalances);
        handlers.on(
                ApiRoutes.OFFSET_HISTORY,
                (call, request) ->
                        Pages.of(
                                OffsetSnapshot.class,
                                history(call, request.group()),
                                request.page(),
                                Comparator.comparingLong(OffsetSnapshot::atMs)));

        handlers.onChange(ApiRoutes.DELETE_GROUP, GroupResource::delete);
    }

    private Page<GroupSummary> list(ApiCall call, GroupsRequest request) {
        var all = summaries.list(call, request.topic());
        var selected =
                all.items().stream()
                        .filter(group ->
                                selects(request.type(), group.type())
                                        && selects(request.state(), group.state()))
                        .toList();
        return Pages.of(
                GroupSummary.class,
                selected,
                request.page(),
                Comparator.comparing(GroupSummary::id),
                all.unavailableNodes());
    }

    private static boolean selects(@Nullable String filter, String value) {
        return filter == null || filter.isEmpty() || filter.equalsIgnoreCase(value);
    }

    private static GroupDetail describe(ApiCall call, GroupRequest request) {
        var id = request.group();
        int coordinator = StoredGroups.requireCoordinator(call, id);
        var description = GroupDescription.of(call, coordinator, id);
        var measured = measure(call, id, description.owners().keySet());
        var offsets = measured.offsets().items();
        var partitions = new HashMap<String, Integer>();
        var lags = new ArrayList<LagSum>();
        for (var offset : offsets) {
            partitions.merge(offset.topic(), 1, Integer::sum);
            if (offset.lagRecords() != null) {
                lags.add(
                        new LagSum(
                                id,
                                offset.topic(),
                                1,
                                offset.lagRecords(),
                                offset.lagSeconds(),
                                offset.progress()));
            }
        }
        for (var lag : measured.uncommitted().values()) {
            lags.add(new LagSum(id, lag.topic(), 0, lag.records(), lag.seconds(), lag.progress()));
        }
        var type = StoredGroups.type(call, id);
        var state = new ActiveGroup(id, type, description.state(), description.members().size());
        var expiry = call.query(coordinator, NodeQueries.EXPIRY, request);
        return new GroupDetail(
                GroupSummaries.summary(call, id, coordinator, state, partitions, lags),
                description.protocolType(),
                description.assignor(),
                description.members(),
                expiry.offsets(),
                expiry.expiresInMs(),
                StoredGroups.offsetsDigest(call, id));
    }

    private static Page<GroupOffset> listOffsets(ApiCall call, GroupListRequest request) {
        var all = offsets(call, request.group());
        return Pages.of(
                GroupOffset.class,
                all.items(),
                request.page(),
                Comparator.comparing(GroupOffset::topic).thenComparingInt(GroupOffset::partition),
                all.unavailableNodes());
    }

    /// @param uncommitted the assigned partitions without an offset whose leader has responded
    record Measured(Page<GroupOffset> offsets, Map<TopicPartition, UncommittedLag> uncommitted) {}

    static Page<GroupOffset> offsets(ApiCall call, String id) {
        return measure(call, id, Set.of()).offsets();
    }

    /// @param assigned partitions that the user may describe
    static Measured measure(ApiCall call, String id, Set<TopicPartition> assigned) {
        var stored = StoredGroups.offsets(call, id);
        var leaders =
                Stream.concat(stored.keySet().stream(), assigned.stream())
                        .map(name -> call.image().partition(name.topic(), name.partition()))
                        .filter(Objects::nonNull)
                        .map(PartitionImage::leader)
                        .toList();
        var reports = call.cluster().queryAll(leaders, NodeQueries.OFFSETS, new GroupRequest(id));
        var measured = new HashMap<TopicPartition, GroupOffset>();
        reports.concat(OffsetsReport::offsets)
                .forEach(offset ->
                        measured.put(
                                new TopicPartition(offset.topic(), offset.partition()), offset));
        var offsets = new ArrayList<GroupOffset>();
        stored.forEach((name, offset) -> {
            var withoutLag =
                    new GroupOffset(
                            name.topic(),
                            name.partition(),
                            offset,
                            null,
                            null,
                            null,
                            null,
                            null,
                            null);
            var lag = measured.getOrDefault(name, withoutLag);
            var commit = call.cluster().offsets().get(id, name.topic(), name.partition());
            var committedAtMs = commit == null ? null : commit.commitTimestampMs();
            offsets.add(new GroupFilter(call).offset(id, lag, committedAtMs));
        });
        var uncommitted = new HashMap<TopicPartition, UncommittedLag>();
        reports.concat(OffsetsReport::uncommitted)
                .forEach(lag ->
                        uncommitted.put(new TopicPartition(lag.topic(), lag.partition()), lag));
        uncommitted.keySet().removeIf(name -> !assigned.contains(name) || stored.containsKey(name));
        return new Measured(
                new Page<>(offsets, offsets.size(), reports.unavailable()), uncommitted);
    }

    private static Page<Rebalance> rebalances(ApiCall call, GroupListRequest request) {
        int coordinator = StoredGroups.requireCoordinator(call, request.group());
        var report =
                call.query(coordinator, NodeQueries.REBALANCES, new GroupRequest(request.group()));
        var visible = report.rebalances().stream().map(new GroupFilter(call)::rebalance).toList();
        return Pages.of(
                Rebalance.class,
                visible,
                request.page(),
                Comparator.comparingLong(Rebalance::atMs));
    }

    /// Returns the offset history, oldest first, without deleted topics.
    static List<OffsetSnapshot> history(ApiCall call, String id) {
        var image = call.image();
        return new GroupFilter(call).history(call.cluster().offsets().offsetHistory(id), image);
    }

    /// A group has no id of its own, so its offsets tell it from a later one of the same name.
    private static void delete(ApiCall call, DeleteGroupRequest request) {
        if (request.offsetsDigest() != null) {
            call.cluster().catchUp();
            if (!StoredGroups.exists(call, request.group())) {
                throw StoredGroups.notFound(request.group());
            }
            if (!request.offsetsDigest()
                    .equals(StoredGroups.offsetsDigest(call, request.group()))) {
                throw ApiException.changedSinceShown(
                        "Group %s has other offsets than when it was shown, so a consumer has used it."
                                .formatted(request.group()));
            }
        }
        var delete = new DeleteGroupsRequestData().setGroupsNames(List.of(request.group()));
        int coordinator = StoredGroups.requireCoordinator(call, request.group());
        var response = call.send(coordinator, delete, 2, DeleteGroupsResponseData.class);
        ApiException.check(response.results().iterator().next().errorCode(), null);
        call.cluster().catchUp();
    }
}
