package io.moldau.chaos.sim.world;

import io.moldau.broker.api.FetchHandler;
import io.moldau.broker.api.RequestHandler;
import io.moldau.broker.config.ConfigService;
import io.moldau.broker.group.GroupEvent;
import io.moldau.broker.group.consumer.Heartbeat;
import io.moldau.broker.replication.ReplicaCores;
import io.moldau.env.Disk;
import io.moldau.env.sim.SimDisk;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.ConsumerGroupImage;
import io.moldau.metadata.GroupImage;
import io.moldau.metadata.MetadataStore;
import io.moldau.metadata.PartitionRules;
import java.nio.file.Path;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;

/// What a simulated node runs: production's cores, and what the shell around them must keep to.
/// Tests put bugs in their place.
public interface Rules extends ReplicaCores {
    Rules PRODUCTION = new Rules() {};

    /// A flush returns before the disk has synced.
    default boolean liesAboutFlushes() {
        return false;
    }

    /// A node acts on images that are older than its own registration.
    default boolean actsBeforeRegistration() {
        return false;
    }

    /// A node that comes back with less than it had says so.
    default boolean tellsOfUncleanStops() {
        return true;
    }

    /// A node that has come back unclean takes itself for clean before the cluster knows.
    default boolean forgetsUncleanStopsTooEarly() {
        return false;
    }

    /// The leader answers when it has the record itself.
    default boolean answersBeforeCommit() {
        return false;
    }

    /// A deletion of records is answered when the leader has forgotten them.
    default boolean answersDeletionsAtOnce() {
        return false;
    }

    /// A retry of a record is recognized.
    default boolean recognizesRetries() {
        return true;
    }

    /// What answers consumers.
    default RequestHandler<FetchRequestData, FetchResponseData> fetching(FetchHandler production) {
        return production;
    }

    /// The disk as the log sees it.
    default Disk disk(SimDisk disk) {
        return disk;
    }

    /// The metadata as a node's group coordinator sees it.
    default MetadataStore groupStore(MetadataStore store) {
        return store;
    }

    /// The metadata as transactional producers reach it through a node.
    default MetadataStore transactionStore(MetadataStore store) {
        return store;
    }

    /// In whose name, and in which generation, a coordinator takes a member's commit to be.
    ///
    /// @param saved the group as it was saved last, if it was
    default Committer committer(String memberId, int generation, GroupImage saved) {
        return new Committer(memberId, generation);
    }

    /// Likewise in a group of KIP-848.
    default Committer committer(String memberId, int epoch, ConsumerGroupImage saved) {
        return new Committer(memberId, epoch);
    }

    record Committer(String memberId, int generation) {}

    /// What a coordinator takes the report of a member of KIP-848 to say.
    default Heartbeat report(Heartbeat report) {
        return report;
    }

    /// What a coordinator takes a member of the classic protocol to say when it joins.
    default GroupEvent.Join join(GroupEvent.Join join) {
        return join;
    }

    /// The logs below `root` are about to be opened.
    default void beforeRecovery(SimDisk disk, Path root) {
        // Production has nothing to do before recovery.
    }

    /// What a leader goes by.
    ///
    /// @param image that says who leads
    /// @param settings of the node at the moment
    default int minIsr(String topic, ClusterImage image, ConfigService settings) {
        return PartitionRules.of(topic, image).minIsr();
    }

    /// The controller goes on waiting for the answer to a command that was lost.
    default boolean waitsForLostAnswers() {
        return false;
    }
}
