package io.moldau.chaos.sim;

import io.moldau.chaos.sim.world.Scenario;
import io.moldau.chaos.sim.world.SimFault;

/// A workload that only some scenarios have, in addition to producers and standalone consumers.
public enum OptionalWorkload {
    BACKUPS,
    BALANCER,
    COMPACTION,
    GROUPS,
    LASTING_FAULT,
    POWER_CUTS,

    /// Retention, DeleteRecords, unclean elections, or the deletion of the topic or its tier.
    RECORD_REMOVAL,
    SHARE_GROUPS,
    STREAMS_GROUPS,
    TIERING,
    TRANSACTIONS;

    boolean isIn(Scenario scenario) {
        return switch (this) {
            case BACKUPS -> scenario.hasBackups();
            case BALANCER -> scenario.hasBalancer();
            case COMPACTION -> scenario.hasCompaction();
            case GROUPS -> scenario.groups() > 0;
            case LASTING_FAULT -> scenario.lastingFault().isPresent();
            case POWER_CUTS -> scenario.has(SimFault.POWER_CUT);
            case RECORD_REMOVAL -> scenario.mayRemoveRecords();
            case STREAMS_GROUPS -> scenario.hasStreamsGroup();
            case SHARE_GROUPS -> scenario.hasShareGroup();
            case TIERING -> scenario.hasTiering();
            case TRANSACTIONS -> scenario.transactionalProducers() > 0;
        };
    }
}
