package io.moldau.broker.link.cut;

import io.moldau.broker.link.common.LinkContext;
import io.moldau.broker.link.common.LinkException;
import io.moldau.broker.link.source.SourceCluster;
import io.moldau.metadata.link.Links;
import io.moldau.metadata.link.Pairs;
import io.moldau.proto.link.CutRequest;
import io.moldau.proto.link.CutResponse;
import io.moldau.proto.link.LinkedTopic;
import io.moldau.proto.link.PeerRequest;
import io.moldau.proto.link.ProducerMark;
import io.moldau.proto.link.Progress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.clients.admin.ListOffsetsResult.ListOffsetsResultInfo;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// A snapshot of the primary's metadata, and the ends of its logs after it.
///
/// @param timeMs the wall-clock time before the request
/// @param linksBefore this cluster's links before the request
/// @param response has only the changed groups
/// @param topics all topics of the primary, by name
/// @param producers all buckets
/// @param ends the high watermarks, below which the snapshot's transactions have their markers
@NullMarked
record Snapshot(
        long timeMs,
        Links linksBefore,
        CutResponse response,
        Map<String, CutResponse.Topic> topics,
        List<CutResponse.Producers> producers,
        Map<TopicPartition, Long> stableOffsets,
        Map<TopicPartition, Long> ends) {

    /// The primary cannot give a snapshot now. The message completes "waiting for".
    static final class UnavailableException extends Exception {
        private static final long serialVersionUID = 1L;

        UnavailableException(String waitingFor) {
            super(waitingFor, null, false, false);
        }
    }

    /// @param request says which groups are needed
    static Snapshot read(
            LinkContext link,
            SourceCluster source,
            CutRequest.Builder request,
            @Nullable Snapshot previous)
            throws LinkException, UnavailableException {
        long timeMs = link.clock().wallMs();
        var linksBefore = link.image().links();
        var producers =
                new ArrayList<>(
                        Collections.nCopies(
                                Digests.BUCKETS, CutResponse.Producers.getDefaultInstance()));
        if (previous != null) {
            Collections.copy(producers, previous.producers);
            request.setTopicsDigest(previous.response.getTopicsDigest());
        }
        producers.forEach(bucket -> request.addProducerDigests(bucket.getDigest()));
        var response = source.peer().call(link, PeerRequest.newBuilder().setCut(request)).getCut();
        if (!response.getWaitingFor().isEmpty()) {
            throw new UnavailableException(response.getWaitingFor());
        }
        var before = linksBefore.link(link.name());
        if (before != null && response.getStateSerial() < Pairs.serialOf(before.getPair())) {
            throw new UnavailableException(
                    "a problem to be resolved: the primary has lost metadata, so its offsets are not copied");
        }
        response.getProducersList().forEach(bucket -> producers.set(bucket.getBucket(), bucket));
        var topics = new HashMap<String, CutResponse.Topic>();
        if (previous != null && request.getTopicsDigest() == response.getTopicsDigest()) {
            topics.putAll(previous.topics);
        }
        response.getTopicsList().forEach(topic -> topics.put(topic.getName(), topic));
        topics.keySet().removeIf(name -> !source.isSelected(name));
        var partitions = new ArrayList<TopicPartition>();
        for (var topic : topics.values()) {
            for (int i = 0; i < topic.getPartitionCount(); i++) {
                partitions.add(new TopicPartition(topic.getName(), i));
            }
        }
        var stableOffsets = source.endOffsets(partitions, IsolationLevel.READ_COMMITTED);
        var ends = endsOf(topics, source.listEnds(partitions, IsolationLevel.READ_UNCOMMITTED));
        return new Snapshot(timeMs, linksBefore, response, topics, producers, stableOffsets, ends);
    }

    /// Fails if a former leader has responded, whose log may end before the snapshot's markers. The
    /// controller then reconnects, and so looks up the leaders again.
    static Map<TopicPartition, Long> endsOf(
            Map<String, CutResponse.Topic> topics,
            Map<TopicPartition, ListOffsetsResultInfo> listed)
            throws LinkException {
        var ends = new HashMap<TopicPartition, Long>();
        for (var entry : listed.entrySet()) {
            var name = entry.getKey();
            var topic = Objects.requireNonNull(topics.get(name.topic()));
            if (entry.getValue().leaderEpoch().orElse(-1)
                    < topic.getLeaderEpochs(name.partition())) {
                throw LinkException.retriable(
                        "a former leader of %s in the primary still responds".formatted(name));
            }
            ends.put(name, entry.getValue().offset());
        }
        return ends;
    }

    /// Returns the topics that have records, and that `earlier` lacks. One that was restored has
    /// old markers, which only the ends of an earlier snapshot can tell from those after the cut.
    Set<String> topicsWithRecordsNewSince(Snapshot earlier) {
        var names = new TreeSet<String>();
        ends.forEach((name, end) -> {
            if (end > 0 && !earlier.has(Objects.requireNonNull(topics.get(name.topic())))) {
                names.add(name.topic());
            }
        });
        return names;
    }

    boolean has(CutResponse.Topic topic) {
        var own = topics.get(topic.getName());
        return own != null && own.getTopicId().equals(topic.getTopicId());
    }

    /// Returns the copy of one of the primary's topics, or null.
    static @Nullable LinkedTopic copyOf(CutResponse.Topic topic, Links links) {
        var copy = links.topic(topic.getName());
        return copy != null && copy.getSourceTopicId().equals(topic.getTopicId()) ? copy : null;
    }

    /// Returns the topics of which this cluster has copied compacted records, or skipped deleted
    /// ones, since the request. The primary may have removed those because of later transactions.
    Set<String> topicsWithNewGaps(Links links) {
        var names = new TreeSet<String>();
        for (var topic : topics.values()) {
            if (gapsOf(copyOf(topic, links)) != gapsOf(copyOf(topic, linksBefore))) {
                names.add(topic.getName());
            }
        }
        return names;
    }

    private static long gapsOf(@Nullable LinkedTopic copy) {
        return copy == null
                ? 0
                : copy.getLostRecords()
                        + copy.getProgressList().stream()
                                .mapToLong(Progress::getCompactedFetches)
                                .sum();
    }

    /// Returns the producers that have changed since `earlier`. One that no longer exists gets a
    /// mark after all of its markers.
    List<ProducerMark> producersChangedSince(Snapshot earlier) {
        var changed = new ArrayList<ProducerMark>();
        for (var bucket : response.getProducersList()) {
            var before = new HashMap<Long, ProducerMark>();
            earlier.producers
                    .get(bucket.getBucket())
                    .getProducersList()
                    .forEach(mark -> before.put(mark.getProducerId(), mark));
            for (var mark : bucket.getProducersList()) {
                if (!mark.equals(before.remove(mark.getProducerId()))) {
                    changed.add(mark);
                }
            }
            before.values()
                    .forEach(mark ->
                            changed.add(mark.toBuilder().setEpoch(Integer.MAX_VALUE).build()));
        }
        return changed;
    }
}
