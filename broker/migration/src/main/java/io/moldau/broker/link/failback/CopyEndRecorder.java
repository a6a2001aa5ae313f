package io.moldau.broker.link.failback;

import io.moldau.broker.link.common.LinkContext;
import io.moldau.broker.link.common.LinkException;
import io.moldau.proto.link.Link;
import io.moldau.proto.link.LinkedTopic;
import io.moldau.proto.link.LogProbe;
import io.moldau.proto.link.PairChange;
import io.moldau.proto.link.ProbeRequest;
import io.moldau.proto.link.ProbeResult;
import io.moldau.proto.link.RecordCopyEnds;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Gatherers;
import org.jspecify.annotations.NullMarked;

/// Stores the last copied batches of each partition after a forced promotion. A failback may come
/// after retention or compaction has removed them, and would otherwise have to save whole logs.
@NullMarked
record CopyEndRecorder(LinkContext link, LogProbes probes) {
    /// The newest epoch may have only the markers of the promotion, and the former primary may have
    /// lost the next one in a power failure.
    private static final int EPOCHS = 3;

    private static final class Pending {
        final RecordCopyEnds.Entry.Builder entry;

        /// The next batch to find is the last one below this leader epoch; 0 if there is none.
        int epochEnd;

        boolean isUnavailable;

        Pending(LinkedTopic topic, int partition) {
            entry =
                    RecordCopyEnds.Entry.newBuilder()
                            .setTopicId(topic.getTopicId())
                            .setPartition(partition);
            epochEnd = topic.getOpened().getLeaderEpoch();
        }

        LogProbe.Builder probe() {
            return LogProbe.newBuilder()
                    .setTopicId(entry.getTopicId())
                    .setPartition(entry.getPartition())
                    .setEndOfEpoch(epochEnd - 1);
        }

        void onResult(ProbeResult result) {
            isUnavailable = result.getUnavailable();
            var batch = result.getBatch();
            if (result.hasBatch() && batch.getLeaderEpoch() < epochEnd) {
                entry.getEndBuilder().addBatches(batch);
                epochEnd = batch.getLeaderEpoch();
            } else {
                epochEnd = 0;
            }
        }
    }

    /// Returns true if all partitions are recorded. Blocks.
    boolean run(Link current) throws LinkException {
        var missing = new ArrayList<Pending>();
        for (var topic : link.topics()) {
            var promotion = topic.getOpened();
            for (int i = 0; i < promotion.getPartitionCount(); i++) {
                if (topic.getState() == LinkedTopic.State.PROMOTED && !promotion.containsEnds(i)) {
                    missing.add(new Pending(topic, i));
                }
            }
        }
        for (var part :
                missing.stream()
                        .gather(Gatherers.windowFixed(ClusterLogs.PROBES_PER_REQUEST))
                        .toList()) {
            for (int i = 0; i < EPOCHS; i++) {
                probe(part.stream().filter(each -> each.epochEnd > 0).toList());
            }
            var command = RecordCopyEnds.newBuilder();
            part.stream()
                    .filter(each -> !each.isUnavailable)
                    .forEach(each -> command.addEntries(each.entry));
            if (command.getEntriesCount() > 0) {
                link.apply(current, PairChange.newBuilder().setRecordCopyEnds(command));
            }
        }
        return missing.stream().noneMatch(each -> each.isUnavailable);
    }

    private void probe(List<Pending> partitions) {
        var request = ProbeRequest.newBuilder();
        partitions.forEach(each -> request.addProbes(each.probe()));
        var response = probes.probe(request.build());
        for (int i = 0; i < partitions.size(); i++) {
            partitions.get(i).onResult(response.getResults(i));
        }
    }
}
