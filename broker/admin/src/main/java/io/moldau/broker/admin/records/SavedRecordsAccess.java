package io.moldau.broker.admin.records;

import io.moldau.broker.acl.Resource;
import io.moldau.broker.admin.cluster.ApiCall;
import io.moldau.broker.admin.cluster.NodeQueries;
import io.moldau.broker.admin.model.StrayModel.StrayRecordsRequest;
import io.moldau.broker.admin.model.StrayModel.TopicStray;
import io.moldau.broker.admin.model.TopicModel.TopicRequest;
import io.moldau.broker.admin.route.ApiException;
import java.util.List;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.NullMarked;

/// Protects the saved records that have outlasted their topic. The ACLs of its name may now be
/// meant for another topic, so they also need `Alter` on the cluster, which can grant any access.
@NullMarked
final class SavedRecordsAccess {
    private SavedRecordsAccess() {}

    static void authorizeRead(ApiCall call, StrayRecordsRequest request) {
        var strays =
                call.query(request.node(), NodeQueries.STRAYS, new TopicRequest(request.topic()))
                        .strays();
        authorize(
                call,
                request.topic(),
                strays.stream().filter(stray -> stray.name().equals(request.name())).toList(),
                ApiKeys.FETCH);
    }

    /// @param key the corresponding Kafka request
    static void authorize(ApiCall call, String name, List<TopicStray> strays, ApiKeys key) {
        var topic = call.image().topic(name);
        var id = topic == null ? "" : topic.id().toString();
        if (strays.stream()
                .map(TopicStray::saved)
                .allMatch(saved -> saved == null || saved.topicId().equals(id))) {
            return;
        }
        try {
            call.authorize(AclOperation.ALTER, Resource.CLUSTER, key);
        } catch (ApiException denied) {
            throw denied.is(Errors.CLUSTER_AUTHORIZATION_FAILED)
                    ? ApiException.of(
                            Errors.CLUSTER_AUTHORIZATION_FAILED,
                            "%s That is needed because some records were saved from a topic %s that has been deleted since."
                                    .formatted(denied.getMessage(), name))
                    : denied;
        }
    }
}
