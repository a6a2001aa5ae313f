package io.moldau.broker.backup.restore;

import static java.util.stream.Collectors.toSet;

import io.moldau.broker.backup.format.BackupException;
import io.moldau.broker.backup.format.BackupStore;
import io.moldau.broker.backup.format.FallbackStore;
import io.moldau.broker.backup.format.ObjectSources;
import io.moldau.broker.backup.format.StoredBackup;
import io.moldau.broker.objectstore.ObjectStore;
import io.moldau.broker.tiering.format.SegmentReader;
import io.moldau.metadata.TopicImage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/// The records that a restore would take from one topic of a backup. Blocks.
///
/// @param spans by partition index
record TopicContent(StoredBackup backup, TopicImage topic, List<LogSpan> spans) {
    static SegmentReader segmentsOf(StoredBackup backup, Function<String, ObjectStore> stores) {
        var sources = ObjectSources.byPrefix(backup.metadata().image());
        var store = new FallbackStore(backup.store().store(), () -> sources, stores);
        return new BackupStore(store, backup.store().keys()).segments();
    }

    static TopicContent of(
            StoredBackup backup,
            TopicImage topic,
            SegmentReader segments,
            Omissions omissions,
            PartReader reader)
            throws IOException {
        var spans = new ArrayList<LogSpan>();
        for (var log : backup.logsOf(topic)) {
            var objects =
                    new LogObjects(
                            backup.store(),
                            segments,
                            topic.name(),
                            log,
                            omissions.within(topic.name(), log));
            spans.add(LogSpan.of(objects, reader, backup.manifest().getBegunMs()));
        }
        return new TopicContent(backup, topic, spans);
    }

    long begunMs() {
        return backup.manifest().getBegunMs();
    }

    boolean hasRecords() throws IOException {
        for (var span : spans) {
            if (span.hasRecords()) {
                return true;
            }
        }
        return false;
    }

    /// Returns the earliest timestamp at the start of a partition, or [Long#MAX_VALUE].
    long firstTimeMs() throws IOException {
        long firstMs = Long.MAX_VALUE;
        for (var span : spans) {
            if (span.hasRecords() && span.firstTimeMs() >= 0) {
                firstMs = Math.min(firstMs, span.firstTimeMs());
            }
        }
        return firstMs;
    }

    /// Returns the commit markers whose transactions the time limit would tear.
    ///
    /// @throws BackupException if that cannot be told of a marker
    List<TransactionSplit.Marker> tornCommits(long untilMs) throws IOException {
        if (untilMs <= 0 || untilMs >= begunMs() || spans.size() == 1) {
            return List.of();
        }
        // No marker is dated before its decision, so no later transaction has a restored one.
        long latestMs = untilMs;
        var partitions = new ArrayList<CommitMarkers>();
        for (var span : spans) {
            partitions.add(span.commitMarkers());
            if (span.isExtended()) {
                for (var marker : partitions.getLast().restoredSince(untilMs + 1)) {
                    latestMs = Math.max(latestMs, marker.timeMs());
                }
            }
        }
        var omitted = new ArrayList<TransactionSplit.Marker>();
        for (var partition : partitions) {
            omitted.addAll(partition.omittedUntil(latestMs + TransactionSplit.CLOCK_SKEW_MS));
        }
        var firstMs = omitted.stream().mapToLong(TransactionSplit.Marker::decidedMs).min();
        if (firstMs.isEmpty()) {
            return List.of();
        }
        var producers = omitted.stream().map(TransactionSplit.Marker::producerId).collect(toSet());
        var restored = new ArrayList<TransactionSplit.Marker>();
        for (var partition : partitions) {
            partition.restoredSince(firstMs.getAsLong() - TransactionSplit.CLOCK_SKEW_MS).stream()
                    .filter(marker -> producers.contains(marker.producerId()))
                    .forEach(restored::add);
        }
        return TransactionSplit.torn(topic.name(), restored, omitted);
    }
}
