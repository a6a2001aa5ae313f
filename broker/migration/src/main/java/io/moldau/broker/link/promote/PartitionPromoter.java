package io.moldau.broker.link.promote;

import io.moldau.broker.link.common.LinkContext;
import io.moldau.broker.partition.LinkedLog;
import io.moldau.broker.partition.Partition;
import io.moldau.broker.partition.PartitionLookup;
import io.moldau.broker.partition.ReplicaManager;
import io.moldau.log.batch.TxnEndMarker;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.link.Cuts;
import io.moldau.metadata.link.Links;
import io.moldau.metadata.link.RewindTable;
import io.moldau.proto.link.Link;
import io.moldau.proto.link.LinkChange;
import io.moldau.proto.link.LinkedTopic;
import io.moldau.proto.link.PartitionPromotion;
import io.moldau.proto.link.ProducerMark;
import io.moldau.proto.link.ReportPromotion;
import io.moldau.proto.link.Rewind;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Takes the next step of a forced promotion in each partition that this node leads. The step
/// follows from the metadata and the log, so any leader can continue. Blocks.
@NullMarked
public final class PartitionPromoter {
    private static final Logger LOGGER = LoggerFactory.getLogger(PartitionPromoter.class);
    private static final int COMMAND_BYTES = 128 * 1024;

    private final LinkContext link;
    private final ClusterImage image;
    private final Link current;
    private final Predicate<ProducerMark> isInCut;
    private final ReportPromotion.Builder reports = ReportPromotion.newBuilder();
    private int reportBytes;

    private PartitionPromoter(LinkContext link, ClusterImage image, Link current) {
        this.link = link;
        this.image = image;
        this.current = current;
        this.isInCut = Cuts.inclusionIn(current.getCut());
    }

    /// @param current the link in `image`, in the role `PROMOTING`
    public static void run(
            LinkContext link, ReplicaManager replicas, ClusterImage image, Link current) {
        var promoter = new PartitionPromoter(link, image, current);
        for (var local : image.topicsOn(link.nodeId())) {
            var topic = image.links().topic(local.name());
            for (int i = 0; topic != null && i < local.partitions().size(); i++) {
                int epoch = local.partitions().get(i).leaderEpoch();
                if (Links.isCopy(topic)
                        && !Cuts.isPromoted(topic, i)
                        && replicas.findLeader(local.id(), i, epoch)
                                instanceof PartitionLookup.Found(var partition)) {
                    promoter.promote(topic, partition, epoch);
                }
            }
        }
        promoter.submitReports();
    }

    private void promote(LinkedTopic topic, Partition partition, int leaderEpoch) {
        try {
            var next = step(topic, partition, new LinkedLog(partition, leaderEpoch));
            if (next != null) {
                var entry =
                        ReportPromotion.Entry.newBuilder()
                                .setTopicId(topic.getTopicId())
                                .setPartition(partition.name().partition())
                                .setLeaderEpoch(leaderEpoch)
                                .setPromotion(next)
                                .build();
                reports.addEntries(entry);
                reportBytes += entry.getSerializedSize();
            }
        } catch (IOException e) {
            LOGGER.atDebug()
                    .addKeyValue("partition", partition.name())
                    .setCause(e)
                    .log("cannot read the log for the promotion; retrying");
        }
        if (reportBytes >= COMMAND_BYTES) {
            submitReports();
        }
    }

    private void submitReports() {
        if (reportBytes > 0) {
            link.submit(LinkChange.newBuilder().setReportPromotion(reports)).join();
            reports.clear();
            reportBytes = 0;
        }
    }

    /// Returns what to report, or null.
    private @Nullable PartitionPromotion step(LinkedTopic topic, Partition partition, LinkedLog log)
            throws IOException {
        int index = partition.name().partition();
        var rewind = image.links().rewinds().get(Uuid.fromString(topic.getTopicId()), index);
        if (rewind != null
                && (RewindTable.isSaving(rewind) || rewind.containsUntruncated(link.nodeId()))) {
            return null;
        }
        var position = CompletableFuture.supplyAsync(log::position, partition::execute).join();
        // Another leader may lack the records above the high watermark.
        if (position == null || position.highWatermark() < position.endOffset()) {
            return null;
        }
        boolean isStable = position.stableOffset() == position.endOffset();
        var plan = topic.getPartitionPromotionsMap().get(index);
        boolean keepsRecords = current.getPromotion().getKeepsRecords();
        if (plan == null) {
            var scan = new MarkerScan(isInCut, position.endOffset());
            if (!keepsRecords && Cuts.isComplete(current) && !Cuts.isAtLogEnd(topic, index)) {
                // The plan is final, so no later leader may have a marker that this log lacks.
                if (!CompletableFuture.supplyAsync(log::haveSuccessorsTruncated, partition::execute)
                        .join()) {
                    return null;
                }
                scan.read(log, Cuts.of(topic, index).getOffset());
            }
            plan = scan.plan();
            return plan.toBuilder().setDone(isStable && !Cuts.needsRewind(plan)).build();
        }
        var result = plan.toBuilder().clearCommits().setDone(true);
        if (Cuts.needsRewind(plan)) {
            if (rewind != null && rewind.getPairEpoch() == current.getPair().getOwn().getEpoch()) {
                result.setTruncated(rewind.getStage() == Rewind.Stage.TRUNCATING)
                        .setSavedRecords(rewind.getSavedRecords());
            } else if (!keepsRecords) {
                return null;
            }
        }
        if (!isStable) {
            endTransactions(
                    partition, log, result.getTruncated() ? plan.getCommitsList() : List.of());
            return null;
        }
        return result.build();
    }

    private static void endTransactions(
            Partition partition, LinkedLog log, List<ProducerMark> commits) {
        var markers = new HashMap<Long, TxnEndMarker>();
        for (var each : commits) {
            markers.put(
                    each.getProducerId(),
                    new TxnEndMarker(
                            each.getProducerId(),
                            (short) each.getEpoch(),
                            0,
                            true,
                            each.getTimeMs()));
        }
        CompletableFuture.runAsync(() -> log.endTransactions(markers), partition::execute).join();
    }
}
