package io.moldau.metadata.link;

import io.moldau.proto.link.Cut;
import io.moldau.proto.link.Link;
import io.moldau.proto.link.LinkedTopic;
import io.moldau.proto.link.PairRole;
import io.moldau.proto.link.PartitionCut;
import io.moldau.proto.link.PartitionPromotion;
import io.moldau.proto.link.ProducerMark;
import java.util.HashMap;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// What the last cut of a standby includes and requires; see `cut.proto`.
@NullMarked
public final class Cuts {
    /// The cut of a partition whose log end has not been reported since this cluster was the
    /// primary.
    public static final PartitionCut AT_LOG_END = PartitionCut.newBuilder().setOffset(-1).build();

    private Cuts() {}

    /// Returns true if a forced promotion can make each transaction whole or absent.
    public static boolean isComplete(Link link) {
        return link.getCut().getTimeMs() > 0;
    }

    /// Forgets the cut of a standby that cannot return to it, and with it the limits of all
    /// partitions. The next cut is obtained like the first one.
    public static Links giveUp(Links links) {
        var link = links.pairLink();
        return link != null && link.hasCut() && Pairs.is(link, PairRole.STANDBY)
                ? links.with(link.toBuilder().clearCut().clearStagedCut().build())
                : links;
    }

    /// A partition that is newer than the cut is cut at offset 0.
    public static PartitionCut of(LinkedTopic topic, int partition) {
        return topic.getCutsOrDefault(partition, PartitionCut.getDefaultInstance());
    }

    public static boolean isAtLogEnd(LinkedTopic topic, int partition) {
        return of(topic, partition).getOffset() < 0;
    }

    /// Returns the offset from which a forced promotion may remove records or abort their
    /// transactions, or [Long#MAX_VALUE]. Those records must stay local, and must not replace
    /// earlier ones in a compaction.
    public static long stableLimit(Links links, String topic, int partition) {
        var cut = limiting(links, topic, partition);
        return cut == null ? Long.MAX_VALUE : cut.getStableOffset();
    }

    /// Returns the offset up to which a copy may follow the source's log start. The groups of the
    /// cut may not have consumed the records that the source has deleted since.
    public static long startLimit(Links links, String topic, int partition) {
        var cut = limiting(links, topic, partition);
        return cut == null ? Long.MAX_VALUE : Math.min(cut.getStartOffset(), cut.getStableOffset());
    }

    private static @Nullable PartitionCut limiting(Links links, String name, int partition) {
        var topic = links.topic(name);
        var link = topic == null || !Links.isCopy(topic) ? null : links.link(topic.getLink());
        return topic == null || link == null || !link.hasCut() || isAtLogEnd(topic, partition)
                ? null
                : of(topic, partition);
    }

    public static boolean needsRewind(PartitionPromotion plan) {
        return plan.getFromOffset() < plan.getToOffset();
    }

    /// Returns true if the leader has done its part of a forced promotion.
    public static boolean isPromoted(LinkedTopic topic, int partition) {
        var promotion = topic.getPartitionPromotionsMap().get(partition);
        return promotion != null && promotion.getDone();
    }

    /// Returns true if a producer with an unknown transactional ID may be from before a forced
    /// promotion, which has removed the IDs. The former primary may have fenced it.
    public static boolean precedesPromotion(Links links, long producerId, long nextProducerId) {
        var link = links.pairLink();
        return link != null
                && link.hasPromotion()
                && (producerId < link.getPromotion().getFirstProducerId()
                        || producerId >= nextProducerId);
    }

    /// Returns a test of whether the cut includes the transaction of a commit marker. It is valid
    /// for the markers from [PartitionCut#getOffset()] on.
    public static Predicate<ProducerMark> inclusionIn(Cut cut) {
        var producers = new HashMap<Long, ProducerMark>();
        cut.getProducersList().forEach(each -> producers.put(each.getProducerId(), each));
        return marker -> {
            long id = marker.getProducerId();
            var last = producers.get(id);
            if (last == null) {
                return id >= cut.getNewProducerIdsFrom() && id < cut.getNewProducerIdsTo();
            }
            // The commits of one epoch have increasing times. Only a marker that replaces a lost
            // one has none, and it has the epoch of its records.
            return marker.getEpoch() == last.getEpoch()
                    ? marker.getTimeMs() > 0 && marker.getTimeMs() <= last.getTimeMs()
                    : marker.getEpoch() < last.getEpoch();
        };
    }
}
