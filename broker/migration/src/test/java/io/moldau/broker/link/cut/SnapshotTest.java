package io.moldau.broker.link.cut;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.metadata.link.Links;
import io.moldau.proto.link.CutResponse;
import io.moldau.proto.link.LinkedTopic;
import io.moldau.proto.link.Progress;
import java.util.List;
import java.util.Map;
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
}
