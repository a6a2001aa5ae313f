package io.moldau.quorum.replication;

import static io.moldau.metadata.Images.topic;
import static io.moldau.quorum.TestCluster.commit;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataCommand.FenceNode;
import io.moldau.metadata.codec.CommandCodec;
import io.moldau.quorum.submit.Submission;
import io.moldau.quorum.submit.SubmissionBatch;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ObserverFeedTest {
    private static final int OBSERVERS = 97;

    private static final class Observer implements ObserverFeed.Observer {
        long index = -1;
        int sends;

        @Override
        public void sendUpTo(long newIndex) {
            sends += newIndex > index ? 1 : 0;
            index = Math.max(index, newIndex);
        }
    }

    private final EmbeddedChannel time = new EmbeddedChannel();
    private final ObserverFeed feed = new ObserverFeed();
    private final List<Observer> observers =
            Stream.generate(Observer::new).limit(OBSERVERS).toList();
    private long index = -1;

    @BeforeEach
    void addObservers() {
        time.freezeTime();
        observers.forEach(observer -> feed.add(observer, time.eventLoop()));
    }

    private static ByteString batch(MetadataCommand... commands) {
        var submissions = new ArrayList<Submission>();
        for (var command : commands) {
            var encoded = CommandCodec.encode(command);
            submissions.add(new Submission(command, encoded, new CompletableFuture<>(), 0));
        }
        return new SubmissionBatch(1, 1, submissions).getContent();
    }

    private void commitEntry(ByteString... batches) {
        feed.onCommitted(++index, SubmissionBatch.entry(index - 1, List.of(batches)));
        time.runPendingTasks();
    }

    private void advance(long ms) {
        for (long step = 0; step < 8 * ms; step++) {
            time.advanceTimeBy(125, TimeUnit.MICROSECONDS);
            time.runPendingTasks();
        }
    }

    @Test
    void sendsAnEntryWithAnyOtherCommandToAllAtOnce() {
        commitEntry(batch(commit("g", 0, 1)), batch(commit("g", 0, 2), new FenceNode(1, 1)));
        assertThat(observers).allMatch(observer -> observer.index == 0);

        commitEntry(batch(topic("t", 1, 1, 1), commit("g", 0, 3)));
        assertThat(observers).allMatch(observer -> observer.index == 1);
    }

    @Test
    void sendsAMembershipToAllAtOnce() {
        feed.onCommitted(0, null);
        time.runPendingTasks();

        assertThat(observers).allMatch(observer -> observer.index == 0);
    }

    @Test
    void knowsTheLastUnpacedEntryBeforeTheEventLoopHasSentIt() {
        feed.onCommitted(0, null);
        feed.onCommitted(1, SubmissionBatch.entry(0, List.of(batch(commit("g", 0, 1)))));

        assertThat(observers).allMatch(observer -> observer.sends == 0);
        assertThat(feed.unpacedIndex()).isZero();
    }

    @Test
    void sendsCommitsAndBarriersOncePerRoundAndNoLaterThanThat() {
        for (int ms = 0; ms < 4 * ObserverFeed.ROUND_MS; ms++) {
            commitEntry(batch(commit("g", 0, ms), commit("h", 0, ms)), batch());
            advance(1);
            assertThat(observers)
                    .allMatch(observer -> observer.index >= index - ObserverFeed.ROUND_MS);
        }

        assertThat(observers).allMatch(observer -> observer.sends == 4);
    }

    @Test
    void spreadsTheTurnsOverTheRound() {
        commitEntry(batch(commit("g", 0, 1)));

        advance(ObserverFeed.ROUND_MS / 2);

        assertThat(observers)
                .filteredOn(observer -> observer.sends > 0)
                .hasSizeBetween(OBSERVERS / 3, 2 * OBSERVERS / 3);
    }

    @Test
    void runsNoTimerWhileAllObserversHaveAllEntries() {
        for (int burst = 0; burst < 2; burst++) {
            commitEntry(batch(commit("g", 0, burst)));
            advance(2 * ObserverFeed.ROUND_MS);

            assertThat(observers).allMatch(observer -> observer.index == index);
            assertThat(time.runScheduledPendingTasks()).isNegative();
        }
    }
}
