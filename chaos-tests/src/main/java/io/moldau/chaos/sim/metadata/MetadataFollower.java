package io.moldau.chaos.sim.metadata;

import io.moldau.chaos.sim.network.SimProcess;
import io.moldau.metadata.ClusterImage;

/// A node that applies the metadata log.
public interface MetadataFollower extends SimProcess {
    /// Returns the probability that a metadata update reaches this node late.
    double lagProbability();

    /// Returns whether the metadata disk hangs, so that the node stores and applies no entries.
    boolean hasHungMetadataDisk();

    /// Returns the metadata image that the node has applied.
    ClusterImage image();

    /// Returns how long the node will apply no metadata because of a pause.
    long staleForMs();

    /// Called when the node has submitted a command, before it is sent.
    void onSubmitted();

    /// Applies the metadata up to `index`. A node may skip images, but never returns to an older
    /// one.
    void apply(int index);
}
