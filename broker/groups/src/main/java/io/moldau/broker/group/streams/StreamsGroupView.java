package io.moldau.broker.group.streams;

import com.google.protobuf.ByteString;
import io.moldau.metadata.streams.StreamsMemberImage;
import io.moldau.metadata.streams.Topology;
import java.util.List;

/// A snapshot of a streams group for StreamsGroupDescribe and for metrics.
///
/// @param state Kafka's name for the group's state
/// @param topology has the partition counts of its internal topics unless the group is not ready
/// @param description see [StreamsGroupImage]
/// @param pendingMoves the number of tasks that wait for a warm-up
public record StreamsGroupView(
        String groupId,
        String state,
        int epoch,
        int assignmentEpoch,
        Topology topology,
        ByteString description,
        int pendingMoves,
        List<Member> members) {
    public static final String NOT_READY = "NotReady";

    public record Member(StreamsMemberImage image, TaskProgress progress) {}
}
