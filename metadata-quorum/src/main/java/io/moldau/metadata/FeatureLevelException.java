package io.moldau.metadata;

/// Thrown if the cluster has finalized a feature level that this build does not support. The
/// message is intended for the operator.
public final class FeatureLevelException extends RuntimeException {
    public FeatureLevelException(int reached) {
        super(FeatureDecisions.tooOld("This node", ClusterImage.FEATURE_LEVEL, reached));
    }
}
