package io.moldau.metadata.link;

import io.moldau.proto.link.Cutover;
import io.moldau.proto.link.Link;
import io.moldau.proto.link.LinkedTopic;
import io.moldau.proto.link.LinkedTopic.State;
import io.moldau.proto.link.LinksSnapshot;
import io.moldau.proto.link.Progress;
import io.moldau.proto.link.RewindTask;
import io.moldau.proto.link.Subject;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;

/// The cluster links and their topics. Immutable.
///
/// The values are the protobuf messages of `link.proto`, which documents their fields. A [Link]
/// contains the credentials for its source and must not be logged.
///
/// @param links the links by name
/// @param topics the linked topics by name
/// @param earlyProducerIdEnd the producer IDs below this one were allocated before the cluster's
///   first link, so copied batches may have the same IDs
/// @param pairLink the link of this cluster's pair, or null. Such a link is the cluster's only one
public record Links(
        PMap<String, Link> links,
        PMap<String, LinkedTopic> topics,
        long earlyProducerIdEnd,
        RewindTable rewinds,
        @Nullable Link pairLink) {
    public static final Links EMPTY =
            new Links(HashTreePMap.empty(), HashTreePMap.empty(), 0, RewindTable.EMPTY);

    /// A cluster that has had a link allocates producer IDs above this one. Other clusters count
    /// from 0 and do not reach it.
    public static final long PRODUCER_ID_FLOOR = 1L << 40;

    /// The producer ID with which a reversed link writes to its source. No cluster allocates it.
    public static final long REVERSE_PRODUCER_ID = 1L << 62;

    public Links(
            PMap<String, Link> links,
            PMap<String, LinkedTopic> topics,
            long earlyProducerIdEnd,
            RewindTable rewinds) {
        this(links, topics, earlyProducerIdEnd, rewinds, pairLinkOf(links));
    }

    public @Nullable Link link(String name) {
        return links.get(name);
    }

    private static @Nullable Link pairLinkOf(PMap<String, Link> links) {
        var only = links.size() == 1 ? links.values().iterator().next() : null;
        return only != null && only.hasPair() ? only : null;
    }

    /// Returns false in a cluster of a pair that is not the open primary.
    public boolean acceptsWrites() {
        var link = pairLink();
        return link == null || Pairs.acceptsWrites(link.getPair());
    }

    /// Returns the ID below which two producers of this cluster's pair may have the same one, or 0.
    public long sharedProducerIdEnd() {
        return pairLink == null
                ? 0
                : Math.max(earlyProducerIdEnd, pairLink.getPair().getSharedProducerIdEnd());
    }

    public @Nullable LinkedTopic topic(String name) {
        return topics.isEmpty() ? null : topics.get(name);
    }

    /// Returns the topics of a link, sorted by name.
    public List<LinkedTopic> topicsOf(String link) {
        return topics.values().stream()
                .filter(topic -> topic.getLink().equals(link))
                .sorted(Comparator.comparing(LinkedTopic::getName))
                .toList();
    }

    /// Returns true if the topic's log must contain only the source's batches.
    public boolean isCopy(String topic) {
        var linked = topic(topic);
        return linked != null && isCopy(linked);
    }

    /// Returns the leader epoch below which the topic's batches have the epochs of a link's source,
    /// or 0 if none have. Such an epoch does not tell when this cluster appended the batch.
    public int copiedEpochEnd(String topic) {
        var linked = topic(topic);
        if (linked == null) {
            return 0;
        }
        return isCopy(linked) ? Integer.MAX_VALUE : linked.getPromotedEpoch();
    }

    public static boolean isCopy(LinkedTopic topic) {
        return topic.getState() == State.COPYING || topic.getState() == State.FAILED;
    }

    public static boolean isReversed(LinkedTopic topic) {
        return topic.getState() == State.REVERSING || topic.getState() == State.REVERSE_FAILED;
    }

    /// Returns true if the topic's clients are to return to the source, or have returned.
    public static boolean movesToSource(LinkedTopic topic) {
        return isReversed(topic) || topic.getState() == State.RETURNED;
    }

    /// Returns true if records of the topic are being copied, in either direction.
    public static boolean isActive(LinkedTopic topic) {
        return topic.getState() == State.COPYING || topic.getState() == State.REVERSING;
    }

    /// Returns true if a cutover is in progress and includes the topic.
    public static boolean isInCutover(Link link, LinkedTopic topic) {
        var cutover = link.getCutover();
        return link.hasCutover()
                && (cutover.getToSource() ? isReversed(topic) : isCopy(topic))
                && (cutover.getTopicsCount() == 0
                        || Collections.binarySearch(cutover.getTopicsList(), topic.getName()) >= 0);
    }

    /// Returns the nodes whose late request could remove a cutover's fence, or reset the offsets of
    /// a group that has returned.
    public static List<Integer> writersAwaitedBy(Cutover cutover, Link link) {
        var pending = link.getPendingWrites();
        boolean waits =
                cutover.getToSource()
                        ? !cutover.getAcceptedList().contains(Subject.OFFSETS)
                        : cutover.getFenceSource() && pending.getFencesCount() > 0;
        return waits ? pending.getNodeIdsList() : List.of();
    }

    public static Progress progressOf(LinkedTopic topic, int partition) {
        return partition < topic.getProgressCount()
                ? topic.getProgress(partition)
                : Progress.getDefaultInstance();
    }

    /// Returns the number of offsets that remain to be copied.
    public static long lagOf(Progress progress) {
        long from = Math.max(progress.getCopiedOffset(), progress.getStartOffset());
        return Math.max(0, progress.getEndOffset() - from);
    }

    public Links with(Link link) {
        return new Links(links.plus(link.getName(), link), topics, earlyProducerIdEnd, rewinds);
    }

    public Links with(LinkedTopic topic) {
        return new Links(links, topics.plus(topic.getName(), topic), earlyProducerIdEnd, rewinds);
    }

    /// Returns what the node must do before its replica takes a role, or null.
    public @Nullable RewindTask truncationOf(Uuid topicId, int partition, int nodeId) {
        var rewind = rewinds.get(topicId, partition);
        return rewind == null ? null : rewind.getUntruncatedMap().get(nodeId);
    }

    public Links with(RewindTable changed) {
        return new Links(links, topics, earlyProducerIdEnd, changed);
    }

    /// Removes a link. Its promoted topics are remembered only while the check for early producer
    /// IDs needs them.
    public Links withoutLink(String name) {
        var remaining = topics;
        for (var topic : topicsOf(name)) {
            remaining =
                    earlyProducerIdEnd == 0 || topic.getState() == State.DELETED
                            ? remaining.minus(topic.getName())
                            : remaining.plus(
                                    topic.getName(),
                                    LinkedTopic.newBuilder()
                                            .setName(topic.getName())
                                            .setTopicId(topic.getTopicId())
                                            .setState(State.PROMOTED)
                                            .setPromotedEpoch(topic.getPromotedEpoch())
                                            .build());
        }
        return new Links(links.minus(name), remaining, earlyProducerIdEnd, rewinds.withoutPair());
    }

    /// Returns the links of a cluster that is restored from this one. It is not part of the pair,
    /// and must not contact the peer. The copies of a standby remain those of a plain link.
    public Links withoutPair() {
        if (pairLink == null) {
            return this;
        }
        return pairLink.getPromoted()
                ? withoutLink(pairLink.getName())
                : with(
                        pairLink.toBuilder()
                                .clearPair()
                                .clearCut()
                                .clearStagedCut()
                                .clearCutProblem()
                                .clearPromotion()
                                .build());
    }

    /// Handles the deletion of a topic. The link copies it again unless it was promoted.
    public Links withoutTopic(String name) {
        var topic = topic(name);
        if (topic == null) {
            return this;
        }
        var remaining = new Links(links, topics.minus(name), earlyProducerIdEnd, rewinds);
        if (topic.getState() == State.FAILED) {
            return Cuts.giveUp(remaining); // The primary may still have the topic.
        }
        return isCopy(topic) || topic.getLink().isEmpty()
                ? remaining
                : with(
                        LinkedTopic.newBuilder()
                                .setName(name)
                                .setLink(topic.getLink())
                                .setState(State.DELETED)
                                .build());
    }

    public LinksSnapshot toSnapshot() {
        return LinksSnapshot.newBuilder()
                .addAllLinks(new TreeMap<>(links).values())
                .addAllTopics(new TreeMap<>(topics).values())
                .setEarlyProducerIdEnd(earlyProducerIdEnd)
                .addAllRewinds(rewinds.sorted())
                .build();
    }

    public static Links of(LinksSnapshot snapshot) {
        var restored =
                new Links(
                        EMPTY.links,
                        EMPTY.topics,
                        snapshot.getEarlyProducerIdEnd(),
                        RewindTable.of(snapshot.getRewindsList()));
        for (var link : snapshot.getLinksList()) {
            restored = restored.with(link);
        }
        for (var topic : snapshot.getTopicsList()) {
            restored = restored.with(topic);
        }
        return restored;
    }

    @Override
    public String toString() {
        return "links %s with %s topics".formatted(links.keySet(), topics.size());
    }
}
