package io.moldau.metadata.decision;

import io.moldau.metadata.FeatureLevel;

/// Thrown if the cluster has finalized a feature level that this build does not support. The
/// message is intended for the operator.
public final class FeatureLevelException extends RuntimeException {
    public FeatureLevelException(int finalizedLevel) {
        super(
                FeatureDecisions.unsupportedLevelMessage(
                        "This node", FeatureLevel.NEWEST, finalizedLevel));
    }
}
