package io.moldau.chaos.differential;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.message.DescribeLogDirsRequestData;
import org.apache.kafka.common.message.DescribeLogDirsRequestData.DescribableLogDirTopic;
import org.apache.kafka.common.message.DescribeLogDirsResponseData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderPartition;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderTopic;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.ListOffsetsRequest;

/// Sends the requests whose responses depend on where a partition's records are to partition 0 of a
/// topic on two nodes.
final class TieredPartitionProbe implements AutoCloseable {
    /// The last version that has topic names.
    private static final short FETCH_VERSION = 12;

    private static final int REMOTE_WAIT_MS = 5_000;
    private static final int LAST_EPOCH = 4;

    private final List<RawClientConnection> nodes;
    private final long baseTimestampMs;

    /// @param baseTimestampMs the time from which requests and responses count timestamps
    TieredPartitionProbe(List<Integer> ports, long baseTimestampMs) {
        this.nodes = ports.stream().map(port -> new RawClientConnection(port, "probe")).toList();
        this.baseTimestampMs = baseTimestampMs;
    }

    Map<String, String> responses(String topic, int leaderId) {
        var leader = nodes.get(leaderId - 1);
        var follower = nodes.get(2 - leaderId);
        var responses = new LinkedHashMap<String, String>();
        for (long special = -1; special >= -6; special--) {
            responses.put("ListOffsets " + special, format(listOffsets(leader, topic, special)));
        }
        for (long ms : List.of(0L, 15L, 35L, 85L, 125L, 500L, 501L)) {
            responses.put(
                    "ListOffsets at " + ms,
                    format(listOffsets(leader, topic, baseTimestampMs + ms)));
        }
        for (int epoch = 0; epoch <= LAST_EPOCH; epoch++) {
            responses.put("OffsetForLeaderEpoch " + epoch, endOffset(leader, topic, epoch));
        }
        long end = listOffsets(leader, topic, ListOffsetsRequest.LATEST_TIMESTAMP).offset();
        for (long offset : List.of(0L, 4L, 6L, 7L, 11L, 12L, 13L, 14L, 15L)) {
            responses.put("Fetch " + offset, fetch(leader, topic, offset, end));
        }
        responses.put("follower Fetch 7", fetch(follower, topic, 7, end));
        responses.put("DescribeLogDirs", logDirs(leader, topic));
        responses.put("follower DescribeLogDirs", logDirs(follower, topic));
        return responses;
    }

    private static ApiMessage send(RawClientConnection node, ApiMessage request) {
        var key = ApiKeys.forId(request.apiKey());
        return node.sendAndReceive(
                key, request, key == ApiKeys.FETCH ? FETCH_VERSION : key.latestVersion(false));
    }

    private static ListOffsetsPartitionResponse listOffsets(
            RawClientConnection node, String topic, long timestamp) {
        var query =
                new ListOffsetsTopic()
                        .setName(topic)
                        .setPartitions(List.of(new ListOffsetsPartition().setTimestamp(timestamp)));
        var request =
                new ListOffsetsRequestData()
                        .setReplicaId(-1)
                        .setTimeoutMs(REMOTE_WAIT_MS)
                        .setTopics(List.of(query));
        var response = (ListOffsetsResponseData) send(node, request);
        return response.topics().getFirst().partitions().getFirst();
    }

    private String format(ListOffsetsPartitionResponse result) {
        return "%s offset=%s epoch=%s time=%s"
                .formatted(
                        Errors.forCode(result.errorCode()),
                        result.offset(),
                        result.leaderEpoch(),
                        result.timestamp() < 0 ? -1 : result.timestamp() - baseTimestampMs);
    }

    private static String endOffset(RawClientConnection node, String topic, int epoch) {
        var request = new OffsetForLeaderEpochRequestData().setReplicaId(-1);
        request.topics()
                .add(
                        new OffsetForLeaderTopic()
                                .setTopic(topic)
                                .setPartitions(
                                        List.of(
                                                new OffsetForLeaderPartition()
                                                        .setLeaderEpoch(epoch))));
        var response = (OffsetForLeaderEpochResponseData) send(node, request);
        var result = response.topics().find(topic).partitions().getFirst();
        return "%s epoch=%s end=%s"
                .formatted(
                        Errors.forCode(result.errorCode()),
                        result.leaderEpoch(),
                        result.endOffset());
    }

    private static String fetch(RawClientConnection node, String topic, long offset, long end) {
        var partition = new FetchPartition().setFetchOffset(offset).setPartitionMaxBytes(1);
        var request =
                new FetchRequestData()
                        .setMinBytes(1)
                        .setMaxWaitMs(offset < end ? REMOTE_WAIT_MS : 0)
                        .setTopics(
                                List.of(
                                        new FetchTopic()
                                                .setTopic(topic)
                                                .setPartitions(List.of(partition))));
        var response = (FetchResponseData) send(node, request);
        var result = response.responses().getFirst().partitions().getFirst();
        var batches = FetchResponse.recordsOrFail(result).batches().iterator();
        var first = batches.hasNext() ? batches.next() : null;
        return "%s start=%s stable=%s end=%s first=%s"
                .formatted(
                        Errors.forCode(result.errorCode()),
                        result.logStartOffset(),
                        result.lastStableOffset(),
                        result.highWatermark(),
                        first == null
                                ? "none"
                                : first.baseOffset() + "@" + first.partitionLeaderEpoch());
    }

    private static String logDirs(RawClientConnection node, String topic) {
        var request = new DescribeLogDirsRequestData();
        request.topics()
                .add(new DescribableLogDirTopic().setTopic(topic).setPartitions(List.of(0)));
        var response = (DescribeLogDirsResponseData) send(node, request);
        return response.results().getFirst().topics().toString();
    }

    @Override
    public void close() {
        nodes.forEach(RawClientConnection::close);
    }
}
