package io.moldau.chaos.sim;

import io.moldau.chaos.sim.world.Mix;

/// What some seeds have beside replicas, producers and readers.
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
