package io.moldau.metadata;

import static io.moldau.metadata.Images.id;
import static io.moldau.metadata.Images.node;
import static io.moldau.metadata.Images.topic;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.metadata.MetadataCommand.CommitOffsets;
import io.moldau.metadata.MetadataCommand.DeleteGroup;
import io.moldau.metadata.MetadataCommand.PartitionCommit;
import io.moldau.metadata.MetadataCommand.RaiseFeatureLevel;
import io.moldau.metadata.MetadataCommand.SaveGroup;
import io.moldau.metadata.MetadataCommand.TopicCommits;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class OffsetHistoryTest {
    private static final long MINUTE_MS = TimeUnit.MINUTES.toMillis(1);
    private static final PartitionId PARTITION = new PartitionId(id(1), 0);

    private final MetadataState state = new MetadataState();

    @BeforeEach
    void oneTopic() {
        state.apply(node(1, 1, null));
        state.apply(new RaiseFeatureLevel("", OffsetHistory.SINCE_LEVEL));
        state.apply(topic("t", 1, 3, 1));
    }

    private void commit(String group, long atMs, long offset) {
        var commits =
                new TopicCommits(id(1), "t", List.of(new PartitionCommit(0, offset, 4, "note")));
        state.apply(new CommitOffsets(group, atMs, -1, List.of(commits), -1));
    }

    private List<PastOffsets> past(String group) {
        return state.offsets().past(group);
    }

    private static PastOffsets place(long atMs, long offset) {
        return new PastOffsets(atMs, Map.of(PARTITION, offset));
    }

    @Test
    void knowsWhereAGroupWasAMinuteAgo() {
        for (int second = 0; second <= 130; second++) {
            commit("g", second * 1_000L, second);
        }

        assertThat(past("g")).containsExactly(place(0, 0), place(59_000, 59), place(118_000, 118));
        assertThat(past("h")).isEmpty();
    }

    @Test
    void knowsWhereTheLastMemberLeft() {
        commit("g", 0, 10);
        commit("g", 5_000, 20);

        state.apply(
                new SaveGroup(
                        new GroupImage("g", 3, "consumer", null, null, 6_000, List.of()), -1));
        commit("g", 9_000, 0); // An operator resets the offset.

        assertThat(past("g")).containsExactly(place(0, 10), place(5_000, 20));
    }

    @Test
    void aDeletedGroupCanBeHadBack() {
        commit("g", 0, 10);
        commit("g", 5_000, 20);

        state.apply(new DeleteGroup("g", -1));

        assertThat(state.offsets().groups()).isEmpty();
        assertThat(past("g").getLast()).isEqualTo(place(5_000, 20));
    }

    @Test
    void theLastHourIsKnownToTheMinuteAndTheLastWeekToSomeHours() {
        long week = TimeUnit.DAYS.toMinutes(7);
        for (long minute = 0; minute <= week; minute++) {
            commit("g", minute * MINUTE_MS, minute);
        }

        long nowMs = week * MINUTE_MS;
        var ages = past("g").stream().map(place -> (nowMs - place.atMs()) / MINUTE_MS).toList();
        assertThat(ages).hasSizeLessThanOrEqualTo(40);
        assertThat(ages.getFirst()).isEqualTo(week);
        for (int i = 1; i < ages.size(); i++) {
            long gap = ages.get(i - 1) - ages.get(i);
            assertThat(gap).isLessThanOrEqualTo(2 + ages.get(i - 1) * 2 / 3);
        }
    }

    @Test
    void theGroupThatWasQuietForLongestLosesItsOldestFirst() {
        var history = new OffsetHistory(400);
        history.add("quiet", OffsetBlock.of(new CommitOffsets("", 1, -1, List.of(), -1)));
        history.add("quiet", OffsetBlock.of(new CommitOffsets("", 2, -1, List.of(), -1)));
        history.add("busy", OffsetBlock.of(new CommitOffsets("", 3, -1, List.of(), -1)));

        history.add("busy", OffsetBlock.of(new CommitOffsets("", 4, -1, List.of(), -1)));

        assertThat(history.of("quiet")).extracting(PastOffsets::atMs).containsExactly(2L);
        assertThat(history.of("busy")).extracting(PastOffsets::atMs).containsExactly(3L, 4L);
    }

    @Test
    void comesBackFromASnapshot() throws IOException {
        commit("g", 0, 10);
        commit("h", 0, 10);
        commit("g", 2 * MINUTE_MS, 20);

        var out = new ByteArrayOutputStream();
        SnapshotCodec.write(state, out);
        var restored = new MetadataState();
        SnapshotCodec.read(restored, new ByteArrayInputStream(out.toByteArray()));
        var again = new ByteArrayOutputStream();
        SnapshotCodec.write(restored, again);

        assertThat(restored.offsets().past("g")).isEqualTo(past("g")).isNotEmpty();
        assertThat(again.toByteArray()).isEqualTo(out.toByteArray());
    }

    /// Older nodes could not read a snapshot that contains a history.
    @Test
    void aClusterOfMixedVersionsKeepsNone() {
        var young = new MetadataState();
        young.apply(node(1, 1, null));
        young.apply(topic("t", 1, 3, 1));
        var commits = new TopicCommits(id(1), "t", List.of(new PartitionCommit(0, 5, 4, "")));

        young.apply(new CommitOffsets("g", 0, -1, List.of(commits), -1));
        young.apply(new CommitOffsets("g", 2 * MINUTE_MS, -1, List.of(commits), -1));

        assertThat(young.offsets().past("g")).isEmpty();
    }
}
