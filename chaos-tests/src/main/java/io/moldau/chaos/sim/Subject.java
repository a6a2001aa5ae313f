package io.moldau.chaos.sim;

import io.moldau.chaos.sim.world.Mix;

/// A workload that only some scenarios have, in addition to producers and standalone consumers.
public enum Subject {
    GROUPS,
    TRANSACTIONS;

    boolean isIn(Mix mix) {
        return switch (this) {
            case GROUPS -> mix.groups() > 0;
            case TRANSACTIONS -> mix.transactors() > 0;
        };
    }
}
