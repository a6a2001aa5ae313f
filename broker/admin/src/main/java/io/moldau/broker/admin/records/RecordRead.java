package io.moldau.broker.admin.records;

import io.moldau.broker.admin.cluster.ApiCall;
import io.moldau.broker.admin.cluster.LogOffsets;
import io.moldau.broker.admin.model.RecordModel.ReadFrom;
import io.moldau.broker.admin.model.RecordModel.RecordQuery;
import io.moldau.broker.admin.model.RecordModel.StopReason;
import io.moldau.broker.admin.model.RecordModel.Unmatched;
import io.moldau.broker.admin.route.ApiException;
import io.moldau.broker.records.filter.UnmatchedRecords;
import io.moldau.metadata.TopicImage;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// One bounded read of a topic. It merges the partitions by timestamp.
///
/// If the read reaches a limit before it knows the next match of every partition, it returns the
/// matches that it has. The order across reads is then approximate, but a sequence of reads never
/// omits or repeats a record.
final class RecordRead {
    /// The cursor must fit into a URL.
    private static final int PARTITIONS_MAX = 1_000;

    private static final long SCANNED_BYTES_MAX = 256 << 20;
    private static final long RETAINED_BYTES_MAX = 16 << 20;
    private static final long RETURNED_BYTES_MAX = 8 << 20;
    private static final long SCAN_NANOS_MAX = TimeUnit.SECONDS.toNanos(5);
    private static final int NOTICES_MAX = 20;

    private final RecordSelection selection;
    private final int scope;
    private final boolean isBackward;
    private final List<TopicPartition> partitions;
    private final LogOffsets ends;

    /// By the partition's place in the read. An unavailable partition has no scan.
    private final Map<Integer, PartitionScan> scans = new TreeMap<>();

    private final List<Long> initialPositions = new ArrayList<>();
    private final List<String> notices = new ArrayList<>();
    private long omittedNotices;
    private long scannedRecords;
    private long scannedBytes;

    /// @param remainingOffsets the number of offsets from the cursor to the end of the read
    record Result<T>(
            List<T> records,
            StopReason stoppedBy,
            String cursor,
            String tailCursor,
            long scannedRecords,
            long scannedBytes,
            List<String> notices,
            Unmatched unmatched,
            long remainingOffsets) {}

    /// Looks up the offsets at which the read starts.
    ///
    /// @param until the cursor at which a forward read ends; null for the end of the partitions
    RecordRead(
            ApiCall call,
            TopicImage topic,
            RecordQuery query,
            RecordSelection selection,
            @Nullable String until) {
        this.selection = selection;
        scope = Objects.hash(topic.id(), Objects.requireNonNullElse(query.partition(), -1));
        partitions = select(topic, query.partition());
        var cursor = query.cursor() == null ? null : RecordCursor.decode(query.cursor(), scope);
        var from = Objects.requireNonNullElse(query.from(), ReadFrom.NEWEST);
        isBackward = cursor == null ? from == ReadFrom.NEWEST : cursor.isBackward();
        if (until != null && isBackward) {
            throw ApiException.invalid("'until' needs a forward read, such as from=oldest.");
        }
        var last = until == null ? null : RecordCursor.decode(until, scope);
        var byTime =
                cursor == null && from == ReadFrom.TIME
                        ? LogOffsets.since(call, partitions, query.timestampMs())
                        : null;
        var starts = LogOffsets.starts(call, partitions);
        ends = LogOffsets.ends(call, partitions);
        for (var partition : partitions) {
            int place = initialPositions.size();
            long position =
                    cursor != null
                            ? positionIn(cursor, place)
                            : switch (from) {
                                case NEWEST -> RecordCursor.UNKNOWN;
                                case OLDEST -> 0;
                                case OFFSET ->
                                        Math.max(
                                                0, ApiException.required(query.offset(), "offset"));
                                case TIME ->
                                        byTime.offsets()
                                                .getOrDefault(partition, RecordCursor.UNKNOWN);
                            };
            initialPositions.add(position);
            var start = starts.find(partition);
            var end = ends.find(partition);
            if (start == null || end == null) {
                notice(
                        "Partition %s is omitted: its leader is not available."
                                .formatted(partition.partition()));
            } else {
                var fetcher = new PartitionFetcher(call, partition, this::notice);
                long first = position == RecordCursor.UNKNOWN ? end : position;
                long stop = last == null ? RecordCursor.UNKNOWN : positionIn(last, place);
                stop = stop == RecordCursor.UNKNOWN ? end : Math.min(stop, end);
                scans.put(place, new PartitionScan(fetcher, isBackward, start, stop, first));
            }
        }
        if (scans.isEmpty()) {
            throw ApiException.of(
                    Errors.LEADER_NOT_AVAILABLE,
                    ends.unavailable().isEmpty()
                            ? notices.getFirst()
                            : ends.unavailable().getFirst().reason());
        }
    }

    private static List<TopicPartition> select(TopicImage topic, @Nullable Integer partition) {
        if (partition != null && !topic.hasPartition(partition)) {
            throw ApiException.of(
                    Errors.UNKNOWN_TOPIC_OR_PARTITION,
                    "Topic %s has no partition %s.".formatted(topic.name(), partition));
        }
        if (partition == null && topic.partitions().size() > PARTITIONS_MAX) {
            throw ApiException.invalid(
                    "Topic %s has more than %s partitions; select one of them."
                            .formatted(topic.name(), PARTITIONS_MAX));
        }
        var indexes =
                partition == null
                        ? IntStream.range(0, topic.partitions().size())
                        : IntStream.of(partition);
        return indexes.mapToObj(index -> new TopicPartition(topic.name(), index)).toList();
    }

    /// A partition that was added after the cursor has only records that are newer than it.
    private static long positionIn(RecordCursor cursor, int place) {
        return place < cursor.positions().size() ? cursor.positions().get(place) : 0;
    }

    private void notice(String message) {
        if (notices.contains(message)) {
            return;
        }
        if (notices.size() < NOTICES_MAX) {
            notices.add(message);
        } else {
            omittedNotices++;
        }
    }

    /// Whether new records would be the next ones, and there are none.
    boolean isAtTail() {
        return !isBackward && scans.values().stream().noneMatch(PartitionScan::needsAdvance);
    }

    /// Returns the position of the first record that this read has not returned.
    String cursor() {
        var positions = new ArrayList<>(initialPositions);
        scans.forEach((place, scan) -> positions.set(place, scan.resumePosition()));
        return new RecordCursor(isBackward, positions).encode(scope);
    }

    /// @param truncateBytes the limit that `renderer` applies to keys and values
    <T> Result<T> run(int limit, int truncateBytes, RecordRenderer<T> renderer) {
        long deadlineNanos = System.nanoTime() + SCAN_NANOS_MAX;
        Comparator<PartitionScan> oldestFirst =
                Comparator.comparingLong((PartitionScan scan) -> scan.peek().record().timestamp())
                        .thenComparingInt(PartitionScan::partition);
        var ready = new PriorityQueue<>(isBackward ? oldestFirst.reversed() : oldestFirst);
        var unknown =
                scans.values().stream()
                        .filter(PartitionScan::needsAdvance)
                        .collect(Collectors.toCollection(ArrayDeque::new));
        var records = new ArrayList<T>();
        StopReason scanLimit = null;
        long returnedBytes = 0;
        while (records.size() < limit) {
            PartitionScan scan;
            if (!unknown.isEmpty() && scanLimit == null) {
                scan = unknown.remove();
                scanLimit = advance(scan, limit - records.size(), deadlineNanos);
            } else if (!ready.isEmpty()) {
                // Decoding the matches that were found has a time limit of its own.
                if (!records.isEmpty() && System.nanoTime() - deadlineNanos >= SCAN_NANOS_MAX) {
                    scanLimit = StopReason.TIME;
                    break;
                }
                var record = ready.element().peek();
                // The first size avoids converting a record that cannot fit.
                long bytes = record.truncatedBytes(truncateBytes);
                var rendered =
                        bytes > RETURNED_BYTES_MAX
                                ? null
                                : renderer.render(record, selection.view(record));
                bytes = rendered == null ? bytes : rendered.bytes();
                if (bytes > RETURNED_BYTES_MAX) {
                    notice(
                            "Offset %s of partition %s is omitted: the record exceeds %s MiB as JSON."
                                    .formatted(
                                            record.offset(),
                                            record.partition(),
                                            RETURNED_BYTES_MAX >> 20));
                } else if (returnedBytes + bytes > RETURNED_BYTES_MAX) {
                    break;
                } else {
                    records.add(rendered.value());
                    returnedBytes += bytes;
                }
                scan = ready.remove();
                scan.take();
            } else {
                break;
            }
            if (scan.peek() != null) {
                ready.add(scan);
            } else if (scan.needsAdvance()) {
                unknown.add(scan);
            }
        }
        StopReason reason;
        if (ready.isEmpty() && unknown.isEmpty()) {
            reason = StopReason.END;
        } else {
            reason =
                    records.size() == limit
                            ? StopReason.LIMIT
                            : Objects.requireNonNullElse(scanLimit, StopReason.BYTES);
        }
        var tail =
                partitions.stream()
                        .map(name -> ends.offsets().getOrDefault(name, RecordCursor.UNKNOWN));
        var tailCursor = new RecordCursor(false, tail.toList()).encode(scope);
        var unmatched =
                scans.values().stream()
                        .map(PartitionScan::unmatched)
                        .reduce(UnmatchedRecords.NONE, UnmatchedRecords::plus);
        if (omittedNotices > 0) {
            notices.add("%s further notices are omitted.".formatted(omittedNotices));
        }
        return new Result<>(
                records,
                reason,
                cursor(),
                tailCursor,
                scannedRecords,
                scannedBytes,
                notices,
                unmatched,
                scans.values().stream().mapToLong(PartitionScan::remainingOffsets).sum());
    }

    /// Returns the limit that ends the scanning, or null.
    private @Nullable StopReason advance(PartitionScan scan, int matchesMax, long deadlineNanos) {
        try {
            var step = scan.advance(selection, matchesMax, deadlineNanos);
            scannedRecords += step.records();
            scannedBytes += step.bytes();
            if (step.isThrottled()) {
                return StopReason.BYTES;
            }
        } catch (ApiException failure) {
            if (failure.status() == 403 || failure.status() == 429) {
                throw failure;
            }
            notice(
                    "Partition %s is incomplete: %s"
                            .formatted(scan.partition(), failure.getMessage()));
        }
        long retainedBytes = scans.values().stream().mapToLong(PartitionScan::retainedBytes).sum();
        if (scannedBytes >= SCANNED_BYTES_MAX || retainedBytes >= RETAINED_BYTES_MAX) {
            return StopReason.BYTES;
        }
        return System.nanoTime() - deadlineNanos >= 0 ? StopReason.TIME : null;
    }
}
