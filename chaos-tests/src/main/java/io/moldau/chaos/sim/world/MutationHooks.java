package io.moldau.chaos.sim.world;

import io.moldau.broker.api.RequestHandler;
import io.moldau.broker.api.records.FetchHandler;
import io.moldau.broker.config.ConfigService;
import io.moldau.broker.group.classic.GroupEvent;
import io.moldau.broker.group.consumer.ConsumerHeartbeat;
import io.moldau.broker.group.streams.StreamsHeartbeat;
import io.moldau.broker.objectstore.ObjectStore;
import io.moldau.broker.partition.ReplicaManager;
import io.moldau.broker.replication.ReplicaStateMachineFactory;
import io.moldau.broker.tiering.TieringOptions;
import io.moldau.env.Disk;
import io.moldau.env.sim.SimDisk;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.ConsumerGroupImage;
import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.GroupImage;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataStore;
import io.moldau.metadata.SubmittedCommand;
import io.moldau.metadata.decision.PartitionRules;
import io.moldau.metadata.streams.StreamsGroupImage;
import io.moldau.quorum.balancer.plan.Thresholds;
import io.moldau.quorum.controller.HealthSettings;
import java.nio.file.Path;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;

/// The hooks through which tests inject bugs into simulated nodes. The default methods describe the
/// correct production behavior, and a mutant overrides some of them.
public interface MutationHooks extends ReplicaStateMachineFactory {
    MutationHooks PRODUCTION = new MutationHooks() {};

    /// Returns whether a node acts on images that are older than its own registration.
    default boolean actsBeforeRegistration() {
        return false;
    }

    /// Returns whether a node that may have lost data reports an unclean shutdown when it
    /// registers.
    default boolean reportsUncleanShutdown() {
        return true;
    }

    /// Returns whether a node clears its unclean shutdown flag before it has reported it to the
    /// cluster.
    default boolean clearsUncleanShutdownTooEarly() {
        return false;
    }

    /// Returns whether the leader acknowledges a record as soon as it has appended it locally.
    default boolean acknowledgesBeforeCommit() {
        return false;
    }

    /// Returns whether the leader acknowledges `DeleteRecords` as soon as it has deleted the
    /// records locally.
    default boolean acknowledgesDeletionsEarly() {
        return false;
    }

    /// Returns whether the broker deduplicates retried batches.
    default boolean deduplicatesRetries() {
        return true;
    }

    /// Returns whether the broker tells a producer's newer connections from its older ones.
    default boolean numbersConnections() {
        return true;
    }

    /// Returns whether the broker admits offsets without a retry after an abort or a change of the
    /// coordinator.
    default boolean trustsOpenConnections() {
        return false;
    }

    /// Returns whether the broker requires sequence 0 for a transaction's first batch (KIP-890).
    default boolean checksFirstSequence() {
        return true;
    }

    /// Returns the offset from which compaction retains tombstones and markers.
    default long replicatedEndOffset(long production) {
        return production;
    }

    /// Returns the handler that serves consumer fetches.
    default RequestHandler<FetchRequestData, FetchResponseData> fetchHandler(
            FetchHandler production) {
        return production;
    }

    /// Starts the timer of a delayed request, and returns the action that cancels it.
    default Runnable startRequestTimer(
            BiFunction<Long, Runnable, Runnable> scheduler, long delayMs, Runnable task) {
        return scheduler.apply(delayMs, task);
    }

    /// Called periodically on each node that runs.
    default void onTick(ReplicaManager replicaManager) {
        // Production has its own timers.
    }

    /// Returns whether a node rejects a log directory that was replaced while it runs.
    default boolean pinsDirectories() {
        return true;
    }

    /// Returns the disk that the logs use.
    default Disk disk(SimDisk disk) {
        return disk;
    }

    /// Returns the metadata store that a node's group coordinator uses.
    default MetadataStore groupStore(MetadataStore store) {
        return store;
    }

    /// Returns the metadata store that a node's transaction coordinator uses.
    default MetadataStore transactionStore(MetadataStore store) {
        return store;
    }

    /// Returns the member ID and generation with which the coordinator validates a commit in a
    /// classic group.
    ///
    /// @param saved the last saved state of the group, or null if there is none
    default Committer committer(String memberId, int generation, GroupImage saved) {
        return new Committer(memberId, generation);
    }

    /// Returns the member ID and epoch with which the coordinator validates a commit in a consumer
    /// group (KIP-848).
    default Committer committer(String memberId, int epoch, ConsumerGroupImage saved) {
        return new Committer(memberId, epoch);
    }

    /// Returns the member ID and epoch with which the coordinator validates a commit in a streams
    /// group.
    default Committer committer(String memberId, int epoch, StreamsGroupImage saved) {
        return new Committer(memberId, epoch);
    }

    record Committer(String memberId, int generation) {}

    /// Returns the consumer group heartbeat that the coordinator receives.
    default ConsumerHeartbeat heartbeat(ConsumerHeartbeat heartbeat) {
        return heartbeat;
    }

    /// Returns the streams group heartbeat that the coordinator receives.
    default StreamsHeartbeat heartbeat(StreamsHeartbeat heartbeat) {
        return heartbeat;
    }

    /// Returns the classic join request that the coordinator receives.
    default GroupEvent.Join join(GroupEvent.Join join) {
        return join;
    }

    /// Called before the logs under `root` are opened.
    default void beforeRecovery(SimDisk disk, Path root) {
        // Production has nothing to do before recovery.
    }

    /// Returns the `min.insync.replicas` that a leader uses.
    ///
    /// @param image the image that determines the leader
    /// @param settings the node's current settings
    default int minIsr(TopicPartition name, ClusterImage image, ConfigService settings) {
        return PartitionRules.minIsrOf(name, image);
    }

    /// Returns whether the quorum checks the role of the command.
    default boolean checksRole(SubmittedCommand submitted) {
        return true;
    }

    /// Returns the command that the controller submits.
    default MetadataCommand controllerCommand(MetadataCommand command) {
        return command;
    }

    /// Returns the deadlines by which the controller finds impaired nodes.
    default HealthSettings healthSettings(HealthSettings settings) {
        return settings;
    }

    /// Returns whether the controller waits indefinitely for the response to a lost command.
    default boolean waitsForLostResponses() {
        return false;
    }

    /// Returns the thresholds that the balancer uses.
    default Thresholds balancerThresholds(Thresholds configured, ClusterImage image) {
        return configured;
    }

    /// Returns whether a tiered log applies its local retention to records that are not uploaded
    /// yet.
    default boolean deletesBeforeUpload() {
        return false;
    }

    /// Returns the object store that a node uses.
    ///
    /// @param image supplies the node's metadata
    default ObjectStore objectStore(ObjectStore store, Supplier<ClusterImage> image) {
        return store;
    }

    /// Returns the options of a node's tiered storage.
    default TieringOptions tieringOptions(TieringOptions configured) {
        return configured;
    }

    /// Returns the command of tiered storage that the quorum decides.
    ///
    /// @param latest the quorum's image
    default MetadataCommand tieringCommand(MetadataCommand command, ClusterImage latest) {
        return command;
    }

    /// Returns the image by which tiered storage decides.
    default ClusterImage tieringImage(ClusterImage applied) {
        return applied;
    }

    /// Returns the image by which backups decide.
    default ClusterImage backupImage(ClusterImage applied) {
        return applied;
    }

    /// Returns the object store that a node's backups use.
    default ObjectStore backupStore(ObjectStore store) {
        return store;
    }

    /// Returns the command of a backup or restore that the quorum decides.
    default MetadataCommand backupCommand(MetadataCommand command) {
        return command;
    }

    /// Returns for how long a leader goes on before it notes the end of its log for a backup.
    default long cutDelayMs() {
        return 0;
    }

    /// Returns the highest feature level that the nodes support.
    default int featureLevel() {
        return FeatureLevel.NEWEST;
    }
}
