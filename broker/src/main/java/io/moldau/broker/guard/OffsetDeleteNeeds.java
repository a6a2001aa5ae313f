package io.moldau.broker.guard;

import static io.moldau.broker.guard.Checks.all;
import static io.moldau.broker.guard.Checks.each;
import static io.moldau.broker.guard.Checks.group;
import static io.moldau.broker.guard.Checks.needs;
import static io.moldau.broker.guard.Checks.topic;
import static org.apache.kafka.common.acl.AclOperation.DELETE;
import static org.apache.kafka.common.acl.AclOperation.READ;

import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetDeleteResponseData;
import org.apache.kafka.common.message.OffsetDeleteResponseData.OffsetDeleteResponsePartition;
import org.apache.kafka.common.message.OffsetDeleteResponseData.OffsetDeleteResponseTopic;
import org.apache.kafka.common.protocol.Errors;

/// OffsetDelete requires DELETE on the group and READ on each topic.
final class OffsetDeleteNeeds {
    private OffsetDeleteNeeds() {}

    static Check<OffsetDeleteRequestData, OffsetDeleteResponseData> check() {
        return all(
                needs(DELETE, group(OffsetDeleteRequestData::groupId)),
                each(
                        READ,
                        OffsetDeleteRequestData::topics,
                        topic(each -> each.name()),
                        OffsetDeleteResponseData::topics,
                        (_, refused, error) -> refusal(refused, error)));
    }

    /// Builds partition-level errors. The handler's own error response has only a group-level error
    /// and no topics.
    private static OffsetDeleteResponseData refusal(OffsetDeleteRequestData request, Errors error) {
        var response = new OffsetDeleteResponseData();
        for (var topic : request.topics()) {
            var refused = new OffsetDeleteResponseTopic().setName(topic.name());
            for (var partition : topic.partitions()) {
                refused.partitions()
                        .add(
                                new OffsetDeleteResponsePartition()
                                        .setPartitionIndex(partition.partitionIndex())
                                        .setErrorCode(error.code()));
            }
            response.topics().add(refused);
        }
        return response;
    }
}
