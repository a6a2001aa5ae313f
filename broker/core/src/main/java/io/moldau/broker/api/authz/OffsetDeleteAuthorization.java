package io.moldau.broker.api.authz;

import static io.moldau.broker.api.authz.AuthorizationChecks.all;
import static io.moldau.broker.api.authz.AuthorizationChecks.group;
import static io.moldau.broker.api.authz.AuthorizationChecks.require;
import static io.moldau.broker.api.authz.AuthorizationChecks.requireForEach;
import static io.moldau.broker.api.authz.AuthorizationChecks.topic;
import static org.apache.kafka.common.acl.AclOperation.DELETE;
import static org.apache.kafka.common.acl.AclOperation.READ;

import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetDeleteResponseData;
import org.apache.kafka.common.message.OffsetDeleteResponseData.OffsetDeleteResponsePartition;
import org.apache.kafka.common.message.OffsetDeleteResponseData.OffsetDeleteResponseTopic;
import org.apache.kafka.common.protocol.Errors;

/// OffsetDelete requires DELETE on the group and READ on each topic.
final class OffsetDeleteAuthorization {
    private OffsetDeleteAuthorization() {}

    static AuthorizationCheck<OffsetDeleteRequestData, OffsetDeleteResponseData> check() {
        return all(
                require(DELETE, group(OffsetDeleteRequestData::groupId)),
                (_, request, next) ->
                        next.apply(request)
                                .thenApply(OffsetDeleteAuthorization::withoutTopicsIfFailed),
                requireForEach(
                        READ,
                        OffsetDeleteRequestData::topics,
                        topic(each -> each.name()),
                        OffsetDeleteResponseData::topics,
                        (_, deniedRequest, error) -> errorResponse(deniedRequest, error)));
    }

    private static OffsetDeleteResponseData withoutTopicsIfFailed(
            OffsetDeleteResponseData response) {
        return response.errorCode() == Errors.NONE.code()
                ? response
                : new OffsetDeleteResponseData().setErrorCode(response.errorCode());
    }

    /// Builds partition-level errors. The handler's own error response has only a group-level error
    /// and no topics.
    private static OffsetDeleteResponseData errorResponse(
            OffsetDeleteRequestData request, Errors error) {
        var response = new OffsetDeleteResponseData();
        for (var topic : request.topics()) {
            var responseTopic = new OffsetDeleteResponseTopic().setName(topic.name());
            for (var partition : topic.partitions()) {
                responseTopic
                        .partitions()
                        .add(
                                new OffsetDeleteResponsePartition()
                                        .setPartitionIndex(partition.partitionIndex())
                                        .setErrorCode(error.code()));
            }
            response.topics().add(responseTopic);
        }
        return response;
    }
}
