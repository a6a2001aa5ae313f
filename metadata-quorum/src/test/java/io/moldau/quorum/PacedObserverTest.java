package io.moldau.quorum;

import static io.moldau.metadata.Images.node;
import static io.moldau.metadata.Images.topic;
import static io.moldau.quorum.TestCluster.TIMEOUT;
import static io.moldau.quorum.TestCluster.commit;
import static io.moldau.quorum.TestCluster.submitAndWait;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.quorum.TestCluster.Node;
import io.moldau.quorum.replication.ObserverFeed;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.server.raftlog.RaftLogBase;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// One voter and its observers.
@Timeout(90)
class PacedObserverTest {
    private static final int SNAPSHOT_THRESHOLD = 20_000;

    @TempDir Path temp;
    private TestCluster cluster;
    private Node leader;
    private Node observer;
    private long offset;

    private void start(int snapshotThreshold) {
        cluster = new TestCluster(temp, Optional.empty(), snapshotThreshold).bootstrap(1);
        leader = cluster.leader();
        submitAndWait(leader, node(1, 1, null));
        submitAndWait(leader, topic("t", 1, 1, 1));
        observer = cluster.join(cluster.addNode(2), false);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private static ConditionFactory soon() {
        return await().atMost(TIMEOUT).pollInterval(Duration.ofMillis(2)).pollInSameThread();
    }

    private static long offsetOn(Node node) {
        var committed = node.quorum().offsets().get("g", "t", 0);
        return committed == null ? -1 : committed.offset();
    }

    /// Returns when the observer has acknowledged a commit while its log could not be synced. An
    /// attempt fails while the observer has no stream, or if it coincides with the observer's turn.
    private void commitWithoutSync() {
        soon().until(() -> {
            observer.disk.release();
            long index = leader.quorum().committedIndex();
            soon().until(() -> observer.quorum().committedIndex() >= index);
            observer.disk.holdLog();
            return observer.quorum()
                    .submit(commit("g", 0, ++offset))
                    .thenApply(_ -> true)
                    .completeOnTimeout(false, 500, TimeUnit.MILLISECONDS)
                    .join();
        });
    }

    @Test
    void anObserverAcknowledgesItsOwnCommitBeforeItWritesIt() {
        start(SNAPSHOT_THRESHOLD);

        commitWithoutSync();

        var quorum = observer.quorum();
        assertThat(offsetOn(observer)).isEqualTo(offset);
        assertThat(quorum.appliedIndex()).isGreaterThan(quorum.committedIndex());
        // Files store the image's index, and are discarded if the log does not reach it.
        assertThat(quorum.image().appliedIndex()).isLessThanOrEqualTo(quorum.committedIndex());
    }

    @Test
    void anObserverThatLosesPowerStartsWithTheCommitsThatItHadNotWritten() {
        start(SNAPSHOT_THRESHOLD);
        commitWithoutSync();

        observer.losePower();
        observer.restart();

        assertThat(offsetOn(observer)).isEqualTo(offset);
    }

    @Test
    void commitsCostAnObserverOneSyncPerRound() {
        start(SNAPSHOT_THRESHOLD);
        commitWithoutSync();
        observer.disk.release();
        // An append holds the log's lock. A real sync lasts longer than an append, whereas a sync
        // that takes no time can follow each of its entries.
        var log =
                (RaftLogBase) new ReplicaSampler(observer.quorum()).node().division().getRaftLog();
        observer.disk.duringEachLogSync(() -> log.readLock().close());
        long syncsBefore = observer.disk.logSyncs();
        long startNanos = System.nanoTime();

        for (int i = 0; i < 100; i++) {
            submitAndWait(i % 2 == 0 ? leader : observer, commit("g", 0, ++offset));
        }
        submitAndWait(leader, commit("g", 0, ++offset));
        soon().until(() -> offsetOn(observer) == offset);

        long rounds =
                TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos)
                        / ObserverFeed.ROUND_MS;
        // Ratis's log writer may start to sync before it has all entries of an append.
        assertThat(observer.disk.logSyncs() - syncsBefore).isLessThanOrEqualTo(2 * (rounds + 2));
    }

    @Test
    void anObserverReceivesNoEntryBeforeItIsCommitted() {
        start(SNAPSHOT_THRESHOLD);
        commitWithoutSync();
        observer.disk.release();
        leader.disk.holdLog();

        var created = leader.quorum().submit(topic("u", 2, 1, 1));

        soon().during(Duration.ofMillis(2 * ObserverFeed.ROUND_MS))
                .until(() ->
                        observer.quorum().status().observers().getFirst().logEndOffset()
                                <= leader.quorum().committedIndex() + 1);
        leader.disk.release();
        created.join();
        soon().until(() -> observer.quorum().image().topic("u") != null);
    }

    @Test
    void anObserverThatCommitsWithoutPauseWritesSnapshots() {
        start(10);
        commitWithoutSync();
        observer.disk.release();
        var sampler = new ReplicaSampler(observer.quorum());
        long before = observer.quorum().appliedIndex();

        soon().until(() -> {
            submitAndWait(observer, commit("g", 0, ++offset));
            return sampler.sample().filter(now -> now.snapshotIndex() > before + 30).isPresent();
        });

        observer.losePower();
        observer.restart();
        assertThat(offsetOn(observer)).isEqualTo(offset);
    }

    @Test
    void anObserverThatWasBrieflyAwayCatchesUpFromTheLog() {
        start(20);
        for (int i = 0; i < 4; i++) { // They make the snapshot larger than the later entries.
            submitAndWait(leader, topic("large-" + i, 10 + i, 500, 1));
        }
        awaitNextSnapshot(leader);
        submitAndWait(leader, topic("u", 2, 1, 1));
        soon().until(() -> observer.quorum().image().topic("u") != null);
        long lastOfObserver = observer.quorum().committedIndex();
        observer.kill();
        leader.kill(); // A new term closes the segment, which can then be purged.
        leader.restart();

        awaitNextSnapshot(leader);
        submitAndWait(leader, commit("g", 0, ++offset));

        var restarted = new ReplicaSampler(leader.quorum()).sample().orElseThrow();
        assertThat(restarted.log().getFirst().index()).isLessThanOrEqualTo(lastOfObserver);
        observer.restart();
        assertThat(offsetOn(observer)).isEqualTo(offset);
    }

    private void awaitNextSnapshot(Node node) {
        var machine = new ReplicaSampler(node.quorum()).node().division().getStateMachine();
        long before = node.quorum().appliedIndex();
        for (int i = 0; i < 20; i++) {
            submitAndWait(node, commit("g", 0, ++offset));
        }
        soon().until(() -> {
            var latest = machine.getLatestSnapshot();
            return latest != null && latest.getIndex() > before;
        });
    }

    /// The joint membership cannot be committed without the observer.
    @Test
    void aPromotedObserverSyncsEachEntryBeforeItIsCommitted() {
        start(SNAPSHOT_THRESHOLD);
        commitWithoutSync();
        observer.disk.release();

        leader.quorum().membership().promote(observer.member()).join();

        submitAndWait(observer, commit("g", 0, ++offset));
        long index = observer.quorum().appliedIndex();
        assertThat(observer.quorum().committedIndex()).isGreaterThanOrEqualTo(index);
    }

    @Test
    void theHeartbeatsOfAnObserverHaveOnlyTheVotersCommitIndexes() {
        start(SNAPSHOT_THRESHOLD);
        var other = cluster.join(cluster.addNode(3), false);
        commitWithoutSync();
        observer.disk.release();

        submitAndWait(leader, topic("u", 2, 1, 1));
        long index = leader.quorum().appliedIndex();

        var known = observer.quorum();
        soon().until(() -> known.commitIndexes().get(leader.member().directoryId()) >= index);
        assertThat(known.commitIndexes().getOrDefault(other.member().directoryId(), -1L))
                .isLessThan(index);
    }

    @Test
    void anObserverKnowsHowLongTheLeaderHasBeenSilent() {
        start(SNAPSHOT_THRESHOLD);
        var membership = observer.quorum().membership();
        assertThat(membership.leaderSilenceMs()).isLessThan(TIMEOUT.toMillis());

        leader.kill();

        soon().until(() -> membership.leaderSilenceMs() > 2_000);
    }
}
