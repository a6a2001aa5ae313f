package io.moldau.chaos.sim;

import io.moldau.chaos.sim.world.MutationHooks;
import io.moldau.metadata.Impairment.Cause;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataCommand.SetImpairments;
import io.moldau.quorum.controller.HealthSettings;

/// Bugs in the handling of partial failures. The simulator must detect each of them.
public enum ImpairmentMutant implements MutationHooks {
    /// A leader whose data disk hangs remains the leader.
    IGNORES_HUNG_DISK {
        @Override
        public MetadataCommand controllerCommand(MetadataCommand command) {
            return without(Cause.DISK_STALLED, command);
        }
    },

    /// A node whose metadata disk hangs remains the coordinator of its groups.
    IGNORES_HUNG_METADATA_DISK {
        @Override
        public MetadataCommand controllerCommand(MetadataCommand command) {
            return without(Cause.METADATA_STALLED, command);
        }
    },

    /// A leader that rejects producers for lack of space remains the leader.
    IGNORES_LOW_DISK {
        @Override
        public MetadataCommand controllerCommand(MetadataCommand command) {
            return without(Cause.DISK_LOW, command);
        }
    },

    /// A node that runs a tenth of the time remains a leader and in the ISR.
    IGNORES_SLOW_NODE {
        @Override
        public MetadataCommand controllerCommand(MetadataCommand command) {
            return without(Cause.NODE_SLOW, command);
        }
    },

    /// An impairment ends at the first sign of progress, so that the node flaps.
    RECOVERS_AT_ONCE {
        @Override
        public HealthSettings healthSettings(HealthSettings settings) {
            return new HealthSettings(
                    settings.stallTimeoutMs(),
                    settings.slowThresholdMs(),
                    1,
                    settings.slowSyncMs());
        }
    },

    /// An impairment never ends.
    NEVER_RECOVERS {
        @Override
        public HealthSettings healthSettings(HealthSettings settings) {
            return new HealthSettings(
                    settings.stallTimeoutMs(),
                    settings.slowThresholdMs(),
                    Integer.MAX_VALUE,
                    settings.slowSyncMs());
        }
    };

    private static MetadataCommand without(Cause cause, MetadataCommand command) {
        return command instanceof SetImpairments(int nodeId, long nodeEpoch, var impairments)
                ? new SetImpairments(
                        nodeId,
                        nodeEpoch,
                        impairments.stream().filter(found -> found.cause() != cause).toList())
                : command;
    }
}
