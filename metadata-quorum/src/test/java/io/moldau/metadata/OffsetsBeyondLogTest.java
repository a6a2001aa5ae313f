package io.moldau.metadata;

import static io.moldau.metadata.Images.after;
import static io.moldau.metadata.Images.id;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.metadata.MetadataCommand.CommitOffsets;
import io.moldau.metadata.MetadataCommand.EndTransaction;
import io.moldau.metadata.MetadataCommand.InitProducerId;
import io.moldau.metadata.MetadataCommand.RaiseFeatureLevel;
import io.moldau.metadata.MetadataCommand.TxnOffsetCommit;
import io.moldau.metadata.codec.SnapshotCodec;
import io.moldau.metadata.decision.ComparisonDecisions;
import io.moldau.metadata.election.LogRange;
import io.moldau.metadata.election.PossibleLoss;
import io.moldau.metadata.machine.MetadataState;
import io.moldau.metadata.share.ShareGroupImage;
import io.moldau.metadata.share.SharePartitionImage;
import io.moldau.metadata.share.SharePartitionImage.Range;
import io.moldau.metadata.share.SharePartitionImage.State;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The only replica of `t` returns with the first 10 records of leader epoch 0.
class OffsetsBeyondLogTest {
    private final MetadataState state = new MetadataState();

    @BeforeEach
    void createTopic() {
        var cluster = after(new RaiseFeatureLevel("", FeatureLevel.NEWEST), Images.cluster(1));
        state.restoreImage(after(Images.topic("t", 1, 1, 1), cluster));
    }

    private void loseRecords() {
        state.apply(Images.node(1, 2, null, false));
        var log = new LogRange(0, 10, 10, List.of(new LogRange.Epoch(0, 0)));
        state.apply(Images.report(1, "t", log, null, state.image()));
    }

    private static CommitOffsets commit(long offset, int leaderEpoch) {
        return commit(offset, leaderEpoch, 1);
    }

    private static CommitOffsets commit(long offset, int leaderEpoch, long nowMs) {
        var partitions = List.of(new PartitionCommit(0, offset, leaderEpoch, "note"));
        return new CommitOffsets(
                "g",
                nowMs,
                -1,
                List.of(new TopicCommits(id(1), "t", partitions)),
                MetadataCommand.ANY_COORDINATOR);
    }

    @ParameterizedTest
    @CsvSource({"20, 10", "7, 7"})
    void anOpenTransactionCommitsNoOffsetBeyondTheElectedLog(long offset, long expected) {
        var assigned = state.apply(new InitProducerId("id", 60_000, null, 1));
        var producer = ((Outcome.ProducerEpochAssigned) assigned).producer();
        state.apply(new TxnOffsetCommit("id", producer, true, commit(offset, -1).toBlock(), 1));
        loseRecords();

        state.apply(new EndTransaction("id", producer, true, true, 2));

        assertThat(state.offsets().get("g", "t", 0))
                .isEqualTo(new OffsetAndMetadata(expected, -1, "note", 1, -1, id(1)));
    }

    @Test
    void aSharePartitionForgetsTheLostRecordsThatItHadFinished() {
        var ranges = List.of(new Range(2, State.AVAILABLE, 1), new Range(12, State.FINISHED, 1));
        var group =
                ShareGroupImage.empty("s").with(id(1), 0, new SharePartitionImage(0, 0, 5, ranges));
        state.restoreImage(
                new ImageEdit(state.image())
                        .shareGroups(state.image().shareGroups().with(group))
                        .build());

        loseRecords();

        var kept = List.of(new Range(2, State.AVAILABLE, 1), new Range(3, State.FINISHED, 1));
        assertThat(state.image().shareGroups().group("s").partitions(id(1)).get(0))
                .isEqualTo(new SharePartitionImage(1, 0, 5, kept));
    }

    @ParameterizedTest
    @CsvSource({"20, 0, 10", "7, 0, 7", "20, 2, 20", "20, -1, 20"})
    void aLaterCommitIsLoweredIfItsEpochShowsThatItFollowsLostRecords(
            long offset, int leaderEpoch, long expected) {
        loseRecords();

        state.apply(commit(offset, leaderEpoch));

        assertThat(state.offsets().get("g", "t", 0).offset()).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"12, 2, 10", "7, 2, 7", "12, 0, 12"})
    void afterTheElectionOfAnAbandonedLogOnlyACommitFromTheOtherLogIsLowered(
            long offset, int leaderEpoch, long expected) throws IOException {
        loseRecords();
        state.apply(commit(14, 2));
        state.apply(Images.node(1, 3, null, false));
        var log = new LogRange(0, 15, 15, List.of(new LogRange.Epoch(0, 0))).asMissing();
        state.apply(Images.report(1, "t", log, null, state.image()));
        state.apply(new MetadataCommand.ElectLeaders(MetadataCommand.ElectionType.UNCLEAN, null));
        assertThat(state.offsets().get("g", "t", 0).offset()).isEqualTo(10);
        var snapshot = new ByteArrayOutputStream();
        SnapshotCodec.write(state, snapshot);
        SnapshotCodec.read(state, new ByteArrayInputStream(snapshot.toByteArray()));

        state.apply(commit(offset, leaderEpoch));

        assertThat(state.offsets().get("g", "t", 0).offset()).isEqualTo(expected);
    }

    @Test
    void aClientThatAlwaysCommitsAnOldEpochMakesProgressAfterALoss() {
        loseRecords();

        state.apply(commit(20, 0, 600_000));

        assertThat(state.offsets().get("g", "t", 0).offset()).isEqualTo(20);
    }

    @Test
    void noLaterCommitIsLoweredAfterAnElectionThatHasRuledOutALoss() {
        var result = Map.of(new PartitionId(id(1), 0), new PossibleLoss(10, 10, 2, 0, 1, true));
        state.restoreImage(ComparisonDecisions.withLosses(result, state.image()));

        state.apply(commit(20, 0));

        assertThat(state.offsets().get("g", "t", 0).offset()).isEqualTo(20);
    }
}
