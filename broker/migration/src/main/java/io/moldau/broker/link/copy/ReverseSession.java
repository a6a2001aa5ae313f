package io.moldau.broker.link.copy;

import io.moldau.broker.client.ClusterClient;
import io.moldau.broker.link.common.LinkException;
import io.moldau.broker.link.copy.ReversePlan.Step;
import io.moldau.broker.link.copy.ReverseRequests.ProducerState;
import io.moldau.broker.partition.LinkedLog;
import io.moldau.env.HostPort;
import io.moldau.log.batch.BatchLayout;
import io.moldau.proto.link.Link;
import io.moldau.proto.link.LinkChange;
import io.moldau.proto.link.ReportUnwritten;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.protocol.Errors;

/// Writes the records of promoted topics back to one broker of the source, so that they get the
/// same offsets there. That works as long as no other client writes to those topics.
///
/// The source's log end offset is the checkpoint. After any failure, the session waits until the
/// source has committed its whole log, compares what was written since the last confirmed offset,
/// and continues. It confirms its leader epoch before each request, so an earlier leader has at
/// most one in flight, which the source [usually][ReverseProducer] rejects. The exceptions are in
/// docs/internals/migration.md.
final class ReverseSession extends BrokerSession<ReverseSession.Reverse> {
    private static final long IDLE_WAIT_MS = 25;
    private static final long CONFIRM_INTERVAL_MS = 1_000;
    private static final int MARKERS_PER_REQUEST_MAX = 2_000;
    private static final int READ_BYTES_MAX = 1024 * 1024;

    private static final int PLANS_MAX = 32;

    /// Bounds the memory. A read exceeds [#READ_BYTES_MAX] if one batch does.
    private static final int PLANNED_BYTES_MAX = PLANS_MAX * READ_BYTES_MAX;

    private static final Set<Errors> PERMANENT_ERRORS =
            Set.of(
                    Errors.MESSAGE_TOO_LARGE,
                    Errors.RECORD_LIST_TOO_LARGE,
                    Errors.INVALID_RECORD,
                    Errors.INVALID_TIMESTAMP,
                    Errors.UNSUPPORTED_FOR_MESSAGE_FORMAT);

    /// The topic settings that cause errors.
    private static final Map<Errors, String> LIMITS =
            Map.of(
                    Errors.MESSAGE_TOO_LARGE,
                    "max.message.bytes",
                    Errors.RECORD_LIST_TOO_LARGE,
                    "segment.bytes",
                    Errors.INVALID_TIMESTAMP,
                    "message.timestamp.before.max.ms or message.timestamp.after.max.ms (message.timestamp.difference.max.ms before Kafka 3.6)");

    static final class Reverse extends Assignment {
        /// The source's log end offset; -1 until the logs have been compared.
        long next = -1;

        /// The local log start and end offsets when they were last read.
        long localStart;

        long localEnd;
        ReverseProducer producer = new ReverseProducer(ProducerState.NONE, 0, false);
        Deque<Step> steps = new ArrayDeque<>();

        Reverse(PartitionTask task) {
            super(task);
        }

        long plannedBytes() {
            return steps.stream()
                    .mapToLong(step -> step.batch() == null ? 0 : step.batch().remaining())
                    .sum();
        }
    }

    private long confirmedAtMs;

    ReverseSession(CopyContext context, HostPort broker, Runnable onReleased) {
        super(context, broker, onReleased);
        confirmedAtMs = context.link.nowMs();
    }

    @Override
    Reverse newAssignment(PartitionTask task) {
        return new Reverse(task);
    }

    @Override
    void runOnce(ClusterClient client, Link link, List<Reverse> partitions, boolean mayCopy)
            throws IOException {
        var requests = new ReverseRequests(client, broker);
        var unknown = partitions.stream().filter(each -> each.next < 0).toList();
        if (!unknown.isEmpty()) {
            synchronize(requests, unknown);
        }
        boolean hasWritten = false;
        if (mayCopy) {
            plan(active(partitions));
            hasWritten = produce(requests, stillLed(due(partitions, true)));
            hasWritten |= writeMarkers(requests, stillLed(due(partitions, false)));
        }
        long nowMs = context.link.nowMs();
        if (nowMs - confirmedAtMs >= CONFIRM_INTERVAL_MS || (link.hasCutover() && !hasWritten)) {
            confirmedAtMs = nowMs;
            confirm(client, link, active(partitions));
        }
        if (!hasWritten) {
            signal.await(IDLE_WAIT_MS);
        }
    }

    private static List<Reverse> active(List<Reverse> partitions) {
        return partitions.stream().filter(each -> !each.released && each.next >= 0).toList();
    }

    /// Returns the partitions whose next write is a batch, or those whose next write is markers.
    private static List<Reverse> due(List<Reverse> partitions, boolean isBatch) {
        return active(partitions).stream()
                .filter(each ->
                        !each.steps.isEmpty() && (each.steps.getFirst().batch() != null) == isBatch)
                .toList();
    }

    private void synchronize(ReverseRequests requests, List<Reverse> partitions)
            throws IOException {
        var client = requests.client();
        var names = partitions.stream().map(each -> each.task.name()).toList();
        var before = requests.describeProducer(names);
        var committed = new SourceOffsets<>(client, broker, partitions).highWatermarks();
        var ends = new SourceOffsets<>(client, broker, partitions).logEnds();
        var producers = requests.describeProducer(names);
        // A later leader's records would look like those of another client.
        for (var each : stillLed(partitions)) {
            var producer = producers.get(each.task.name());
            var end = ends.of(each);
            if (producer == null || !producer.equals(before.get(each.task.name()))) {
                retry(each); // The sequence number may not belong to the end offset.
            } else if (producer.errorCode() != Errors.NONE.code() || end.isError()) {
                releaseForError(each, end.isError() ? end.errorCode() : producer.errorCode());
            } else if (committed.of(each).offset() != end.offset()) {
                release(each, "the source has not committed its last records yet");
            } else if (producer.epoch() >= Short.MAX_VALUE - 1) {
                fail(each, "the link has used up its producer epochs in the source");
            } else if (matchesUpTo(client, each, end.offset())) {
                each.next = end.offset();
                each.producer = producerAfter(producer, each.task);
                var problem = each.task.progress.current().getProblem();
                recordProgress(each);
                if (each.next < each.localEnd) {
                    each.task.progress.onProblem(problem); // The write that failed is still due.
                }
            }
        }
    }

    private ReverseProducer producerAfter(ProducerState state, PartitionTask task) {
        return new ReverseProducer(
                state, task.leaderEpoch, context.link.topicConfig(task.name().topic()).compacts());
    }

    /// Compares the part of the source's log that no response has confirmed. Releases the task if
    /// it returns false.
    private boolean matchesUpTo(ClusterClient client, Reverse each, long sourceEnd)
            throws IOException {
        var local = each.task.onShard(LinkedLog::position).join();
        if (local == null || local.stableOffset() < Math.min(sourceEnd, local.endOffset())) {
            release(each, local == null ? "the local log is unavailable" : "");
            return false;
        }
        each.localStart = local.startOffset();
        each.localEnd = local.endOffset();
        long from = Math.min(each.task.progress.current().getCopiedOffset(), sourceEnd);
        long to = Math.min(sourceEnd, local.endOffset());
        if (from < to) {
            var verifier =
                    new PartitionVerifier(context.link, client, each.leader, each.task.partition);
            var range = verifier.verify(from, to);
            if (!range.getDifference().isEmpty()) {
                differs(each, range.getToOffset(), range.getDifference());
                return false;
            }
            long compared = Math.min(to, range.getToOffset());
            long copiedEnd = PromotedEnds.find(each.task.log, each.task.topic, from);
            var late = verifier.findLateWrite(copiedEnd, compared);
            if (late.isPresent()) {
                differs(each, late.getAsLong(), PartitionVerifier.LATE_WRITE);
                return false;
            }
            if (range.getToOffset() < to) {
                recordProgress(each, 0, each.localStart, range.getToOffset(), each.localEnd);
                retry(each);
                return false;
            }
        }
        if (sourceEnd > local.endOffset()) {
            differs(each, local.endOffset(), "only the source has a record");
        }
        return !each.released;
    }

    private void differs(Reverse each, long offset, String difference) {
        fail(
                each,
                "the logs differ from offset %s: %s, so clients cannot return to the source with their offsets"
                        .formatted(offset, difference));
    }

    private void plan(List<Reverse> partitions) {
        long plans = partitions.stream().filter(each -> !each.steps.isEmpty()).count();
        long bytes =
                partitions.stream()
                        .filter(each -> !each.steps.isEmpty())
                        .mapToLong(Reverse::plannedBytes)
                        .sum();
        for (var each : partitions) {
            if (plans < PLANS_MAX
                    && bytes < PLANNED_BYTES_MAX
                    && each.steps.isEmpty()
                    && each.task.log.endOffsetHint() > each.next) {
                int maxBytes = Math.min(READ_BYTES_MAX, context.requestBytes());
                var local = LocalBatches.read(each.task.log, each.next, maxBytes);
                if (local == null) {
                    release(each, "the local log is unavailable");
                    continue;
                }
                each.localStart = local.position().startOffset();
                each.localEnd = local.position().endOffset();
                var config = context.link.topicConfig(each.task.name().topic());
                if (each.localStart > each.next && !reportUnwritten(each)) {
                    continue;
                }
                if (config.compacts() && local.hasGapsFrom(each.next)) {
                    each.task.progress.onCompactedBatches(
                            config.deleteRetentionMs(), context.link.clock().wallMs());
                }
                each.steps = ReversePlan.of(local, each.next, config.maxMessageBytes());
                plans += each.steps.isEmpty() ? 0 : 1;
                bytes += each.plannedBytes();
            }
        }
    }

    /// Records a loss before markers fill its offsets, after which no leader could find it.
    /// Releases the task if it returns false.
    private boolean reportUnwritten(Reverse each) {
        var topic = each.name().topic();
        // Kafka Streams creates such topics, and deletes only the records that it has processed.
        if (topic.endsWith("-repartition") && context.link.topicConfig(topic).retentionMs() < 0) {
            return true;
        }
        var report =
                ReportUnwritten.newBuilder()
                        .setTopicId(each.task.topic.getTopicId())
                        .setPartition(each.name().partition())
                        .setFromOffset(each.next)
                        .setToOffset(each.localStart);
        try {
            context.link
                    .as(each.task.role())
                    .apply(LinkChange.newBuilder().setReportUnwritten(report));
            return true;
        } catch (LinkException e) {
            release(
                    each,
                    "records were deleted before they were written back, and the loss cannot be recorded (%s)"
                            .formatted(e.getMessage()));
            return false;
        }
    }

    private boolean produce(ReverseRequests requests, List<Reverse> partitions) throws IOException {
        var batches = new HashMap<TopicPartition, ByteBuffer>();
        long bytes = 0;
        for (var each : partitions) {
            var batch = Objects.requireNonNull(each.steps.getFirst().batch());
            if (batches.isEmpty() || bytes + batch.remaining() <= context.requestBytes()) {
                bytes += batch.remaining();
                each.producer.stamp(batch);
                batches.put(each.task.name(), batch);
            }
        }
        if (batches.isEmpty()) {
            return false;
        }
        Map<TopicPartition, PartitionProduceResponse> results;
        try {
            results = requests.produce(batches);
        } catch (IOException e) {
            throw new IOException(
                    "%s during a write of %s bytes; if this repeats, check the source's socket.request.max.bytes"
                            .formatted(e.getMessage(), bytes),
                    e);
        }
        for (var each : partitions) {
            var result = results.get(each.task.name());
            if (result == null) {
                if (batches.containsKey(each.task.name())) {
                    retry(each);
                }
            } else if (PERMANENT_ERRORS.contains(Errors.forCode(result.errorCode()))) {
                fail(
                        each,
                        "the source rejects the records at offset %s with %s%s"
                                .formatted(
                                        each.next,
                                        ClusterClient.describe(result.errorCode()),
                                        remedyFor(result)));
            } else if (result.errorCode() != Errors.NONE.code()) {
                releaseForError(each, result.errorCode());
            } else if (result.baseOffset() != each.next) {
                differs(
                        each,
                        Math.min(each.next, result.baseOffset()),
                        "another client has written to the source, which appended the link's batch of offset %s at offset %s"
                                .formatted(each.next, result.baseOffset()));
            } else {
                onProduced(each);
            }
        }
        return true;
    }

    private static String remedyFor(PartitionProduceResponse rejection) {
        var setting = LIMITS.get(Errors.forCode(rejection.errorCode()));
        if (setting != null) {
            return "; raise the topic's %s in the source".formatted(setting);
        }
        return rejection.recordErrors().isEmpty()
                ? ""
                : ": " + rejection.recordErrors().getFirst().batchIndexErrorMessage();
    }

    private void onProduced(Reverse each) {
        var step = each.steps.removeFirst();
        each.next += step.count();
        each.producer.onProduced((int) step.count());
        context.onCopied(step.batch().remaining());
        each.task.progress.onCopied(step.maxTimestampMs(), context.link.clock().wallMs());
        recordProgress(each);
    }

    private boolean writeMarkers(ReverseRequests requests, List<Reverse> due) throws IOException {
        if (due.isEmpty()) {
            return false;
        }
        var markers = new ArrayList<ReverseRequests.Markers>();
        for (var each : due) {
            long left = each.steps.removeFirst().count();
            int count = (int) Math.min(left, MARKERS_PER_REQUEST_MAX / due.size());
            if (left > count) {
                each.steps.addFirst(new Step(left - count, null, BatchLayout.NO_TIMESTAMP));
            }
            markers.add(each.producer.markers(each.task.name(), count));
            each.next += count;
        }
        var errors = requests.writeMarkers(markers);
        for (var each : due) {
            var error = errors.get(each.task.name());
            if (error != null) {
                releaseForError(each, error);
            }
        }
        // A marker's response has no offset. Progress is recorded with the next batch or
        // confirmation.
        var written = active(due);
        var ends = new SourceOffsets<>(requests.client(), broker, written).logEnds();
        written.stream().filter(each -> ends.of(each).offset() != each.next).forEach(this::retry);
        return true;
    }

    /// Checks that the source's logs end where this session left them, and records the progress.
    private void confirm(ClusterClient client, Link link, List<Reverse> partitions)
            throws IOException {
        var positions =
                partitions.stream().map(each -> each.task.onShard(LinkedLog::position)).toList();
        var ends = new SourceOffsets<>(client, broker, partitions).highWatermarks();
        for (int i = 0; i < partitions.size(); i++) {
            var each = partitions.get(i);
            var local = positions.get(i).join();
            var end = ends.of(each);
            if (end.isError()) {
                releaseForError(each, end.errorCode());
            } else if (local == null || end.offset() != each.next) {
                retry(each);
            } else {
                each.localStart = local.startOffset();
                each.localEnd = local.endOffset();
                recordProgress(
                        each, link.getCutoverId(), each.localStart, each.next, each.localEnd);
            }
        }
    }

    /// Records the progress without a cutover ID, because the local end offset may be older than
    /// the cutover.
    private void recordProgress(Reverse each) {
        recordProgress(each, 0, each.localStart, each.next, each.localEnd);
    }
}
