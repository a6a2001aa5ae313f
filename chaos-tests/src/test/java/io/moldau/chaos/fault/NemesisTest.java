package io.moldau.chaos.fault;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.chaos.run.ClusterControl;
import io.moldau.chaos.run.ClusterMonitor;
import io.moldau.chaos.timeline.FaultSpan;
import io.moldau.chaos.timeline.Outage;
import io.moldau.chaos.timeline.Outage.Service;
import io.moldau.chaos.timeline.RunClock;
import io.moldau.chaos.workload.RequestGate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Injects and reverts faults on mock nodes that only record the calls.
@Timeout(30)
class NemesisTest {
    private static final long AN_HOUR_MS = Duration.ofHours(1).toMillis();

    private final RunClock clock = RunClock.start();
    private final RecordingCluster nodes = new RecordingCluster();
    private final ClusterMonitor monitor = new ClusterMonitor("127.0.0.1:1", List.of(), clock);
    private final LivenessCheck liveness =
            new LivenessCheck(
                    () -> List.of(new Outage(Service.WRITES, "probe-4", 0, clock.nanos())),
                    Integer::toString,
                    Duration.ZERO);
    private final RequestGate requests = new RequestGate(() -> List.of(2));
    private final FaultContext context =
            new FaultContext(
                    nodes, monitor, clock, _ -> "process 7", requests, liveness, Optional.empty());
    private final RecordingListener listener = new RecordingListener();
    private final Nemesis nemesis = new Nemesis(context, listener);

    /// Three mock nodes that record the calls.
    private static final class RecordingCluster implements ClusterControl {
        private final List<String> calls = Collections.synchronizedList(new ArrayList<>());
        private final CountDownLatch firstCall = new CountDownLatch(1);
        private boolean failsToStart;

        private void call(String action, int id) {
            calls.add(action + " " + id);
            firstCall.countDown();
        }

        @Override
        public List<Integer> ids() {
            return List.of(1, 2, 3);
        }

        @Override
        public String bootstrap() {
            return "127.0.0.1:1";
        }

        @Override
        public void kill(int id) {
            call("kill", id);
        }

        @Override
        public void stop(int id) {
            call("stop", id);
        }

        @Override
        public void start(int id) {
            call("start", id);
            if (failsToStart) {
                throw new IllegalStateException("failed to start\nlog output");
            }
        }

        @Override
        public void pause(int id) {
            call("pause", id);
        }

        @Override
        public void resume(int id) {
            call("resume", id);
        }

        @Override
        public void close() {
            calls.add("close");
        }
    }

    private static final class RecordingListener implements Nemesis.Listener {
        private final List<FaultSpan> spans = Collections.synchronizedList(new ArrayList<>());
        private final List<String> events = Collections.synchronizedList(new ArrayList<>());

        @Override
        public void onStarted(FaultKind kind, String target) {
            events.add("began %s: %s".formatted(kind.label(), target));
        }

        @Override
        public void onEnded(FaultSpan span) {
            spans.add(span);
            events.add("ended " + span.kind());
        }

        @Override
        public void onFailed(FaultKind kind, String reason) {
            events.add("failed %s: %s".formatted(kind.label(), reason));
        }

        @Override
        public void onSkipped(FaultKind kind, String reason) {
            events.add("skipped %s: %s".formatted(kind.label(), reason));
        }
    }

    @AfterEach
    void close() {
        monitor.close();
    }

    private static PlannedFault fault(FaultKind kind, FaultTarget target, long durationMs) {
        return new PlannedFault(kind, target, 0, durationMs, 1);
    }

    private List<FaultSpan> runEpisode(PlannedFault... faults) {
        nemesis.run(new FaultEpisode(1, List.of(faults), 0));
        return List.copyOf(listener.spans);
    }

    @Test
    void restartsEveryKilledNode() {
        // when
        var spans = runEpisode(fault(FaultKind.KILL, FaultTarget.ALL, 0));

        // then
        assertThat(nodes.calls.subList(0, 3))
                .containsExactlyInAnyOrder("kill 1", "kill 2", "kill 3");
        assertThat(nodes.calls.subList(3, 6))
                .containsExactlyInAnyOrder("start 1", "start 2", "start 3");
        assertThat(spans)
                .singleElement()
                .satisfies(span -> {
                    assertThat(span.kind()).isEqualTo("kill");
                    assertThat(span.target()).isEqualTo("nodes 1,2,3");
                });
        assertThat(listener.events).containsExactly("began kill: nodes 1,2,3", "ended kill");
    }

    @Test
    void revertsActiveFaultsWhenTheRunEnds() throws InterruptedException {
        // given
        var episodeThread =
                Thread.ofVirtual()
                        .start(() ->
                                runEpisode(
                                        fault(FaultKind.PAUSE, FaultTarget.MINORITY, AN_HOUR_MS)));
        nodes.firstCall.await();

        // when
        context.stop();
        episodeThread.join();

        // then
        assertThat(nodes.calls).hasSize(2);
        assertThat(nodes.calls.getFirst()).startsWith("pause ");
        assertThat(nodes.calls.getLast())
                .isEqualTo(nodes.calls.getFirst().replace("pause", "resume"));
    }

    @Test
    void skipsAFaultWhoseNodeIsReserved() throws InterruptedException {
        // given
        var episodeThread =
                Thread.ofVirtual()
                        .start(() ->
                                runEpisode(fault(FaultKind.PAUSE, FaultTarget.ALL, AN_HOUR_MS)));
        nodes.firstCall.await();

        // when
        var spans = runEpisode(fault(FaultKind.KILL, FaultTarget.ONE, 0));

        // then
        assertThat(spans).isEmpty();
        assertThat(listener.events).contains("skipped kill: the node is in use by another fault");
        context.stop();
        episodeThread.join();
        assertThat(nodes.calls).noneMatch(call -> call.startsWith("kill"));
    }

    @Test
    void reportsAPartitionThatStaysUnavailableDuringAFaultOfOneNode() {
        // given
        liveness.enable();

        // when
        runEpisode(fault(FaultKind.PAUSE, FaultTarget.ONE, AN_HOUR_MS));

        // then
        assertThat(listener.events)
                .anyMatch(event ->
                        event.matches("failed pause: node .*did not resume.*partition probe-4.*"));
        assertThat(nodes.calls.getLast()).startsWith("resume ");
    }

    @Test
    void resumesACoordinatorWhenTheRunEnds() throws InterruptedException {
        // given
        var episodeThread =
                Thread.ofVirtual()
                        .start(() ->
                                runEpisode(
                                        fault(
                                                FaultKind.COORDINATOR_PAUSE,
                                                FaultTarget.ONE,
                                                AN_HOUR_MS)));
        while (!requests.pass(2, "EndTxn of a", 1, () -> nodes.calls.contains("pause 2"))) {
            Thread.onSpinWait();
        }

        // when
        context.stop();
        episodeThread.join();

        // then
        assertThat(nodes.calls).containsExactly("pause 2", "resume 2");
        assertThat(listener.spans).extracting(FaultSpan::details).containsExactly("EndTxn of a");
    }

    @Test
    void reportsAFailedRestart() {
        // given
        nodes.failsToStart = true;

        // when
        var spans = runEpisode(fault(FaultKind.FAST_RESTART, FaultTarget.ONE, 0));

        // then
        assertThat(spans)
                .singleElement()
                .satisfies(span -> assertThat(span.details()).isEqualTo("FAILED: failed to start"));
        assertThat(listener.events).anyMatch(event -> event.startsWith("failed fast-restart: "));
    }

    @Test
    void skipsUnsupportedFaultsOnAnExternalCluster() {
        assertThat(
                        runEpisode(
                                fault(FaultKind.PARTITION, FaultTarget.ONE, 0),
                                fault(FaultKind.DISK_LOSS, FaultTarget.ONE, 0)))
                .isEmpty();
        assertThat(listener.events)
                .containsExactlyInAnyOrder(
                        "skipped partition: not supported on an external cluster",
                        "skipped disk-loss: not supported on an external cluster");
    }

    @Test
    void reportsTheNameOfACrashedClient() {
        assertThat(runEpisode(fault(FaultKind.CLIENT_CRASH, FaultTarget.ONE, 0)))
                .extracting(FaultSpan::target)
                .containsExactly("process 7");
    }
}
