package io.moldau.quorum.session;

import io.moldau.env.HostPort;
import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataCommand.RegisterNode;
import io.moldau.metadata.NodeEndpoint;
import io.moldau.metadata.PartitionId;
import io.moldau.metadata.election.SyncedTopics;
import java.util.List;
import java.util.Set;
import java.util.function.BiPredicate;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// The information that a node registers when it starts.
///
/// @param incarnation a random id that is generated at every process start
/// @param directoryId the id of the node's metadata directory
/// @param clusterAddress the node's inter-node address; `null` for a single node
/// @param clean true if everything that the node had acknowledged is still on its disk
/// @param intact if not `clean`, the replicas that still have everything
/// @param synced if not `clean`, the topics of which a power failure cannot have taken anything
/// @param isLogMissing returns true if the node certainly started without a log of the partition
/// @param beforeSession commands that are committed after the registration and before the node
///   opens a session
public record NodeRegistration(
        int nodeId,
        Uuid incarnation,
        Uuid directoryId,
        List<NodeEndpoint> endpoints,
        @Nullable HostPort clusterAddress,
        @Nullable String rack,
        boolean clean,
        Set<PartitionId> intact,
        SyncedTopics synced,
        BiPredicate<TopicPartition, Uuid> isLogMissing,
        List<MetadataCommand> beforeSession) {

    RegisterNode command(long knownEpoch) {
        return new RegisterNode(
                nodeId,
                incarnation,
                directoryId,
                endpoints,
                clusterAddress,
                rack,
                FeatureLevel.NEWEST,
                knownEpoch,
                clean,
                intact,
                synced);
    }
}
