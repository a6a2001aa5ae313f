package io.moldau.chaos.sim;

import io.moldau.chaos.sim.world.MutationHooks;
import io.moldau.chaos.sim.world.Scenario;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataCommand.AlterPartition;
import io.moldau.metadata.MetadataCommand.AlterPartitionBatch;
import io.moldau.metadata.MetadataStore;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.Role;
import io.moldau.metadata.SubmittedCommand;
import java.util.concurrent.CompletableFuture;

/// Removes the fence of one role, so that the commands of a node that has lost the role take
/// effect. The group coordinator's is `IS_NOT_FENCED` of each group mutant.
enum FenceMutant implements MutationHooks {
    /// The quorum ignores the epoch of the transaction coordinator.
    TRANSACTION_COORDINATOR("it had lost the coordinator's role") {
        @Override
        public SubmittedCommand decidedCommand(SubmittedCommand submitted, ClusterImage latest) {
            return submitted.role() instanceof Role.TransactionCoordinator
                    ? new SubmittedCommand(submitted.command())
                    : submitted;
        }

        @Override
        boolean canExpose(Scenario scenario) {
            return scenario.hasProducerThatKeepsEpoch() && scenario.transactionsTopicReplicas() > 1;
        }
    },
    /// Before the upgrade is finalized, the transaction coordinator submits without catching up.
    TRANSACTION_COORDINATOR_BEFORE_UPGRADE("it had lost the coordinator's role") {
        @Override
        public MetadataStore transactionStore(MetadataStore store) {
            return new DelegatingStore(store) {
                @Override
                public CompletableFuture<Outcome> submit(Role role, MetadataCommand command) {
                    return store.submit(
                            image().supports(FeatureLevel.ROLE_EPOCHS) ? role : Role.NONE, command);
                }
            };
        }

        @Override
        boolean canExpose(Scenario scenario) {
            return TRANSACTION_COORDINATOR.canExpose(scenario) && scenario.startsAtLevel4();
        }
    },
    /// The quorum ignores the epochs of a leader's ISR change.
    PARTITION_LEADER("") {
        @Override
        public SubmittedCommand decidedCommand(SubmittedCommand submitted, ClusterImage latest) {
            return switch (submitted.command()) {
                case AlterPartition change -> new SubmittedCommand(inCurrentEpochs(change, latest));
                case AlterPartitionBatch(var changes) ->
                        new SubmittedCommand(
                                new AlterPartitionBatch(
                                        changes.stream()
                                                .map(change -> inCurrentEpochs(change, latest))
                                                .toList()));
                default -> submitted;
            };
        }
    };

    private final String violation;

    FenceMutant(String violation) {
        this.violation = violation;
    }

    /// Returns a part of the message of the expected failure.
    String violation() {
        return violation;
    }

    boolean canExpose(Scenario scenario) {
        return true;
    }

    /// Changes only the command of a former leader.
    private static AlterPartition inCurrentEpochs(AlterPartition change, ClusterImage latest) {
        var topic = latest.topic(change.topicId());
        var current = topic == null ? null : topic.partitions().get(change.partition());
        return current == null || current.leaderEpoch() == change.leaderEpoch()
                ? change
                : new AlterPartition(
                        change.topicId(),
                        change.partition(),
                        current.leaderEpoch(),
                        current.partitionEpoch(),
                        change.isr());
    }
}
