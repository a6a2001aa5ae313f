package io.moldau.chaos.sim.metadata;

import io.moldau.chaos.sim.network.SimProcess;

/// A node that applies the metadata log.
public interface MetadataFollower extends SimProcess {
    /// Returns the probability that a metadata update reaches this node late.
    double lagProbability();

    /// Returns whether the metadata disk hangs, so that the node stores and applies no entries.
    boolean hasHungMetadataDisk();

    /// Applies the metadata up to `index`. A node may skip images, but never returns to an older
    /// one.
    void apply(int index);
}
