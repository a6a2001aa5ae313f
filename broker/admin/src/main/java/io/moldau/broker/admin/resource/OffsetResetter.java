package io.moldau.broker.admin.resource;

import io.moldau.broker.acl.Resource;
import io.moldau.broker.admin.cluster.ApiCall;
import io.moldau.broker.admin.model.GroupModel.OffsetChange;
import io.moldau.broker.admin.model.GroupModel.OffsetReset;
import io.moldau.broker.admin.model.GroupModel.ResetOffsetsRequest;
import io.moldau.broker.admin.model.OffsetTarget;
import io.moldau.broker.admin.operation.ClusterRequests;
import io.moldau.broker.admin.operation.ResetPlan;
import io.moldau.broker.admin.records.CallerCluster;
import io.moldau.broker.admin.route.ApiException;
import io.moldau.env.Clock;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.ApiKeys;

/// Serves the previews and executions of a [ResetPlan].
record OffsetResetter(Clock clock) {
    OffsetReset reset(ApiCall call, ResetOffsetsRequest request) {
        call.cluster().catchUp(); // A shift starts from the group's last commit.
        if (!StoredGroups.exists(call, request.group())) {
            throw StoredGroups.notFound(request.group());
        }
        var cluster = new CallerCluster(call, clock);
        var plan = plan(cluster, request);
        if (!plan.offline().isEmpty()) {
            throw ClusterRequests.noLeader(plan.offline().first());
        }
        if (plan.changes().isEmpty() && request.previewed().isEmpty()) {
            throw ApiException.invalid("The group has no offsets to reset. Select a topic.");
        }
        if (request.execute()) {
            // A request with a denied topic would still change the offsets of the others.
            for (var topic : plan.changes().stream().map(OffsetChange::topic).distinct().toList()) {
                call.authorize(AclOperation.READ, Resource.topic(topic), ApiKeys.OFFSET_COMMIT);
            }
            plan.execute(cluster);
            call.cluster().catchUp();
        }
        return new OffsetReset(
                request.execute(),
                request.previewed().isEmpty() ? plan.changes() : request.previewed());
    }

    private static ResetPlan plan(CallerCluster cluster, ResetOffsetsRequest request) {
        var call = cluster.call();
        var id = request.group();
        var group =
                new ResetPlan.Group(
                        id,
                        StoredGroups.type(call, id).equals(StoredGroups.SHARE),
                        StoredGroups.offsets(call, id));
        if (!request.previewed().isEmpty()) {
            request.previewed().stream()
                    .map(change -> Resource.topic(change.topic()))
                    .distinct()
                    .forEach(topic ->
                            call.authorize(AclOperation.DESCRIBE, topic, ApiKeys.LIST_OFFSETS));
            return ResetPlan.fromPreview(cluster, group, request.previewed());
        }
        var selected = select(call, request);
        Function<OffsetTarget, ResetPlan> to =
                target -> ResetPlan.create(cluster, group, selected, target);
        return switch (request.to()) {
            case EARLIEST -> to.apply(new OffsetTarget.Earliest());
            case LATEST -> to.apply(new OffsetTarget.Latest());
            case OFFSET -> to.apply(new OffsetTarget.At(offset(request)));
            case SHIFT -> to.apply(new OffsetTarget.Shift(offset(request)));
            case TIME -> to.apply(new OffsetTarget.Since(timestampMs(request)));
            case HISTORY ->
                    ResetPlan.fromHistory(
                            cluster,
                            group,
                            selected,
                            GroupResource.history(call, id),
                            timestampMs(request));
        };
    }

    private static long offset(ResetOffsetsRequest request) {
        return ApiException.required(request.offset(), "offset");
    }

    private static long timestampMs(ResetOffsetsRequest request) {
        return ApiException.required(request.timestampMs(), "timestampMs");
    }

    private static List<TopicPartition> select(ApiCall call, ResetOffsetsRequest request) {
        var topic = request.topic();
        if (topic == null) {
            return List.of();
        }
        call.authorize(AclOperation.DESCRIBE, Resource.topic(topic), ApiKeys.LIST_OFFSETS);
        request.partitions().forEach(partition -> call.leader(topic, partition));
        var selected = Set.copyOf(request.partitions());
        return call.partitions(topic).stream()
                .filter(partition -> selected.isEmpty() || selected.contains(partition.partition()))
                .toList();
    }
}
