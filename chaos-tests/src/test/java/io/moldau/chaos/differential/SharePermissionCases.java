package io.moldau.chaos.differential;

import static io.moldau.chaos.differential.AclGrant.group;
import static io.moldau.chaos.differential.AclGrant.topic;
import static io.moldau.chaos.differential.PermissionCase.forBoth;
import static io.moldau.chaos.differential.PermissionCase.needs;
import static org.apache.kafka.common.acl.AclOperation.DELETE;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE;
import static org.apache.kafka.common.acl.AclOperation.READ;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestPartition;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsRequestData.DeleteShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestGroup;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareGroupDescribeRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.jspecify.annotations.Nullable;

/// The requests of share groups, with the permissions that they need. Altering the offsets creates
/// the group and the share partitions that the following cases refer to.
final class SharePermissionCases {
    private static final String GROUP = "share";

    private SharePermissionCases() {}

    static List<PermissionCase> all() {
        var alter = needs(0, alterOffsets(), group(READ, GROUP), topic(READ, "shut"));
        var delete =
                new DeleteShareGroupOffsetsRequestData()
                        .setGroupId(GROUP)
                        .setTopics(
                                forBoth(name ->
                                        new DeleteShareGroupOffsetsRequestTopic()
                                                .setTopicName(name)));
        var join =
                new ShareGroupHeartbeatRequestData()
                        .setGroupId(GROUP)
                        .setMemberId("m")
                        .setSubscribedTopicNames(forBoth(name -> name));
        return List.of(
                alter,
                needs(1, describeOffsets(null), group(DESCRIBE, GROUP), topic(DESCRIBE, "shut")),
                needs(
                        1,
                        describeOffsets(
                                forBoth(name ->
                                        new DescribeShareGroupOffsetsRequestTopic()
                                                .setTopicName(name)
                                                .setPartitions(List.of(0)))),
                        group(DESCRIBE, GROUP),
                        topic(DESCRIBE, "shut")),
                needs(0, delete, group(DELETE, GROUP), topic(READ, "shut")),
                alter,
                needs(
                        2,
                        ApiKeys.SHARE_FETCH,
                        SharePermissionCases::fetch,
                        group(READ, GROUP),
                        topic(READ, "shut")),
                needs(
                        2,
                        new ShareAcknowledgeRequestData()
                                .setGroupId(GROUP)
                                .setMemberId("unknown")
                                .setShareSessionEpoch(1),
                        group(READ, GROUP)),
                needs(1, join, group(READ, GROUP), topic(DESCRIBE, "shut")),
                needs(
                        1,
                        new ShareGroupDescribeRequestData()
                                .setGroupIds(List.of(GROUP, "open"))
                                .setIncludeAuthorizedOperations(true),
                        group(DESCRIBE, GROUP),
                        topic(DESCRIBE, "shut")));
    }

    /// Removes the fields in which [ShareGroupDifferences] lists a difference: the ids of topics
    /// whose offsets are altered.
    static Map<String, String> normalize(ApiKeys key, Map<String, String> fields) {
        var normalized = new TreeMap<String, String>();
        fields.forEach((path, value) -> {
            if (key == ApiKeys.ALTER_SHARE_GROUP_OFFSETS) {
                normalized.put(path.replaceFirst("/[^]]*\\]", "]"), value);
            } else {
                normalized.put(path, value);
            }
        });
        return normalized;
    }

    private static AlterShareGroupOffsetsRequestData alterOffsets() {
        var request = new AlterShareGroupOffsetsRequestData().setGroupId(GROUP);
        request.topics()
                .addAll(
                        forBoth(name ->
                                new AlterShareGroupOffsetsRequestTopic()
                                        .setTopicName(name)
                                        .setPartitions(
                                                List.of(
                                                        new AlterShareGroupOffsetsRequestPartition()))));
        return request;
    }

    private static DescribeShareGroupOffsetsRequestData describeOffsets(
            @Nullable List<DescribeShareGroupOffsetsRequestTopic> topics) {
        return new DescribeShareGroupOffsetsRequestData()
                .setGroups(
                        List.of(
                                new DescribeShareGroupOffsetsRequestGroup()
                                        .setGroupId(GROUP)
                                        .setTopics(topics)));
    }

    /// Acquires nothing, so that each attempt has the same response.
    private static ShareFetchRequestData fetch(Function<String, Uuid> ids) {
        var request = new ShareFetchRequestData().setGroupId(GROUP).setMemberId("m");
        for (var name : AuthorizerTestCluster.NAMES) {
            var topic = new ShareFetchRequestData.FetchTopic().setTopicId(ids.apply(name));
            topic.partitions().add(new ShareFetchRequestData.FetchPartition());
            request.topics().add(topic);
        }
        return request;
    }
}
