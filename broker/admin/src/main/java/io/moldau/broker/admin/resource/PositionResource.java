package io.moldau.broker.admin.resource;

import io.moldau.broker.acl.Resource;
import io.moldau.broker.admin.cluster.ApiCall;
import io.moldau.broker.admin.cluster.LogOffsets;
import io.moldau.broker.admin.lag.LagDiagnosis;
import io.moldau.broker.admin.lag.PartitionFacts;
import io.moldau.broker.admin.model.GroupModel.GroupRequest;
import io.moldau.broker.admin.model.PositionModel.GroupPositions;
import io.moldau.broker.admin.model.PositionModel.PositionsRequest;
import io.moldau.broker.admin.records.PositionFinder;
import io.moldau.broker.admin.records.PositionFinder.Start;
import io.moldau.broker.admin.route.ApiException;
import java.util.List;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.NullMarked;

/// Selects the partitions in which a [PositionFinder] looks for the record that blocks a group.
@NullMarked
record PositionResource(LagExplainer explainer, PositionFinder finder) {
    GroupPositions find(ApiCall call, PositionsRequest request) {
        if ((request.topic() == null) != (request.partition() == null)) {
            throw ApiException.invalid("Set both 'topic' and 'partition', or neither.");
        }
        var diagnosis = explainer.diagnose(call, new GroupRequest(request.group())).diagnosis();
        List<Start> starts;
        if (StoredGroups.type(call, request.group()).equals(StoredGroups.SHARE)) {
            starts = List.of(); // Its delivery limit ends the attempts at a record.
        } else if (request.topic() != null && request.partition() != null) {
            var name = new TopicPartition(request.topic(), request.partition());
            starts = List.of(selected(call, diagnosis, name));
        } else {
            starts =
                    diagnosis.standing().stream()
                            .map(each -> startOf(each.facts(), each.isStuck()))
                            .toList();
        }
        return finder.find(call, request, starts);
    }

    private static Start selected(ApiCall call, LagDiagnosis diagnosis, TopicPartition name) {
        call.authorize(AclOperation.READ, Resource.topic(name.topic()), ApiKeys.FETCH);
        var _ = call.leader(name.topic(), name.partition());
        var known = diagnosis.factsOf(name);
        if (known.isPresent()) {
            return startOf(known.get(), true);
        }
        long start = LogOffsets.starts(call, List.of(name)).get(name);
        long end = LogOffsets.ends(call, List.of(name)).get(name);
        return new Start(name, null, start, start, end, null, true);
    }

    private static Start startOf(PartitionFacts facts, boolean isStuck) {
        var log = facts.log();
        if (log == null) {
            throw ApiException.of(
                    Errors.LEADER_NOT_AVAILABLE,
                    "The leader of %s is not available.".formatted(facts.name()));
        }
        var committed = facts.offset() == null ? null : (Long) facts.offset().offset();
        var readCommitted =
                facts.fetcher() == null ? null : (Boolean) facts.fetcher().readCommitted();
        return new Start(
                facts.name(),
                committed,
                log.start(),
                facts.position(log),
                Boolean.TRUE.equals(readCommitted) ? log.stable() : log.end(),
                readCommitted,
                isStuck);
    }
}
