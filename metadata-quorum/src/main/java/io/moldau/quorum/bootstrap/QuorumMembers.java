package io.moldau.quorum.bootstrap;

import io.moldau.env.HostPort;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.NodeImage;
import io.moldau.metadata.PartitionImage;
import io.moldau.metadata.decision.PartitionRules;
import io.moldau.quorum.MetadataQuorum;
import io.moldau.quorum.common.QuorumMember;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Adapts the metadata quorum to the [ClusterMembers] interface, which handles nodes that join and
/// leave.
public record QuorumMembers(MetadataQuorum quorum, ClusterPeer self) implements ClusterMembers {
    private static final Logger LOGGER = LoggerFactory.getLogger(QuorumMembers.class);

    @Override
    public boolean isLeader() {
        return quorum.isLeader();
    }

    @Override
    public Optional<HostPort> leader() {
        var leader = quorum.leaderId();
        return leader.isEmpty() ? Optional.empty() : address(leader.getAsInt());
    }

    @Override
    public long leaderSilenceMs() {
        return quorum.membership().leaderSilenceMs();
    }

    private Optional<HostPort> address(int nodeId) {
        if (nodeId == self.nodeId()) {
            return Optional.of(self.address());
        }
        try {
            return Optional.of(quorum.addressOf(nodeId));
        } catch (NoSuchElementException unknown) {
            LOGGER.atDebug()
                    .addKeyValue("nodeId", nodeId)
                    .setCause(unknown)
                    .log("no address is known for the node");
            return Optional.empty();
        }
    }

    @Override
    public List<ClusterPeer> voters() {
        return peers(quorum.membership().voters());
    }

    @Override
    public List<ClusterPeer> observers() {
        return peers(quorum.membership().observers());
    }

    /// A node that started standalone has no address in the quorum's configuration. Only the local
    /// node can be such a member.
    private List<ClusterPeer> peers(List<QuorumMember> members) {
        return members.stream()
                .flatMap(member ->
                        address(member)
                                .map(at ->
                                        new ClusterPeer(member.nodeId(), member.directoryId(), at))
                                .stream())
                .toList();
    }

    private Optional<HostPort> address(QuorumMember member) {
        return member.address() == null || member.nodeId() == self.nodeId()
                ? address(member.nodeId())
                : Optional.of(member.address());
    }

    @Override
    public Set<Integer> takenNodeIds() {
        ClusterImage image = quorum.image();
        var taken = new HashSet<>(image.nodes().keySet());
        for (var topic : image.topics()) {
            topic.partitions().forEach(partition -> taken.addAll(partition.replicas()));
        }
        return taken;
    }

    /// From [FeatureLevel#MISSING_LOGS] on, the node reports the logs as missing instead. A broker
    /// of an import has its logs, although it has not registered yet.
    @Override
    public List<String> partitionsAtRisk(int nodeId) {
        var image = quorum.image();
        if (image.supports(FeatureLevel.MISSING_LOGS)
                || image.node(nodeId) != null
                || image.kafkaImport().isAwaited(nodeId)) {
            return List.of();
        }
        var names = new ArrayList<String>();
        for (var topic : image.topicsOn(nodeId)) {
            if (topic.internal() || PartitionRules.of(topic.name(), image).uncleanElections()) {
                continue;
            }
            for (int i = 0; i < topic.partitions().size(); i++) {
                var partition = topic.partitions().get(i);
                if (partition.leader() == PartitionImage.NO_LEADER
                        && partition.replicas().contains(nodeId)) {
                    names.add(topic.name() + "-" + i);
                }
            }
        }
        return names.stream().sorted().toList();
    }

    @Override
    public boolean isAlive(int nodeId) {
        var node = quorum.image().node(nodeId);
        return node != null && !node.fenced();
    }

    @Override
    public boolean isRegistered(int nodeId, Uuid directoryId) {
        var node = quorum.image().node(nodeId);
        return node != null && node.directoryId().equals(directoryId);
    }

    @Override
    public Map<Integer, HostPort> registeredAddresses() {
        return quorum.image().nodes().values().stream()
                .filter(node -> node.clusterAddress() != null)
                .collect(Collectors.toMap(NodeImage::id, NodeImage::clusterAddress));
    }

    @Override
    public int featureLevel() {
        return quorum.image().featureLevel();
    }

    public static QuorumMember member(ClusterPeer peer) {
        return new QuorumMember(peer.nodeId(), peer.directoryId(), peer.address());
    }

    @Override
    public void restartedAt(ClusterPeer peer) {
        quorum.membership().restartedAt(member(peer));
    }

    @Override
    public CompletableFuture<Void> addObserver(ClusterPeer peer) {
        return quorum.membership().add(member(peer), false);
    }

    @Override
    public CompletableFuture<Void> replace(ClusterPeer replaced, ClusterPeer peer) {
        return quorum.membership().replace(member(replaced), member(peer));
    }

    @Override
    public CompletableFuture<Void> remove(ClusterPeer peer) {
        return quorum.membership().remove(member(peer));
    }

    @Override
    public CompletableFuture<Void> promote(ClusterPeer peer) {
        return quorum.membership().promote(member(peer));
    }

    @Override
    public CompletableFuture<Void> demote(ClusterPeer peer, boolean isForced) {
        return quorum.membership().demote(member(peer), isForced);
    }
}
