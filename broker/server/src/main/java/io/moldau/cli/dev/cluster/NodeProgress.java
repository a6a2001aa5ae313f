package io.moldau.cli.dev.cluster;

import io.moldau.broker.app.BrokerNode;
import io.moldau.metadata.FeatureLevel;

/// How far a node has applied the metadata.
///
/// @param isReady whether the node is unfenced and a new cluster has finalized its features
record NodeProgress(long appliedIndex, boolean isReady) {
    static NodeProgress of(BrokerNode node) {
        var image = node.image();
        var self = image.node(node.nodeId());
        boolean awaitsFeatures = image.isNew() && image.featureLevel() < FeatureLevel.NEWEST;
        return new NodeProgress(
                image.appliedIndex(), self != null && !self.fenced() && !awaitsFeatures);
    }
}
