package io.moldau.broker.link.copy;

import io.moldau.broker.client.ClusterClient;
import io.moldau.broker.client.RemoteMetadata.Leader;
import io.moldau.broker.link.common.LinkException;
import io.moldau.broker.link.common.Signal;
import io.moldau.env.HostPort;
import io.moldau.env.RepetitionLimiter;
import io.moldau.proto.link.Link;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A thread and a connection for the partitions that one broker of the source leads.
///
/// @param <P> the state of a partition, which is discarded when its task is released
abstract class BrokerSession<P extends BrokerSession.Assignment> {
    private static final Logger LOGGER = LoggerFactory.getLogger(BrokerSession.class);
    private static final long IDLE_WAIT_MS = 1_000;

    /// A session that cannot copy reads the end offsets at this interval, so the lag stays known.
    static final long OBSERVE_INTERVAL_MS = 1_000;

    /// A task while this session has it.
    static class Assignment implements SourcePartition {
        final PartitionTask task;
        final Leader leader;
        boolean released;

        Assignment(PartitionTask task) {
            this.task = task;
            this.leader = Objects.requireNonNull(task.source());
        }

        @Override
        public TopicPartition name() {
            return task.name();
        }

        @Override
        public Leader leader() {
            return leader;
        }
    }

    final CopyContext context;
    final HostPort broker;
    final Signal signal = new Signal();

    private final Queue<PartitionTask> incoming = new ConcurrentLinkedQueue<>();
    private final List<P> assignments = new ArrayList<>();
    private final Runnable onReleased;
    private final Thread thread;
    private volatile @Nullable ClusterClient client;
    private long ranAtMs;

    /// @param onReleased wakes the worker
    BrokerSession(CopyContext context, HostPort broker, Runnable onReleased) {
        this.context = context;
        this.broker = broker;
        this.onReleased = onReleased;
        this.ranAtMs = context.link.nowMs();
        this.thread =
                Thread.ofPlatform()
                        .name("link-%s-%s".formatted(context.link.name(), broker))
                        .daemon(true)
                        .unstarted(this::run);
    }

    abstract P newAssignment(PartitionTask task);

    /// Sends the next requests for the partitions. Their order rotates between calls.
    ///
    /// @param mayCopy false to read only offsets, because the link is paused or throttled
    /// @throws IOException if the connection fails; all tasks are released
    abstract void runOnce(ClusterClient connection, Link link, List<P> partitions, boolean mayCopy)
            throws IOException;

    final void start() {
        thread.start();
    }

    final void add(PartitionTask task) {
        incoming.add(task);
        signal.wake();
    }

    private void run() {
        while (!signal.isStopped()) {
            for (var task = incoming.poll(); task != null; task = incoming.poll()) {
                assignments.add(newAssignment(task));
            }
            assignments.stream().filter(each -> each.task.isCancelled()).forEach(this::retry);
            assignments.removeIf(each -> each.released);
            var link = context.currentLink();
            long throttleMs = context.throttleMs();
            if (assignments.isEmpty() || link == null) {
                signal.await(IDLE_WAIT_MS);
            } else if (throttleMs > 0 && context.link.nowMs() - ranAtMs < OBSERVE_INTERVAL_MS) {
                signal.await(Math.min(throttleMs, OBSERVE_INTERVAL_MS));
            } else {
                runSafely(link, throttleMs <= 0 && !link.getPaused());
                ranAtMs = context.link.nowMs();
            }
        }
        closeClient();
    }

    private void runSafely(Link link, boolean mayCopy) {
        try {
            var connection = client;
            if (connection == null) {
                connection = context.source.newClient();
                client = connection;
            }
            Collections.rotate(assignments, -1);
            runOnce(connection, link, assignments, mayCopy);
        } catch (IOException e) {
            assignments.forEach(each -> release(each, context.source.describe(e)));
        } catch (RuntimeException | OutOfMemoryError e) {
            if (!signal.isStopped()) {
                RepetitionLimiter.atWarn(
                                LOGGER,
                                "copying failed; retrying",
                                context.link.name() + e.getClass())
                        .addKeyValue("link", context.link.name())
                        .setCause(e)
                        .log();
            }
            closeClient();
            assignments.forEach(each -> release(each, context.source.describe(e)));
        }
    }

    private void closeClient() {
        var connection = client;
        client = null;
        if (connection != null) {
            connection.close();
        }
    }

    /// Waits for the current metadata, and releases the tasks whose leader epoch has ended. What
    /// the session has read from the source for the others precedes the work of any later leader.
    final List<P> stillLed(List<P> partitions) throws IOException {
        if (!partitions.isEmpty()) {
            try {
                context.link.awaitCurrentImage();
            } catch (LinkException e) {
                throw new IOException(e.getMessage(), e);
            }
        }
        var image = context.link.image();
        partitions.stream().filter(each -> !each.task.isCurrentIn(image)).forEach(this::retry);
        return partitions.stream().filter(each -> !each.released).toList();
    }

    /// Releases a task for a reason that needs no attention.
    final void retry(P assignment) {
        release(assignment, "");
    }

    /// Releases a task. Its next session starts by comparing the two logs.
    final void release(P assignment, String problem) {
        if (!assignment.released) {
            assignment.released = true;
            assignment.task.release(problem, context.link.nowMs());
            onReleased.run();
        }
    }

    final void releaseForError(P assignment, short errorCode) {
        release(assignment, broker + " responded with " + ClusterClient.describe(errorCode));
    }

    /// Fails the partition's topic, because a retry cannot succeed.
    final void fail(P assignment, String reason) {
        var message = "partition %s: %s".formatted(assignment.task.name().partition(), reason);
        context.link.as(assignment.task.role()).fail(assignment.task.topic, message);
        release(assignment, reason);
    }

    /// @param cutoverId the cutover that had begun before the offsets were read, or 0
    final void recordProgress(P assignment, int cutoverId, long start, long copied, long end) {
        assignment.task.resetBackoff();
        assignment.task.progress.update(
                start, copied, end, cutoverId, context.link.nowMs(), context.link.clock().wallMs());
    }

    /// Ends the thread after its current step. Thread-safe.
    final void stop() {
        signal.stop();
        var connection = client;
        if (connection != null) {
            connection.abort();
        }
    }

    final void join() throws InterruptedException {
        thread.join();
    }
}
