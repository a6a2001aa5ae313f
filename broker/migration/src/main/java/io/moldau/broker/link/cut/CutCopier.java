package io.moldau.broker.link.cut;

import io.moldau.broker.link.common.LinkContext;
import io.moldau.broker.link.common.LinkException;
import io.moldau.broker.link.source.SourceCluster;
import io.moldau.broker.text.NameLists;
import io.moldau.metadata.link.Cuts;
import io.moldau.metadata.link.Links;
import io.moldau.metadata.link.Pairs;
import io.moldau.proto.link.Cut;
import io.moldau.proto.link.CutPart;
import io.moldau.proto.link.CutRequest;
import io.moldau.proto.link.CutResponse;
import io.moldau.proto.link.Link;
import io.moldau.proto.link.LinkChange;
import io.moldau.proto.link.LinkedTopic;
import io.moldau.proto.link.PartitionCut;
import io.moldau.proto.link.PeerRequest;
import io.moldau.proto.link.StoreCut;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Obtains cuts of the primary one after the other, and stores each when the standby has committed
/// its records. Runs on the link controller's thread, and is valid for one role. Blocks.
///
/// A cut needs two snapshots. The log ends of the earlier one precede all markers of transactions
/// that the later one lacks. Between them lie only markers of the producers that have changed.
@NullMarked
public final class CutCopier {
    private static final long INTERVAL_MS_MIN = 2_000;

    /// A large primary is read less often: the pause is this multiple of the time that it took.
    private static final int PAUSE_FACTOR = 4;

    /// An unchanged cut is stored again after this time, so that its age stays known.
    private static final long RENEWAL_MS = 30_000;

    /// After this time without a cut, the reason is reported. A snapshot is then replaced unless
    /// its records are being copied, because the primary may have deleted them.
    private static final long CUT_OVERDUE_MS = 10_000;

    private static final int PARTITIONS_PER_CHANGE = 1_000;

    /// @param groupDigests the digests of the groups that this cluster has
    /// @param topicsDigest identifies the local partitions for which it has them
    private record Stored(long cutId, long digest, List<Long> groupDigests, long topicsDigest) {}

    /// @param known the state with which the snapshot's groups were compared, or null for none
    private record Pending(Snapshot previous, Snapshot snapshot, @Nullable Stored known) {}

    private final LinkContext link;
    private @Nullable Snapshot latest;
    private @Nullable Pending pending;
    private @Nullable Stored stored;
    private long nextReadMs;
    private long readAtMs;
    private long completeAtMs;
    private long nextReportMs;

    public CutCopier(LinkContext link) {
        this.link = link;
        nextReadMs = link.nowMs();
        completeAtMs = nextReadMs;
        nextReportMs = nextReadMs;
    }

    /// Returns true if [#step] has something to do.
    public boolean isDue(Link current) {
        return pending != null || link.nowMs() - nextReadMs >= 0 || isRequested(current);
    }

    private boolean isRequested(Link current) {
        var previous = latest;
        return previous != null
                && requestsBefore(previous) < current.getCutRequests()
                && link.nowMs() - completeAtMs < CUT_OVERDUE_MS;
    }

    private long requestsBefore(Snapshot snapshot) {
        var before = snapshot.linksBefore().link(link.name());
        return before == null ? 0 : before.getCutRequests();
    }

    /// Continues the periodic work, and reports in the link what it waits for too long.
    public void step(SourceCluster source) throws LinkException {
        String waitingFor;
        try {
            waitingFor = pending == null && isIdle(source) ? "" : advance(source);
        } catch (LinkException e) {
            nextReadMs = link.nowMs() + INTERVAL_MS_MIN;
            report("a problem to be resolved: " + e.getMessage());
            throw e;
        }
        report(waitingFor);
    }

    /// Stores a cut that begins now. If the primary has stopped its writes, this cluster then has
    /// exactly its offsets. Returns an empty string, or else what the cut is waiting for.
    public String copyNow(SourceCluster source) throws LinkException {
        pending = null;
        return advance(source);
    }

    private void report(String waitingFor) throws LinkException {
        long nowMs = link.nowMs();
        var reported = link.requireLink().getCutProblem();
        if (waitingFor.isEmpty()) {
            completeAtMs = nowMs;
        } else if (nowMs - completeAtMs < CUT_OVERDUE_MS || nowMs - nextReportMs < 0) {
            return;
        }
        if (!waitingFor.equals(reported)) {
            nextReportMs = nowMs + CUT_OVERDUE_MS;
            link.apply(LinkChange.newBuilder().setCutProblem(waitingFor));
        }
    }

    /// Finds out without a write to either quorum that a new cut would equal the stored one.
    private boolean isIdle(SourceCluster source) throws LinkException {
        var current = link.requireLink();
        var known = knownState(current);
        if (known == null
                || needsRenewal(current)
                || !link.topics().stream().allMatch(CutCopier::endsAtCut)) {
            return false;
        }
        long startMs = link.nowMs();
        var probe = PeerRequest.newBuilder().setCut(CutRequest.newBuilder().setProbe(true));
        long digest = source.peer().call(link, probe).getCut().getDigest();
        pauseAfter(startMs);
        return digest == known.digest();
    }

    private boolean needsRenewal(Link current) {
        return Pairs.isCutRequested(current)
                || Math.abs(link.clock().wallMs() - current.getCut().getTimeMs()) >= RENEWAL_MS;
    }

    private static boolean endsAtCut(LinkedTopic topic) {
        for (int i = 0; i < topic.getProgressCount(); i++) {
            var cut = Cuts.of(topic, i);
            var progress = topic.getProgress(i);
            if (progress.getEndOffset() > cut.getOffset()
                    || progress.getStartOffset() > cut.getStartOffset()) {
                return false;
            }
        }
        return true;
    }

    private @Nullable Stored knownState(Link current) {
        var known = stored;
        return known != null
                        && known.cutId() == current.getCut().getId()
                        && known.topicsDigest() == localTopicsDigest()
                ? known
                : null;
    }

    private long localTopicsDigest() {
        var image = link.image();
        long digest = 0;
        for (var topic : image.topics()) {
            var copy = image.links().topic(topic.name());
            long hash =
                    Digests.mix(topic.id().getLeastSignificantBits(), topic.partitions().size());
            digest += copy == null ? 0 : Digests.mix(hash, copy.getSourceTopicId());
        }
        return digest;
    }

    private void pauseAfter(long startMs) {
        readAtMs = link.nowMs();
        nextReadMs =
                readAtMs
                        + Math.clamp(
                                PAUSE_FACTOR * (readAtMs - startMs),
                                INTERVAL_MS_MIN,
                                CUT_OVERDUE_MS);
    }

    private String advance(SourceCluster source) throws LinkException {
        var next = pending;
        if (next == null) {
            long startMs = link.nowMs();
            try {
                next = read(source);
            } catch (Snapshot.UnavailableException e) {
                latest = null;
                return String.valueOf(e.getMessage());
            } finally {
                pauseAfter(startMs);
            }
        }
        var missing = new MissingRecords(next.snapshot(), link.image());
        var waitingFor = missing.describe();
        if (!waitingFor.isEmpty()) {
            pending = missing.isCopying() || link.nowMs() - readAtMs < CUT_OVERDUE_MS ? next : null;
            return waitingFor;
        }
        pending = null;
        var current = link.requireLink();
        if (current.hasCut()) {
            var withGaps = next.snapshot().topicsWithNewGaps(link.image().links());
            if (!withGaps.isEmpty()) {
                return "the copy of %s to overtake the primary's compaction and retention"
                        .formatted(NameLists.summary(withGaps));
            }
            storeCut(next, current);
            return "";
        }
        // The first copy runs without limits, because it may exceed the disks. Compaction may have
        // passed these offsets meanwhile, but not those of the snapshots that follow.
        var parts = new CutParts();
        addPartitions(next, parts);
        submit(0, parts, Cut.newBuilder());
        latest = null;
        return advance(source);
    }

    private Pending read(SourceCluster source) throws LinkException, Snapshot.UnavailableException {
        var current = link.requireLink();
        var previous = latest;
        latest = null;
        if (previous == null) {
            previous =
                    Snapshot.read(
                            link, source, CutRequest.newBuilder().setWithoutGroups(true), null);
        }
        var known = knownState(current);
        var request = CutRequest.newBuilder().setWithoutGroups(!current.hasCut());
        if (known != null) {
            request.addAllGroupDigests(known.groupDigests());
        }
        var snapshot = Snapshot.read(link, source, request.clone(), previous);
        if (!snapshot.topicsWithRecordsNewSince(previous).isEmpty()) {
            previous = snapshot;
            snapshot = Snapshot.read(link, source, request, previous);
            var added = snapshot.topicsWithRecordsNewSince(previous);
            if (!added.isEmpty()) {
                throw new Snapshot.UnavailableException(
                        "a pause in the creation of topics such as " + NameLists.summary(added));
            }
        }
        latest = snapshot;
        return new Pending(previous, snapshot, known);
    }

    private void storeCut(Pending next, Link current) throws LinkException {
        var snapshot = next.snapshot();
        var known = next.known();
        long topicsDigest = localTopicsDigest();
        var parts = new CutParts();
        addPartitions(next, parts);
        snapshot.producersChangedSince(next.previous())
                .forEach(mark -> parts.add(mark, CutPart.Builder::addProducers));
        GroupChanges.add(link, snapshot, parts);
        stored = null;
        long cutId = current.getCut().getId();
        if (!parts.isEmpty() || needsRenewal(current)) {
            submit(
                    cutId++,
                    parts,
                    Cut.newBuilder()
                            .setTimeMs(snapshot.timeMs())
                            .setNewProducerIdsFrom(next.previous().response().getNextProducerId())
                            .setNewProducerIdsTo(snapshot.response().getNextProducerId())
                            .setServedRequests(requestsBefore(snapshot)));
        }
        var digests =
                new ArrayList<>(
                        known == null
                                ? Collections.nCopies(Digests.BUCKETS, 0L)
                                : known.groupDigests());
        snapshot.response()
                .getGroupsList()
                .forEach(bucket -> digests.set(bucket.getBucket(), bucket.getDigest()));
        stored =
                new Stored(
                        cutId,
                        snapshot.response().getDigest(),
                        digests,
                        known == null ? topicsDigest : known.topicsDigest());
    }

    private void addPartitions(Pending next, CutParts parts) {
        var links = link.image().links();
        for (var topic : next.snapshot().topics().values()) {
            var copy = Snapshot.copyOf(topic, links);
            if (copy == null) {
                continue;
            }
            var changed = CutPart.Partitions.newBuilder().setTopicId(copy.getTopicId());
            for (int i = 0; i < topic.getPartitionCount(); i++) {
                var cut = cutOf(topic, i, next);
                if (!cut.equals(Cuts.of(copy, i))) {
                    changed.putCuts(i, cut);
                }
                if (changed.getCutsCount() == PARTITIONS_PER_CHANGE
                        || (changed.getCutsCount() > 0 && i == topic.getPartitionCount() - 1)) {
                    parts.add(changed.build(), CutPart.Builder::addPartitions);
                    changed.clearCuts();
                }
            }
        }
    }

    private static PartitionCut cutOf(CutResponse.Topic topic, int partition, Pending next) {
        var cut = PartitionCut.newBuilder();
        if (next.previous().has(topic)) {
            var name = new TopicPartition(topic.getName(), partition);
            cut.setOffset(next.previous().ends().getOrDefault(name, 0L))
                    .setStableOffset(next.previous().stableOffsets().getOrDefault(name, 0L));
        }
        var copy = Snapshot.copyOf(topic, next.snapshot().linksBefore());
        return cut.setStartOffset(
                        copy == null ? 0 : Links.progressOf(copy, partition).getStartOffset())
                .build();
    }

    private void submit(long previousId, CutParts parts, Cut.Builder cut) throws LinkException {
        var all = parts.toList();
        for (int i = 0; i < all.size(); i++) {
            var command =
                    StoreCut.newBuilder().setPreviousId(previousId).setIndex(i).setPart(all.get(i));
            if (i == all.size() - 1) {
                command.setCut(cut);
            }
            link.apply(LinkChange.newBuilder().setStoreCut(command));
        }
    }
}
