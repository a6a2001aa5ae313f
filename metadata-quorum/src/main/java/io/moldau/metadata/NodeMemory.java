package io.moldau.metadata;

/// What a node tells the others about its memory, so that they create no state that it cannot hold.
/// It travels in the sessions with the controller and is not replicated.
///
/// @param metadataLimitBytes the limit on the quorum's state and the node's replicas; 0 if the node
///   has an older version, which reports nothing
public record NodeMemory(
        int nodeId, long metadataLimitBytes, long producerLimitBytes, long producerBytes) {

    public static NodeMemory unknown(int nodeId) {
        return new NodeMemory(nodeId, 0, 0, 0);
    }

    public boolean isKnown() {
        return metadataLimitBytes > 0;
    }
}
