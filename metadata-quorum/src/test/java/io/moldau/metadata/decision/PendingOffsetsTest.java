package io.moldau.metadata.decision;

import static io.moldau.metadata.Images.id;
import static io.moldau.metadata.Images.node;
import static io.moldau.metadata.Images.topic;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.MetadataCommand.CommitOffsets;
import io.moldau.metadata.MetadataCommand.DeleteGroup;
import io.moldau.metadata.MetadataCommand.DeleteOffsets;
import io.moldau.metadata.MetadataCommand.DeleteTopic;
import io.moldau.metadata.MetadataCommand.EndTransaction;
import io.moldau.metadata.MetadataCommand.ExpireOffsets;
import io.moldau.metadata.MetadataCommand.InitProducerId;
import io.moldau.metadata.MetadataCommand.RaiseFeatureLevel;
import io.moldau.metadata.MetadataCommand.TxnOffsetCommit;
import io.moldau.metadata.OffsetAndMetadata;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.PartitionCommit;
import io.moldau.metadata.PartitionId;
import io.moldau.metadata.ProducerEpoch;
import io.moldau.metadata.TopicCommits;
import io.moldau.metadata.TopicPartitions;
import io.moldau.metadata.codec.SnapshotCodec;
import io.moldau.metadata.machine.MetadataState;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PendingOffsetsTest {
    private static final long NONE = -1;
    private static final PartitionId FIRST = new PartitionId(id(1), 0);
    private static final PartitionId SECOND = new PartitionId(id(1), 1);

    private MetadataState state = atLevel(FeatureLevel.NEWEST);

    private static MetadataState atLevel(int level) {
        var state = new MetadataState();
        state.apply(node(1, 7, null));
        state.apply(topic("t", 1, 2, 1));
        state.apply(new RaiseFeatureLevel("", level));
        state.apply(new InitProducerId("x", 60_000, null, 1));
        state.apply(new InitProducerId("y", 60_000, null, 1));
        return state;
    }

    private static CommitOffsets commit(long offset, int... partitions) {
        var rows =
                IntStream.of(partitions)
                        .mapToObj(index -> new PartitionCommit(index, offset, 3, "at " + offset))
                        .toList();
        return new CommitOffsets("g", 5, -1, List.of(new TopicCommits(id(1), "t", rows)), -1);
    }

    private ProducerEpoch producer(String id) {
        return state.image().transactions().get(id).producer();
    }

    private void send(String id, long offset, int... partitions) {
        var block = commit(offset, partitions).toBlock();
        assertThat(state.apply(new TxnOffsetCommit(id, producer(id), true, block, 5)))
                .isInstanceOf(Outcome.Accepted.class);
    }

    private void end(String id, boolean isCommit) {
        assertThat(state.apply(new EndTransaction(id, producer(id), isCommit, true, 6)))
                .isInstanceOf(Outcome.Accepted.class);
    }

    private List<Long> offsets() {
        return IntStream.of(0, 1)
                .mapToObj(index -> state.offsets().get("g", "t", index))
                .map(found -> found == null ? NONE : found.offset())
                .toList();
    }

    private void restoreFromSnapshot() throws IOException {
        var out = new ByteArrayOutputStream();
        SnapshotCodec.write(state, out);
        state = new MetadataState();
        SnapshotCodec.read(state, new ByteArrayInputStream(out.toByteArray()));
    }

    @Test
    void aLaterCommitWinsAndItsPartitionStaysUnstable() throws IOException {
        // given
        send("x", 10, 0, 1);
        state.apply(commit(20, 0));
        restoreFromSnapshot();
        var unstable = state.image().transactions().unstablePartitions("g");

        // when
        end("x", true);

        // then
        assertThat(unstable).containsExactlyInAnyOrder(FIRST, SECOND);
        assertThat(offsets()).containsExactly(20L, 10L);
        assertThat(state.offsets().get("g", "t", 1))
                .isEqualTo(new OffsetAndMetadata(10, 3, "at 10", 5, -1, id(1)));
    }

    @Test
    void aPendingOffsetThatIsSentAfterTheCommitWins() {
        // given
        send("x", 10, 0);
        state.apply(commit(20, 0));
        send("x", 15, 0);

        // when
        end("x", true);

        // then
        assertThat(offsets()).containsExactly(15L, NONE);
    }

    @Test
    void anOffsetDeletionDropsThePendingOffset() {
        // given
        send("x", 10, 0, 1);
        state.apply(new DeleteOffsets("g", List.of(new TopicPartitions("t", List.of(0))), -1));
        var unstable = state.image().transactions().unstablePartitions("g");

        // when
        end("x", true);

        // then
        assertThat(unstable).containsExactly(SECOND);
        assertThat(offsets()).containsExactly(NONE, 10L);
    }

    @Test
    void aGroupDeletionDropsAllPendingOffsets() {
        // given
        send("x", 10, 0, 1);
        state.apply(new DeleteGroup("g", -1));

        // when
        end("x", true);

        // then
        assertThat(state.offsets().groups()).isEmpty();
    }

    @Test
    void theExpiryOfAGroupKeepsItsPendingOffsets() {
        // given
        send("x", 10, 0, 1);
        state.apply(new ExpireOffsets("g", List.of(), true, -1));

        // when
        end("x", true);

        // then
        assertThat(offsets()).containsExactly(10L, 10L);
    }

    @Test
    void aRecreatedTopicGetsNoPendingOffsetOfTheDeletedOne() {
        // given
        send("x", 10, 0);
        state.apply(new DeleteTopic(id(1)));
        state.apply(topic("t", 2, 2, 1));

        // when
        end("x", true);

        // then
        assertThat(offsets()).containsExactly(NONE, NONE);
    }

    @ParameterizedTest
    @CsvSource({"x, y, true, 20", "y, x, true, 20", "y, x, false, 10", "x, y, false, 10"})
    void theOffsetSentLastWinsAmongCommittedTransactions(
            String first, String second, boolean yCommits, long expected) throws IOException {
        // given
        send("x", 10, 0);
        send("y", 20, 0);
        restoreFromSnapshot();

        // when
        end(first, first.equals("x") || yCommits);
        end(second, second.equals("x") || yCommits);

        // then
        assertThat(offsets()).containsExactly(expected, NONE);
    }

    @Test
    void aTransactionKeepsOneOffsetForEachPartition() {
        // when
        IntStream.range(0, 100).forEach(offset -> send("x", offset, 0, 1));

        // then
        assertThat(state.image().transactions().get("x").pendingCommits("g")).hasSize(1);
    }

    @Test
    void level4HasTheOutcomeOfThePreviousRelease() {
        // given
        state = atLevel(4);
        send("x", 10, 0);
        state.apply(commit(20, 0));

        // when
        end("x", true);

        // then
        assertThat(offsets()).containsExactly(10L, NONE);
    }

    @Test
    void anOffsetFromLevel4LosesAgainstALaterTransactionAtLevel5() throws IOException {
        // given
        state = atLevel(4);
        send("x", 10, 0, 1);
        restoreFromSnapshot();
        state.apply(new RaiseFeatureLevel("", FeatureLevel.ORDERED_TRANSACTIONS.number()));
        send("y", 20, 0);
        end("y", true);

        // when
        end("x", true);

        // then
        assertThat(offsets()).containsExactly(20L, 10L);
    }
}
