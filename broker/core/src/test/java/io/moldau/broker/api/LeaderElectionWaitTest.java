package io.moldau.broker.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.NodeImage;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class LeaderElectionWaitTest {
    private static final int POLLS_BEYOND_TIMEOUT = 200;

    private final HandlerFixture fixture = new HandlerFixture();
    private final TestConnection connection = new TestConnection();
    private final Set<Runnable> listeners = new CopyOnWriteArraySet<>();
    private boolean disconnected = true;

    @BeforeEach
    void create() {
        fixture.store.withTopic("led", 1); // Led by node 1.
        fixture.propagation =
                new MetadataPropagation() {
                    @Override
                    public CompletableFuture<Boolean> await(long index, long timeoutMs) {
                        return CompletableFuture.completedFuture(true);
                    }

                    @Override
                    public Runnable onLeadersMayHaveChanged(Runnable task) {
                        listeners.add(task);
                        return () -> listeners.remove(task);
                    }

                    @Override
                    public boolean isRecentlyDisconnected(NodeImage node) {
                        return disconnected;
                    }
                };
    }

    private CompletableFuture<Boolean> lookUp(String topic) {
        return LeaderElectionWait.await(
                fixture.metadata,
                connection,
                () -> Stream.ofNullable(fixture.metadata.image().topic(topic)));
    }

    @Test
    void aLookupWaitsWhileTheLeaderIsDisconnected() {
        // given
        var waiting = lookUp("led");
        connection.runScheduledTasks();
        boolean early = waiting.isDone();

        // when
        disconnected = false;
        connection.runScheduledTasks();

        // then
        assertThat(early).isFalse();
        assertThat(waiting).isCompleted();
    }

    @Test
    void theWaitEndsWhenTheClientHasLeft() {
        var waiting = lookUp("led");

        connection.end();

        assertThat(waiting).isCompleted();
        assertThat(listeners).isEmpty();
    }

    @Test
    void aNewImageEndsTheWaitWithoutATimer() {
        // given
        var waiting = lookUp("led");
        var node = fixture.image().nodes().get(1);

        // when
        fixture.store.submit(new MetadataCommand.FenceNode(1, node.nodeEpoch())).join();
        listeners.forEach(Runnable::run);

        // then
        assertThat(waiting).isCompleted();
        assertThat(listeners).isEmpty();
    }

    @Test
    void unchangedPartitionsAreVisitedOnce() {
        // given
        var scans = new AtomicInteger();
        var waiting =
                LeaderElectionWait.await(
                        fixture.metadata,
                        connection,
                        () -> {
                            scans.incrementAndGet();
                            return fixture.image().topics().stream();
                        });

        // when
        connection.runScheduledTasks();
        fixture.store.withTopic("new", 1);
        connection.runScheduledTasks();

        // then
        assertThat(waiting).isNotDone();
        assertThat(scans).hasValue(1);
    }

    @Test
    void aLookupForOtherTopicsDoesNotWait() {
        assertThat(lookUp("another")).isCompleted();
        assertThat(connection.hasScheduled()).isFalse();
    }

    @Test
    void theWaitTimesOutIfTheLeaderIsNotFenced() {
        // given
        var waiting = lookUp("led");

        // when
        for (int i = 0; i < POLLS_BEYOND_TIMEOUT; i++) {
            connection.runScheduledTasks();
        }

        // then
        assertThat(waiting).isCompleted();
    }
}
