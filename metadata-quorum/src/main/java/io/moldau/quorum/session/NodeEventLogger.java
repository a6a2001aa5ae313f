package io.moldau.quorum.session;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.NodeImage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Logs node registration, fencing and shutdown on the controller, for operators who investigate an
/// incident.
final class NodeEventLogger {
    private static final Logger LOGGER = LoggerFactory.getLogger(QuorumController.class);

    private NodeEventLogger() {}

    static void log(ClusterImage before, ClusterImage after) {
        for (var node : after.nodes().values()) {
            var known = before.node(node.id());
            if (known == null || known.nodeEpoch() != node.nodeEpoch()) {
                log(node, "node registered");
            }
            boolean wasAlive = known != null && !known.fenced();
            if (wasAlive && node.fenced()) {
                log(node, "node fenced");
            } else if (!wasAlive && !node.fenced()) {
                log(node, "node unfenced");
            } else if (known != null && node.shuttingDown() && !known.shuttingDown()) {
                log(node, "node started controlled shutdown");
            }
        }
        for (var node : before.nodes().values()) {
            if (after.node(node.id()) == null) {
                log(node, "node unregistered");
            }
        }
    }

    private static void log(NodeImage node, String event) {
        LOGGER.atInfo()
                .addKeyValue("nodeId", node.id())
                .addKeyValue("nodeEpoch", node.nodeEpoch())
                .log(event);
    }
}
