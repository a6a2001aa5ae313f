package io.moldau.chaos.sim;

import io.moldau.chaos.sim.world.MutationHooks;
import io.moldau.chaos.sim.world.Scenario;
import io.moldau.chaos.sim.world.SimFault;
import io.moldau.metadata.MetadataCommand.ChangeBalancer;
import io.moldau.metadata.Role;
import io.moldau.metadata.SubmittedCommand;

/// Removes the fence of one role, so that the commands of a node that has lost the role take
/// effect. The group coordinator's is `IS_NOT_FENCED` of each group mutant.
enum FenceMutant implements MutationHooks {
    /// The quorum ignores the epoch of the transaction coordinator.
    TRANSACTION_COORDINATOR("had lost the") {
        @Override
        public boolean checksRole(SubmittedCommand submitted) {
            return !(submitted.role() instanceof Role.TransactionCoordinator);
        }

        @Override
        boolean canExpose(Scenario scenario) {
            return scenario.transactionsTopicReplicas() > 1;
        }
    },
    /// The quorum ignores the leader epoch in which markers were written.
    MARKER_WRITER("had lost the role PartitionLeader") {
        @Override
        public boolean checksRole(SubmittedCommand submitted) {
            return !(submitted.role() instanceof Role.PartitionLeader);
        }

        @Override
        boolean canExpose(Scenario scenario) {
            return scenario.transactionalProducers() > 0;
        }
    },
    /// The quorum ignores the term of the controller's commands.
    CONTROLLER("had lost the role Controller") {
        @Override
        public boolean checksRole(SubmittedCommand submitted) {
            return !(submitted.role() instanceof Role.Controller)
                    || submitted.command() instanceof ChangeBalancer;
        }

        @Override
        boolean canExpose(Scenario scenario) {
            return scenario.has(SimFault.CONTROLLER_CHANGE);
        }
    },
    /// The quorum ignores the term of the balancer's commands.
    BALANCER("had lost the role Controller") {
        @Override
        public boolean checksRole(SubmittedCommand submitted) {
            return !(submitted.command() instanceof ChangeBalancer);
        }

        @Override
        boolean canExpose(Scenario scenario) {
            return scenario.hasBalancer();
        }
    },
    /// The quorum ignores the epoch of the broker that keeps the backups.
    FIRST_BROKER("had lost the role FirstBroker") {
        @Override
        public boolean checksRole(SubmittedCommand submitted) {
            return !(submitted.role() instanceof Role.FirstBroker);
        }

        @Override
        boolean canExpose(Scenario scenario) {
            return scenario.hasBackups();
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
}
