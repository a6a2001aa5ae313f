package io.moldau.broker.admin.records;

import io.moldau.broker.admin.cluster.ApiCall;
import io.moldau.broker.admin.cluster.LogOffsets;
import io.moldau.broker.admin.model.ApiError;
import io.moldau.broker.admin.model.DeadLetterModel.RedriveStep;
import io.moldau.broker.admin.route.ApiException;
import io.moldau.broker.share.DeadLetter;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.record.internal.DefaultRecord;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/// One redrive of a share group's dead letters, like one run of `moldau groups redrive`. It stops
/// at the end offsets of its start, so that a record that fails again is not sent in a loop.
final class RedriveRun {
    private static final int STEP_RECORDS_MAX = 500;
    private static final long STEP_BYTES_MAX = 4 << 20;
    private static final int STEP_DESTINATIONS_MAX = 10;

    /// The limit for reading, and again for sending.
    private static final long PHASE_NANOS_MAX = TimeUnit.SECONDS.toNanos(2);

    private static final int SEEN_MAX = 20_000;

    private final String id = UUID.randomUUID().toString();
    private final String group;
    private final String topic;
    private final Deque<OffsetSpan> remaining = new ArrayDeque<>();

    /// The latest origins. A dead letter is written again if its partition's leader fails at the
    /// wrong time.
    private final SequencedSet<DeadLetter.Origin> seen = new LinkedHashSet<>();

    /// @param offset that of the dead letter
    /// @param record null if it is unavailable
    private record Item(
            long offset,
            DeadLetter.Origin origin,
            @Nullable ProducerRecord<byte[], byte[]> record) {}

    /// The dead letters below `nextOffset`, each origin once.
    private record Batch(
            Collection<Item> items, Set<TopicPartition> destinations, long nextOffset) {}

    RedriveRun(ApiCall call, String group, String topic) {
        this.group = group;
        this.topic = topic;
        var progress = new RedriveProgress(call, group);
        var partitions = call.partitions(topic);
        var starts = LogOffsets.starts(call, partitions);
        var ends = LogOffsets.ends(call, partitions);
        for (var partition : partitions) {
            var span =
                    new OffsetSpan(partition, starts.get(partition), ends.get(partition))
                            .startingAt(progress.next(partition));
            if (span.size() > 0) {
                remaining.add(span);
            }
        }
    }

    boolean isOf(String otherGroup, String otherTopic) {
        return group.equals(otherGroup) && topic.equals(otherTopic);
    }

    /// Handles the next dead letters of one partition. The run must not be used after a failure.
    RedriveStep step(ApiCall call, long nowMs) {
        var span = remaining.poll();
        if (span == null) {
            return new RedriveStep(0, 0, 0, null);
        }
        var batch = read(call, span);
        var progress = new RedriveProgress(call, group);
        requireAlone(progress, span);
        if (!batch.destinations().isEmpty()) {
            progress.commitSending(
                    span.partition(), span.from(), batch.nextOffset(), nowMs, batch.destinations());
        }
        long startNanos = System.nanoTime();
        long next = batch.nextOffset();
        int sent = 0;
        int unavailable = 0;
        for (var item : batch.items()) {
            if (System.nanoTime() - startNanos > PHASE_NANOS_MAX) {
                next = item.offset();
                break;
            }
            if (item.record() == null) {
                unavailable++;
            } else {
                send(
                        call,
                        item,
                        nowMs,
                        sent,
                        () -> progress.commit(span.partition(), item.offset()));
                sent++;
            }
            seen.add(item.origin());
            if (seen.size() > SEEN_MAX) {
                seen.removeFirst();
            }
        }
        progress.commit(span.partition(), next);
        if (next < span.to()) {
            remaining.addFirst(span.startingAt(next));
        }
        return new RedriveStep(
                sent,
                unavailable,
                remaining.stream().mapToLong(OffsetSpan::size).sum(),
                remaining.isEmpty() ? null : id);
    }

    private Batch read(ApiCall call, OffsetSpan span) {
        long startNanos = System.nanoTime();
        var origins = new DeadLetterOrigins(call);
        var items = new LinkedHashMap<DeadLetter.Origin, Item>();
        var destinations = new HashSet<TopicPartition>();
        long bytes = 0;
        var range = RecordRange.read(call, span.partition(), span.from(), span.to());
        for (var letter : range.deadLetters(group)) {
            var origin = letter.origin();
            if (seen.contains(origin) || items.containsKey(origin)) {
                continue;
            }
            boolean isFull =
                    items.size() == STEP_RECORDS_MAX
                            || bytes > STEP_BYTES_MAX
                            || (destinations.size() == STEP_DESTINATIONS_MAX
                                    && !destinations.contains(origin.partition()))
                            || System.nanoTime() - startNanos > PHASE_NANOS_MAX;
            if (isFull && !items.isEmpty()) {
                return new Batch(items.values(), destinations, letter.copy().offset());
            }
            var record = origins.resolve(letter).record();
            items.put(origin, new Item(letter.copy().offset(), origin, record));
            if (record != null) {
                destinations.add(origin.partition());
                bytes +=
                        DefaultRecord.sizeInBytes(
                                0,
                                0,
                                Utils.wrapNullable(record.key()),
                                Utils.wrapNullable(record.value()),
                                record.headers().toArray());
            }
        }
        return new Batch(items.values(), destinations, range.nextOffset());
    }

    private void requireAlone(RedriveProgress progress, OffsetSpan span) {
        if (progress.isSending(span.partition())) {
            throw conflict(
                    "Another redrive of this group is running or was interrupted. Unless it is running, 'moldau groups redrive' with --execute finds the records that have arrived and sends the others.");
        }
        if (progress.next(span.partition()) > span.from()) {
            throw conflict(
                    "Another redrive of this group has sent records meanwhile. Wait for it to end, and start again.");
        }
    }

    private static ApiException conflict(String message) {
        return new ApiException(409, ApiError.REDRIVE_CONFLICT, message);
    }

    /// @param sent the records that this step has sent before
    /// @param onRejected runs if the record was certainly not appended
    private static void send(
            ApiCall call, Item item, long timestampMs, int sent, Runnable onRejected) {
        var record = item.record();
        try {
            RecordProducer.send(call, record.topic(), record.partition(), record, timestampMs);
        } catch (ApiException failure) {
            boolean isRejected = failure.status() < 500;
            if (isRejected) {
                onRejected.run();
            }
            throw new ApiException(
                    failure.status(),
                    failure.error().code(),
                    "After %s more records, offset %s of %s could not be sent. %s %s"
                            .formatted(
                                    sent,
                                    item.origin().offset(),
                                    item.origin().partition(),
                                    failure.getMessage(),
                                    isRejected
                                            ? "The next redrive continues with it."
                                            : "It may have arrived; 'moldau groups redrive' with --execute checks that and continues."));
        }
    }
}
