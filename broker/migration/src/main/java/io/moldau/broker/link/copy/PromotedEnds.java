package io.moldau.broker.link.copy;

import io.moldau.broker.partition.LinkedLog;
import io.moldau.broker.partition.Partition;
import io.moldau.metadata.link.Links;
import io.moldau.proto.link.LinkedTopic;
import io.moldau.proto.link.ReportProgress;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.NullMarked;

/// Finds where the copies of promoted partitions have ended, so that the metadata keeps it.
///
/// A forced promotion does not wait for the leaders' reports, so the log can have more copied
/// records than the last one shows. The log's leader epochs tell only until retention or compaction
/// removes those records. Not thread-safe. Blocks.
@NullMarked
final class PromotedEnds {

    private record Leadership(TopicPartition name, String topicId, int leaderEpoch) {}

    private record Led(LinkedTopic topic, Partition partition) {}

    private final Map<Leadership, Led> led = new HashMap<>();

    /// The partitions whose last report is known to be final.
    private final Set<Leadership> settled = new HashSet<>();

    /// Returns the first offset from `reported` on that was not copied before the promotion.
    ///
    /// @param reported the partition's last reported progress
    static long find(LinkedLog log, LinkedTopic topic, long reported) throws IOException {
        var local = LocalBatches.require(log, reported, 1);
        var batches = local.batches().iterator();
        int epoch = topic.getPromotedEpoch();
        if (!batches.hasNext() || batches.next().partitionLeaderEpoch() >= epoch) {
            return reported;
        }
        var end = LocalBatches.endOfEpoch(log, epoch - 1);
        return end.epoch() < 0 ? local.position().endOffset() : end.endOffset();
    }

    /// Adds a promoted partition that this node leads to the next [#takeReports()].
    void add(LinkedTopic topic, Partition partition, int leaderEpoch) {
        led.put(
                new Leadership(partition.name(), topic.getTopicId(), leaderEpoch),
                new Led(topic, partition));
    }

    /// Returns a report for each added partition whose copy ends after its last report.
    List<ReportProgress.Entry> takeReports() {
        var reports = new ArrayList<ReportProgress.Entry>();
        settled.retainAll(led.keySet());
        led.keySet().removeAll(settled);
        for (var each : led.entrySet()) {
            try {
                check(each.getKey(), each.getValue(), reports);
            } catch (IOException _) {
                // The log is unavailable, so the next call checks it again.
            }
        }
        led.clear();
        return reports;
    }

    private void check(Leadership leadership, Led each, List<ReportProgress.Entry> reports)
            throws IOException {
        var log = new LinkedLog(each.partition(), leadership.leaderEpoch());
        var progress = Links.progressOf(each.topic(), leadership.name().partition());
        long reported = progress.getCopiedOffset();
        var epochEnd = LocalBatches.endOfEpoch(log, each.topic().getPromotedEpoch() - 1);
        if (epochEnd.epoch() >= 0 && epochEnd.endOffset() <= reported) {
            settled.add(leadership); // The usual case needs no records.
            return;
        }
        var position = LocalBatches.require(log, reported, 1).position();
        long end = find(log, each.topic(), reported);
        if (end > reported) {
            // Another leader may lack the records above the high watermark.
            if (end <= position.highWatermark()) {
                // The report must not confirm a write-back that begins before it is applied.
                var ended =
                        progress.toBuilder()
                                .setKnown(false)
                                .setCopiedOffset(end)
                                .setEndOffset(Math.max(end, progress.getEndOffset()));
                reports.add(
                        ReportProgress.Entry.newBuilder()
                                .setTopicId(leadership.topicId())
                                .setPartition(leadership.name().partition())
                                .setLeaderEpoch(leadership.leaderEpoch())
                                .setProgress(ended)
                                .build());
            }
        } else if (position.stableOffset() > reported || position.endOffset() <= reported) {
            // Otherwise an open transaction hides the records after the report.
            settled.add(leadership);
        }
    }
}
