package io.moldau.broker.group;

import static io.moldau.broker.group.ClassicGroupClient.resultOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.broker.deadletter.DeadLetter;
import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.MetadataCommand.CommitOffsets;
import io.moldau.metadata.MetadataCommand.ExpireOffsets;
import io.moldau.metadata.MetadataCommand.InitProducerId;
import io.moldau.metadata.MetadataCommand.RaiseFeatureLevel;
import io.moldau.metadata.MetadataCommand.TxnOffsetCommit;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.PartitionCommit;
import io.moldau.metadata.TopicCommits;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/// The expiry of committed offsets and of empty groups.
class OffsetExpiryTest {
    private static final long WEEK_MS = TimeUnit.DAYS.toMillis(7);

    @AutoClose private final GroupCoordinatorFixture fixture = new GroupCoordinatorFixture(1, 3);
    private final InMemoryMetadataStore store = fixture.store;
    private final GroupCoordinator groups = fixture.start(1);

    @Test
    void anEmptyGroupAndItsOffsetsExpireAfterTheRetentionPeriod() {
        // given
        var joined = resultOf(client().join("orders", 10_000));
        resultOf(client().sync("orders", joined));
        resultOf(client().commit("orders", 42, -1, joined.memberId(), joined.generation()));
        resultOf(client().leave("orders", joined.memberId()));

        // when
        expire(WEEK_MS - 60_000);
        var before = store.offsets().all("orders");
        expire(WEEK_MS + 60_000);

        // then
        assertThat(before).hasSize(1);
        assertThat(store.offsets().all("orders")).isEmpty();
        assertThat(store.image().group("orders")).isNull();
        assertThat(store.applied())
                .as("below the feature level")
                .noneMatch(ExpireOffsets.class::isInstance);
    }

    @Test
    void offsetsOfAClientWithoutAGroupExpireAWeekAfterTheCommit() {
        // given
        resultOf(client().commit("simple", 42, -1, "", -1));

        // when
        expire(WEEK_MS + 60_000);

        // then
        assertThat(store.offsets().groups()).isEmpty();
    }

    @Test
    void theProgressOfARedriveDoesNotExpire() {
        // given
        var progress = DeadLetter.progressGroup("workers");
        resultOf(client().commit(progress, 42, -1, "", -1));
        resultOf(client().commit("simple", 42, -1, "", -1));

        // when
        expire(2 * WEEK_MS);

        // then
        assertThat(store.offsets().groups()).containsExactly(progress);
    }

    @Test
    void aPendingTransactionalOffsetKeepsItsPartitionAndGroupFromExpiring() {
        // given
        store.apply(new RaiseFeatureLevel("", FeatureLevel.NEWEST));
        resultOf(client().commit("simple", 42, -1, "", -1));
        var producer =
                ((Outcome.ProducerEpochAssigned)
                                store.apply(new InitProducerId("x", 60_000, null, 1)))
                        .producer();
        var pending =
                new CommitOffsets(
                        "simple", fixture.clock.wallMs(), -1, client().topics(43, -1), -1);
        store.apply(new TxnOffsetCommit("x", producer, true, pending.toBlock(), 1));

        // when
        expire(WEEK_MS + 60_000);

        // then
        assertThat(store.offsets().all("simple")).hasSize(1);
        assertThat(store.image().transactions().hasPendingOffsets("simple")).isTrue();
    }

    @Test
    void offsetsExpireAtTheirExplicitExpireTimestamp() {
        // given
        var commit =
                new CommitOffsets(
                        "simple",
                        fixture.clock.wallMs(),
                        fixture.clock.wallMs() + 1_000,
                        client().topics(42, -1),
                        -1);
        resultOf(groups.commit(commit, "", Optional.empty(), -1, true));

        // when
        expire(2_000);

        // then
        assertThat(store.offsets().groups()).isEmpty();
    }

    @Test
    void offsetsOfSubscribedTopicsNeverExpire() {
        // given
        var joined = resultOf(client().join("orders", 10_000));
        resultOf(client().sync("orders", joined));
        resultOf(client().commit("orders", 42, -1, joined.memberId(), joined.generation()));

        // when
        expire(2 * WEEK_MS);

        // then
        assertThat(store.offsets().all("orders")).hasSize(1);
    }

    @Test
    void offsetsOfAnUnsubscribedTopicExpire() {
        // given
        store.apply(new RaiseFeatureLevel("", FeatureLevel.NEWEST));
        var other = store.withTopic("u", 1);
        var joined = resultOf(client().join("orders", 10_000));
        resultOf(client().sync("orders", joined));
        var commits =
                List.of(
                        client().topics(42, -1).getFirst(),
                        new TopicCommits(other, "u", List.of(new PartitionCommit(0, 7, -1, ""))));
        resultOf(
                groups.commit(
                        new CommitOffsets("orders", fixture.clock.wallMs(), -1, commits, -1),
                        joined.memberId(),
                        Optional.empty(),
                        joined.generation(),
                        true));

        // when
        expire(WEEK_MS + 60_000);

        // then
        assertThat(store.offsets().all("orders")).hasSize(1);
        assertThat(store.offsets().get("orders", "t", 0).offset()).isEqualTo(42);
        assertThat(store.offsets().expired().get("orders", "u", 0).offset()).isEqualTo(7);
    }

    @Test
    void aRetriedExpiryOfAGroupKeepsItsOffsets() {
        // given
        store.apply(new RaiseFeatureLevel("", FeatureLevel.NEWEST));
        resultOf(client().commit("simple", 42, -1, "", -1));
        store.hold();
        expire(WEEK_MS + 60_000);

        // when
        store.dropInFlight();
        store.release();

        // then
        await().until(() -> store.offsets().groups().isEmpty());
        assertThat(store.offsets().expired().get("simple", "t", 0).offset()).isEqualTo(42);
    }

    /// Classic bug 15, KAFKA-13636: offsets expired during a rebalance, when the group appeared to
    /// have no subscriptions.
    @Test
    void offsetsDoNotExpireWhileTheGroupRebalances() {
        // given
        var joined = resultOf(client().join("orders", 10_000));
        resultOf(client().sync("orders", joined));
        resultOf(client().commit("orders", 42, -1, joined.memberId(), joined.generation()));
        var second = client().join("orders", 10_000);
        awaitState("orders", "PreparingRebalance");

        // when
        expire(2 * WEEK_MS);

        // then
        assertThat(second).isNotDone();
        assertThat(store.offsets().all("orders")).hasSize(1);
    }

    @Test
    void offsetsDoNotExpireWhileACommitIsInFlight() {
        // given
        resultOf(client().commit("simple", 42, -1, "", -1));
        fixture.wallAheadMs.set(WEEK_MS + 60_000);
        store.hold();
        var renewed = client().commit("simple", 43, -1, "", -1);
        await().until(() -> store.heldCount() == 1);

        // when
        expire(WEEK_MS + 60_000);
        store.release();

        // then
        assertThat(resultOf(renewed)).isInstanceOf(Outcome.Accepted.class);
        assertThat(store.offsets().get("simple", "t", 0).offset()).isEqualTo(43);
    }

    /// Runs the offset expiry as if `aheadMs` had elapsed, and waits for it to complete.
    private void expire(long aheadMs) {
        fixture.expireOffsets(aheadMs, groups);
    }

    private void awaitState(String group, String state) {
        await().until(() -> resultOf(groups.describe(group)).orElseThrow().state().equals(state));
    }

    private ClassicGroupClient client() {
        return fixture.client(groups);
    }
}
