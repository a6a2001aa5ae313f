package io.moldau.broker.tiering;

import io.moldau.broker.metrics.RemoteStats;
import io.moldau.broker.objectstore.ObjectStore;
import io.moldau.broker.tiering.format.SegmentHistory;
import io.moldau.broker.tiering.format.SegmentReader;
import io.moldau.broker.tiering.format.SegmentRebuilder;
import io.moldau.metadata.StoreClaims;
import io.moldau.metadata.tier.KeyPrefixes;
import io.moldau.proto.tiering.RemoteSegment;
import io.moldau.proto.tiering.TieredLog;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// Looks for committed segments in this node's own store, before a replica deletes its copy of
/// their records. Thread-safe.
///
/// The store must also have a claim that was proposed after the commit. A copy of the cluster that
/// lacks the commit then lacks that claim too, and does not take the object for an abandoned one.
final class SegmentConfirmations {
    /// The failure of a partition that no longer asks is forgotten after this time.
    private static final long IDLE_MS = 30_000;

    /// @param first the first segment that the store lacks
    /// @param toRepair the segment to upload again. If `first` is a gap, that is the next lost
    ///   object, whose index names the objects of the gap.
    /// @param hasPredecessor whether the store has the index before `toRepair`
    private record Loss(RemoteSegment first, RemoteSegment toRepair, boolean hasPredecessor) {}

    private static final class Entry {
        final Activity search;
        @Nullable Request request;
        long askedAtMs;

        /// The last loss whose object this replica's records did not reproduce.
        volatile @Nullable Loss unrepairable;

        Entry(Activity search) {
            this.search = search;
        }
    }

    private static final class Request {
        final TopicPartition name;
        final TieredLog log;
        final long from;
        final long to;
        final CompletableFuture<Long> result = new CompletableFuture<>();
        long claimSequence = -1;

        Request(TopicPartition name, TieredLog log, long from, long to) {
            this.name = name;
            this.log = log;
            this.from = from;
            this.to = to;
        }
    }

    private final TieringContext context;
    private final SegmentRepair repair;
    private final Map<TopicPartition, Entry> entries = new LinkedHashMap<>();

    SegmentConfirmations(TieringContext context, SegmentRepair repair) {
        this.repair = repair;
        this.context = context;
    }

    /// See [io.moldau.broker.partition.RemoteLogs#confirm].
    CompletableFuture<Long> confirm(TopicPartition name, TieredLog log, long from, long to) {
        var request = new Request(name, log, from, to);
        Request replaced;
        synchronized (this) {
            var entry =
                    entries.computeIfAbsent(
                            name,
                            _ ->
                                    new Entry(
                                            new Activity(
                                                    RemoteStats.CONFIRMING,
                                                    name,
                                                    context.clock())));
            replaced = entry.request;
            entry.request = request;
            noteClaim(request);
        }
        if (replaced != null) {
            replaced.result.complete(replaced.from);
        }
        return request.result;
    }

    /// The partition may have seen the commit before this node's image has it.
    private void noteClaim(Request request) {
        var claims = new StoreClaims(context.commands().metadata().image());
        var logs = claims.image().tieredLogs();
        var known = logs.log(Uuid.fromString(request.log.getTopicId()), request.log.getPartition());
        if (request.claimSequence < 0
                && (known == null
                        ? logs.state().getLastGeneration() >= request.log.getGeneration()
                        : known.getGeneration() > request.log.getGeneration()
                                || known.getRewoundEpoch() > request.log.getRewoundEpoch()
                                || known.getEndOffset() >= request.log.getEndOffset())) {
            request.claimSequence = claims.coveringSequence();
        }
    }

    void tick() {
        var due = new ArrayList<Runnable>();
        long nowMs = context.clock().monotonicMs();
        synchronized (this) {
            for (var entry : entries.values()) {
                var request = entry.request;
                if (request == null) {
                    continue;
                }
                noteClaim(request);
                entry.askedAtMs = nowMs;
                if (entry.search.isReady()
                        && request.claimSequence >= 0
                        && context.access().hasClaim(request.claimSequence)) {
                    entry.request = null;
                    due.add(() -> search(entry, request));
                }
            }
            entries.values()
                    .removeIf(entry -> entry.search.isReady() && nowMs - entry.askedAtMs > IDLE_MS);
        }
        due.forEach(Runnable::run);
    }

    private void search(Entry entry, Request request) {
        var end = new AtomicLong(request.from);
        var hasStarted = new AtomicBoolean();
        entry.search.start(
                () -> {
                    hasStarted.set(true);
                    return Activity.call(context.workers().maintenance(), () -> find(request, end))
                            .thenCompose(lost ->
                                    lost.map(each -> onMissing(entry, request, each))
                                            .orElseGet(
                                                    () -> CompletableFuture.completedFuture(null)))
                            .whenComplete((_, _) -> request.result.complete(end.get()));
                },
                () -> {});
        if (!hasStarted.get()) {
            request.result.complete(request.from);
        }
    }

    /// Raises `end` over the consecutive segments that the store lists with their sizes, and
    /// returns the first one that it lacks.
    private Optional<Loss> find(Request request, AtomicLong end) throws IOException {
        var log = request.log;
        if (!isRetained(log, request.from)) {
            return Optional.empty();
        }
        var segments = segmentsBetween(log, request.from, request.to);
        var missing = missingOf(log, segments);
        for (var segment : segments) {
            if (!missing.isEmpty() && segment.equals(missing.getFirst())) {
                return isRetained(log, end.get())
                        ? Optional.of(lossOf(log, segment))
                        : Optional.empty();
            }
            end.set(segment.getEndOffset());
        }
        return Optional.empty();
    }

    private Loss lossOf(TieredLog log, RemoteSegment first) throws IOException {
        var toRepair =
                SegmentHistory.isGap(first) ? nextLostObject(log, first).orElse(first) : first;
        return new Loss(
                first,
                toRepair,
                new SegmentRebuilder(context.writer()).hasPredecessor(log, toRepair));
    }

    private Optional<RemoteSegment> nextLostObject(TieredLog log, RemoteSegment gap)
            throws IOException {
        return missingOf(log, segmentsBetween(log, gap.getEndOffset(), log.getEndOffset())).stream()
                .filter(segment -> !SegmentHistory.isGap(segment))
                .findFirst();
    }

    private List<RemoteSegment> segmentsBetween(TieredLog log, long from, long to)
            throws IOException {
        var segments = new ArrayList<RemoteSegment>();
        context.reader()
                .visit(
                        log,
                        range ->
                                range.getLast().getEndOffset() > from
                                        && range.getStartOffset() < to,
                        segment -> !segments.add(segment));
        return segments;
    }

    private List<RemoteSegment> missingOf(TieredLog log, List<RemoteSegment> segments)
            throws IOException {
        var sizes = segments.isEmpty() ? Map.<String, Long>of() : list(log, segments);
        return segments.stream()
                .filter(segment ->
                        sizes.getOrDefault(context.reader().keyOf(log, segment), -1L)
                                != SegmentReader.objectBytes(segment))
                .toList();
    }

    /// The metadata of a node that was paused can still have objects that the cluster has deleted.
    private CompletableFuture<Void> onMissing(Entry entry, Request request, Loss loss) {
        return context.commands()
                .metadata()
                .barrier()
                .thenCompose(_ ->
                        isRetained(request.log, loss.first().getEndOffset() - 1)
                                ? onLost(entry, request, loss)
                                : CompletableFuture.completedFuture(null));
    }

    /// The next search finds an object that was uploaded again.
    private CompletableFuture<Void> onLost(Entry entry, Request request, Loss loss) {
        var lost = loss.first();
        var attempt =
                loss.equals(entry.unrepairable) || !context.access().mayWrite()
                        ? CompletableFuture.completedFuture(false)
                        : repair.run(request.name, request.log, loss.toRepair())
                                .thenApply(result -> {
                                    entry.unrepairable =
                                            result == SegmentRepair.Result.NOT_REPRODUCIBLE
                                                    ? loss
                                                    : null;
                                    return result == SegmentRepair.Result.UPLOADED;
                                });
        return attempt.thenCompose(isRepaired ->
                isRepaired
                        ? CompletableFuture.completedFuture(null)
                        : CompletableFuture.failedFuture(
                                new IOException(
                                        "The store lacks the object with the offsets %s to %s under %s, so this node keeps its local records from there on. Restore the object from a copy of the store, or delete the records before offset %s with DeleteRecords (moldau topics trim)"
                                                .formatted(
                                                        lost.getStartOffset(),
                                                        lost.getEndOffset() - 1,
                                                        prefixOf(request.log),
                                                        lost.getEndOffset()))));
    }

    private String prefixOf(TieredLog log) {
        return KeyPrefixes.ofLog(context.commands().metadata().image().clusterId(), log);
    }

    private boolean isRetained(TieredLog log, long offset) {
        var current =
                context.commands()
                        .metadata()
                        .image()
                        .tieredLogs()
                        .log(Uuid.fromString(log.getTopicId()), log.getPartition());
        return current != null
                && current.getGeneration() == log.getGeneration()
                && current.getRewoundEpoch() == log.getRewoundEpoch()
                && current.getStartOffset() <= offset;
    }

    private Map<String, Long> list(TieredLog log, List<RemoteSegment> segments) throws IOException {
        var reader = context.reader();
        var sizes = new HashMap<String, Long>();
        var firstKey = reader.keyOf(log, segments.getFirst());
        var lastKey = reader.keyOf(log, segments.getLast());
        var after = firstKey.substring(0, firstKey.length() - 1);
        while (after.compareTo(lastKey) < 0) {
            var page =
                    reader.store()
                            .list(
                                    prefixOf(log),
                                    after,
                                    Math.min(segments.size() + 1, ObjectStore.PAGE_OBJECTS));
            page.objects().forEach(object -> sizes.put(object.key(), object.sizeBytes()));
            after = page.more() ? page.objects().getLast().key() : lastKey;
        }
        return sizes;
    }

    synchronized List<TieringFailure> failures() {
        return entries.values().stream()
                .map(entry -> entry.search.failure())
                .filter(Objects::nonNull)
                .toList();
    }
}
