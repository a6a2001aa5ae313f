package io.moldau.broker.admin.records;

import io.moldau.broker.admin.cluster.ApiCall;
import io.moldau.broker.admin.cluster.NodeQueries;
import io.moldau.broker.admin.model.StrayModel.DiscardedRecords;
import io.moldau.broker.admin.model.TopicModel.TopicRequest;
import io.moldau.broker.admin.route.ApiException;
import io.moldau.metadata.link.Pairs;
import io.moldau.proto.link.PairRole;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.NullMarked;

/// Deletes the records that all nodes have saved of a topic.
@NullMarked
public final class SavedRecordsDeletion {
    private SavedRecordsDeletion() {}

    public static DiscardedRecords run(ApiCall call, TopicRequest request) {
        var audit = new RecordAudit(call, "DiscardSavedRecords", request.topic());
        return audit.record(() -> {
            var link = call.image().links().pairLink();
            if (link != null
                    && (Pairs.is(link, PairRole.REJOINING) || Pairs.is(link, PairRole.PROMOTING))) {
                throw ApiException.of(
                        Errors.POLICY_VIOLATION,
                        "A failback or promotion is still saving records. Repeat this when it has ended.");
            }
            var cluster = call.cluster();
            var listed =
                    cluster.queryAll(call.image().nodes().keySet(), NodeQueries.STRAYS, request);
            SavedRecordsAccess.authorize(
                    call,
                    request.topic(),
                    listed.concat(NodeQueries.StraysReport::strays),
                    ApiKeys.DELETE_RECORDS);
            var results =
                    cluster.queryAll(listed.byNode().keySet(), NodeQueries.DISCARD_SAVED, request);
            int copies =
                    results.byNode().values().stream().mapToInt(DiscardedRecords::copies).sum();
            audit.with("copies", copies);
            var unavailable =
                    listed.unavailable().isEmpty() ? results.unavailable() : listed.unavailable();
            if (!unavailable.isEmpty()) {
                var node = unavailable.getFirst();
                throw ApiException.of(
                        Errors.BROKER_NOT_AVAILABLE,
                        "Deleted %s copies, but node %s may still have some. %s Repeat this when the node responds."
                                .formatted(copies, node.node(), node.reason()));
            }
            return new DiscardedRecords(copies);
        });
    }
}
