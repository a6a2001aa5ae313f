package io.moldau.broker.link.copy;

import io.moldau.broker.client.ClusterClient;
import io.moldau.broker.client.RemoteMetadata.Leader;
import io.moldau.broker.link.client.SourceConfig;
import io.moldau.broker.link.common.LinkContext;
import io.moldau.broker.partition.LinkedLog;
import io.moldau.broker.partition.Partition;
import io.moldau.metadata.link.Links;
import io.moldau.proto.link.LinkedTopic;
import io.moldau.proto.link.VerifiedRange;
import java.io.IOException;
import java.util.List;
import java.util.OptionalLong;
import org.apache.kafka.common.protocol.Errors;

/// Reads a partition from both clusters and compares it range by range. It covers the offsets that
/// both logs contain and that are stable here.
public final class PartitionVerifier {
    static final String LATE_WRITE =
            "the source has a record that was written after the link stopped copying";

    /// Bounds one call, so that a request of `moldau link verify` ends within its timeout.
    private static final long CALL_MS_MAX = 2_000;

    private final LinkContext link;
    private final SourceReader source;
    private final Partition partition;
    private final LinkedLog log;

    PartitionVerifier(LinkContext link, ClusterClient client, Leader leader, Partition partition) {
        this.link = link;
        boolean isCompacted = link.topicConfig(partition.name().topic()).compacts();
        this.source = new SourceReader(client, leader, partition.name(), isCompacted);
        this.partition = partition;
        this.log = new LinkedLog(partition, partition.leadership().leaderEpoch());
    }

    /// Compares the next range of a partition that this node leads.
    public static VerifiedRange verify(
            LinkContext link,
            SourceConfig source,
            LinkedTopic topic,
            Partition partition,
            long from,
            long to)
            throws IOException {
        try (var client = source.newClient()) {
            var metadata = client.metadata(List.of(topic.getName()));
            if (metadata.lacks(topic.getName())) {
                return emptyAt(from).setDifference("the source has no such topic").build();
            }
            var leader = metadata.leaderOf(partition.name());
            return SourceConfig.isSameTopic(topic.getSourceTopicId(), leader.topicId())
                    ? new PartitionVerifier(link, client, leader, partition)
                            .verifyWithEnds(from, to)
                    : emptyAt(from)
                            .setDifference("the source's topic was deleted and created again")
                            .build();
        }
    }

    /// Also reports a log that is longer than it may be: a copy after the source was truncated, or
    /// the source after a client has written to it since the promotion.
    private VerifiedRange verifyWithEnds(long from, long to) throws IOException {
        var range = verify(from, to);
        if (!range.getComplete() || !range.getDifference().isEmpty()) {
            return range;
        }
        long end = read(0, 1).position().endOffset();
        var data = source.fetch(end);
        var topic = link.image().links().topic(partition.name().topic());
        if (topic == null || topic.getState() == LinkedTopic.State.RETURNED) {
            return range;
        }
        if (Links.isCopy(topic)) {
            boolean isTruncated =
                    data.errorCode() == Errors.OFFSET_OUT_OF_RANGE.code()
                            && source.logStart() <= end;
            return isTruncated
                    ? range.toBuilder().setDifference("only this cluster has a record").build()
                    : range;
        }
        long latestEnd = read(0, 1).position().endOffset();
        if (data.errorCode() == Errors.NONE.code() && data.highWatermark() > latestEnd) {
            return differs(range, latestEnd, "only the source has a record");
        }
        if (topic.getState() == LinkedTopic.State.REVERSING || link.name().isEmpty()) {
            return range;
        }
        long copiedEnd =
                PromotedEnds.find(
                        log,
                        topic,
                        Links.progressOf(topic, partition.name().partition()).getCopiedOffset());
        var late =
                topic.getState() == LinkedTopic.State.PROMOTED && source.logStart() > copiedEnd
                        ? OptionalLong.of(copiedEnd)
                        : findLateWrite(copiedEnd, Long.MAX_VALUE);
        return late.isPresent() ? differs(range, late.getAsLong(), LATE_WRITE) : range;
    }

    private static VerifiedRange differs(VerifiedRange range, long offset, String difference) {
        return range.toBuilder().setToOffset(offset).setDifference(difference).build();
    }

    /// Returns the first offset in a range at which a client has written to the source. Comparing
    /// the logs misses it once compaction or retention has removed that offset here.
    OptionalLong findLateWrite(long from, long to) throws IOException {
        return source.find(
                from,
                to,
                batch ->
                        !batch.isControlBatch() && batch.producerId() != Links.REVERSE_PRODUCER_ID);
    }

    /// Compares from `from` towards `to`, until the first difference or for a limited time.
    VerifiedRange verify(long from, long to) throws IOException {
        long startMs = link.nowMs();
        var total = compareNext(from, to).toBuilder();
        while (!total.getComplete()
                && total.getDifference().isEmpty()
                && link.nowMs() - startMs < CALL_MS_MAX) {
            var range = compareNext(total.getToOffset(), to);
            total.setToOffset(range.getToOffset())
                    .setBytes(total.getBytes() + range.getBytes())
                    .setCompactedRecords(total.getCompactedRecords() + range.getCompactedRecords())
                    .setDifference(range.getDifference())
                    .setComplete(range.getComplete());
        }
        return total.build();
    }

    private VerifiedRange compareNext(long offset, long to) throws IOException {
        long from = Math.max(offset, read(offset, 1).position().startOffset());
        var data = source.fetch(from);
        if (data.errorCode() == Errors.OFFSET_OUT_OF_RANGE.code()) {
            long sourceStart = source.logStart();
            if (sourceStart <= from) {
                return emptyAt(from).setComplete(true).build();
            }
            from = sourceStart;
            data = source.fetch(from);
        }
        SourceReader.check(data.errorCode());
        var local = read(from, SourceReader.READ_BYTES);
        if (local.position().startOffset() > from) {
            return emptyAt(local.position().startOffset()).build();
        }
        long end = Math.min(to, Math.min(data.highWatermark(), local.position().stableOffset()));
        if (from >= end) {
            return emptyAt(from).setComplete(true).build();
        }
        var records = SourceFetch.recordsOf(data);
        if (!records.hasRemaining() && !source.isCompacted()) {
            return emptyAt(from).build(); // A read from tiered storage has timed out.
        }
        var range = RangeComparison.compare(local, records, from, end, source.isCompacted());
        // Ending here, a verification does not follow a growing log forever.
        return range.toBuilder().setComplete(range.getToOffset() == end).build();
    }

    private static VerifiedRange.Builder emptyAt(long offset) {
        return VerifiedRange.newBuilder().setFromOffset(offset).setToOffset(offset);
    }

    private LocalBatches read(long offset, int maxBytes) throws IOException {
        return LocalBatches.require(log, offset, maxBytes);
    }
}
