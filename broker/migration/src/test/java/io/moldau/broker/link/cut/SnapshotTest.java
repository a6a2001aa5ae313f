package io.moldau.broker.link.cut;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.link.common.LinkException;
import io.moldau.metadata.link.Links;
import io.moldau.proto.link.CutResponse;
import io.moldau.proto.link.LinkedTopic;
import io.moldau.proto.link.Progress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.ListOffsetsResult.ListOffsetsResultInfo;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

class SnapshotTest {
    private static Links linksWith(long compactedFetches, long lostRecords) {
        return Links.EMPTY.with(
                LinkedTopic.newBuilder()
                        .setName("t")
                        .setSourceTopicId("id")
                        .setLostRecords(lostRecords)
                        .addProgress(Progress.newBuilder().setCompactedFetches(compactedFetches))
                        .build());
    }

    @Test
    void onlyGapsThatAreCopiedAfterTheRequestCount() {
        var topic = CutResponse.Topic.newBuilder().setName("t").setTopicId("id").build();
        var snapshot =
                new Snapshot(
                        1,
                        linksWith(3, 5),
                        CutResponse.getDefaultInstance(),
                        Map.of("t", topic),
                        List.of(),
                        Map.of(),
                        Map.of());

        assertThat(snapshot.topicsWithNewGaps(linksWith(3, 5))).isEmpty();
        assertThat(snapshot.topicsWithNewGaps(linksWith(4, 5))).containsExactly("t");
        assertThat(snapshot.topicsWithNewGaps(linksWith(3, 6))).containsExactly("t");
    }

    @Test
    void endFromALeaderBeforeThatOfTheSnapshotIsRejected() throws LinkException {
        assertThat(endFromLeaderInEpoch(4)).isEqualTo(10);
        assertThat(endFromLeaderInEpoch(5)).isEqualTo(10);
        assertThatThrownBy(() -> endFromLeaderInEpoch(3))
                .hasMessage("a former leader of t-0 in the primary still responds");
    }

    private static long endFromLeaderInEpoch(int epoch) throws LinkException {
        var name = new TopicPartition("t", 0);
        var topic = CutResponse.Topic.newBuilder().addLeaderEpochs(4).build();
        var listed = new ListOffsetsResultInfo(10, -1, Optional.of(epoch));
        return Snapshot.endsOf(Map.of("t", topic), Map.of(name, listed)).get(name);
    }
}
