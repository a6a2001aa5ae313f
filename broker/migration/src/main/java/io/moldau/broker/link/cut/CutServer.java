package io.moldau.broker.link.cut;

import static io.moldau.broker.link.cut.Digests.bucketOf;
import static io.moldau.broker.link.cut.Digests.mix;
import static io.moldau.broker.text.NameLists.summary;

import com.google.protobuf.ByteString;
import io.moldau.broker.link.common.LinkContext;
import io.moldau.broker.link.common.LinkException;
import io.moldau.broker.link.common.Signal;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.DecidedTransaction;
import io.moldau.metadata.OffsetCapture;
import io.moldau.metadata.PartitionImage;
import io.moldau.metadata.TopicImage;
import io.moldau.metadata.link.Pairs;
import io.moldau.metadata.share.ShareGroupCopies;
import io.moldau.metadata.share.ShareGroupImage;
import io.moldau.proto.link.CutRequest;
import io.moldau.proto.link.CutResponse;
import io.moldau.proto.link.PairRole;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/// Serves one request for a snapshot of the primary's groups, producers and topics. It submits no
/// command, and serializes only what has changed. Blocks.
@NullMarked
public final class CutServer {
    private static final long MARKERS_WAIT_MS = 2_000;
    private static final long MARKERS_POLL_MS = 20;

    private final CutRequest request;
    private final ClusterImage image;
    private final CutResponse.Builder response = CutResponse.newBuilder();

    private CutServer(CutRequest request, ClusterImage image) {
        this.request = request;
        this.image = image;
    }

    public static CutResponse serve(LinkContext link, CutRequest request) throws LinkException {
        CutServer server;
        try (var state = link.store().capture()) {
            if (state == null) {
                throw LinkException.retriable("the node is not applying its metadata");
            }
            var pair = state.image().links().pairLink();
            if (pair == null || !Pairs.is(pair, PairRole.PRIMARY)) {
                throw LinkException.retriable("the cluster is not the primary");
            }
            server = new CutServer(request, state.image());
            long digest = mix(server.topicsDigest(), server.addProducers());
            digest = mix(mix(digest, link.nodeId()), state.offsets().version());
            var groups = server.shareGroupDigests();
            server.response
                    .setStateSerial(Pairs.serialOf(pair.getPair()))
                    .setNextProducerId(state.image().parts().nextProducerId())
                    .setDigest(mix(digest, groups.total()));
            if (!request.getProbe() && !request.getWithoutGroups()) {
                server.addGroups(state.offsets(), groups);
            }
        }
        if (!request.getProbe()) {
            var waitingFor = server.awaitMarkers(link);
            if (!waitingFor.isEmpty()) {
                return CutResponse.newBuilder().setWaitingFor(waitingFor).build();
            }
            server.addTopics(link.image());
        }
        return server.response.build();
    }

    private List<TopicImage> topics() {
        return image.topics().stream().filter(topic -> !topic.internal()).toList();
    }

    private long topicsDigest() {
        long digest = 1;
        for (var topic : topics()) {
            digest += mix(topic.id().getLeastSignificantBits(), topic.partitions().size());
        }
        return digest;
    }

    /// @param later an image in which the snapshot's markers are committed
    private void addTopics(ClusterImage later) {
        long digest = 1;
        for (var topic : topics()) {
            var added =
                    response.addTopicsBuilder()
                            .setName(topic.name())
                            .setTopicId(topic.id().toString())
                            .setPartitionCount(topic.partitions().size());
            var leaders = Objects.requireNonNullElse(later.topic(topic.id()), topic).partitions();
            long hash = topic.id().getLeastSignificantBits();
            for (var partition : leaders.subList(0, added.getPartitionCount())) {
                added.addLeaderEpochs(partition.leaderEpoch());
                hash = mix(hash, partition.leaderEpoch());
            }
            digest += hash;
        }
        response.setTopicsDigest(digest);
        if (digest == request.getTopicsDigest()) {
            response.clearTopics();
        }
    }

    private long addProducers() {
        var digests = new Digests();
        for (var each : image.transactions().all()) {
            long id = each.producer().producerId();
            digests.add(
                    bucketOf(id),
                    mix(mix(mix(0, id), each.producer().epoch()), each.changedAtMs()));
        }
        if (request.getProbe()) {
            return digests.total();
        }
        var changed = new CutResponse.Producers.Builder[Digests.BUCKETS];
        for (int i : changedBuckets(digests, request.getProducerDigestsList())) {
            changed[i] = response.addProducersBuilder().setBucket(i).setDigest(digests.of(i));
        }
        for (var each : image.transactions().all()) {
            var bucket = changed[bucketOf(each.producer().producerId())];
            if (bucket != null) {
                bucket.addProducersBuilder()
                        .setProducerId(each.producer().producerId())
                        .setEpoch(each.producer().epoch())
                        .setTimeMs(each.changedAtMs());
            }
        }
        return digests.total();
    }

    private Digests shareGroupDigests() {
        var digests = new Digests();
        image.shareGroups()
                .groups()
                .forEach((id, group) -> digests.add(bucketOf(id), hashOf(group)));
        return digests;
    }

    /// @param digests has the share groups
    private void addGroups(OffsetCapture offsets, Digests digests) {
        var groups = offsets.groups();
        for (var group : groups) {
            // A random digest matches neither the previous nor the next one.
            long checksum = offsets.checksum(group).orElse(ThreadLocalRandom.current().nextLong());
            digests.add(bucketOf(group), mix(checksum, group));
        }
        var changed = new CutResponse.Groups.Builder[Digests.BUCKETS];
        for (int i : changedBuckets(digests, request.getGroupDigestsList())) {
            changed[i] = response.addGroupsBuilder().setBucket(i).setDigest(digests.of(i));
        }
        for (var group : groups) {
            var bucket = changed[bucketOf(group)];
            if (bucket != null) {
                offsets.take(group)
                        .forEach(each ->
                                bucket.addOffsets(ByteString.copyFrom(each.block().bytes())));
            }
        }
        for (var group : image.shareGroups().groups().values()) {
            var bucket = changed[bucketOf(group.groupId())];
            if (bucket != null) {
                bucket.addShareGroups(ShareGroupCopies.of(group));
            }
        }
    }

    private static long hashOf(ShareGroupImage group) {
        long[] sum = {0};
        group.topics()
                .forEach((topicId, partitions) ->
                        partitions.forEach((index, state) -> {
                            long hash = mix(topicId.getLeastSignificantBits(), index);
                            hash = mix(hash, state.startOffset());
                            for (var range : state.ranges()) {
                                hash = mix(mix(hash, range.length()), range.deliveryCount());
                                hash = mix(hash, range.state().name().hashCode());
                            }
                            sum[0] += hash;
                        }));
        return mix(sum[0], group.groupId());
    }

    private static int[] changedBuckets(Digests digests, List<Long> known) {
        return IntStream.range(0, Digests.BUCKETS).filter(i -> digests.differs(i, known)).toArray();
    }

    /// Waits until the commit markers of the snapshot are committed, so that they lie below any
    /// high watermark that is read later. Returns what is missing, or an empty string.
    private String awaitMarkers(LinkContext link) {
        var offline = new TreeSet<String>();
        for (var topic : topics()) {
            for (int i = 0; i < topic.partitions().size(); i++) {
                if (topic.partitions().get(i).leader() == PartitionImage.NO_LEADER) {
                    offline.add(topic.name() + "-" + i);
                }
            }
        }
        if (!offline.isEmpty()) {
            return "a leader of %s in the primary".formatted(summary(offline));
        }
        var commits = new ArrayList<>(image.transactions().decided());
        commits.removeIf(each -> !each.isCommit());
        var backoff = new Signal();
        long deadlineMs = link.nowMs() + MARKERS_WAIT_MS;
        while (!commits.isEmpty() && link.nowMs() - deadlineMs < 0) {
            backoff.await(MARKERS_POLL_MS);
            var transactions = link.image().transactions();
            commits.removeIf(each -> {
                var pending = transactions.decided(each.producer());
                return pending == null || pending.decidedMs() != each.decidedMs();
            });
        }
        var ids = commits.stream().map(DecidedTransaction::transactionalId).distinct().sorted();
        return commits.isEmpty()
                ? ""
                : "the primary to write the commit markers of " + summary(ids.toList());
    }
}
