package io.moldau.quorum.session;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.NodeImage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Logs node registration, fencing, impairments and shutdown on the controller, for operators who
/// investigate an incident.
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
            if (known != null && known.nodeEpoch() == node.nodeEpoch()) {
                logImpairments(known, node);
            }
        }
        for (var node : before.nodes().values()) {
            if (after.node(node.id()) == null) {
                log(node, "node unregistered");
            }
        }
    }

    /// Compares descriptions, so that a change of an impairment's partitions logs nothing.
    private static void logImpairments(NodeImage before, NodeImage after) {
        var impairments = after.impairments().toString();
        if (impairments.equals(before.impairments().toString())) {
            return;
        }
        if (after.isImpaired()) {
            LOGGER.atWarn()
                    .addKeyValue("nodeId", after.id())
                    .addKeyValue("impairments", impairments)
                    .log("node impaired; other in-sync replicas lead its affected partitions");
        } else {
            log(after, "node no longer impaired");
        }
    }

    private static void log(NodeImage node, String event) {
        LOGGER.atInfo()
                .addKeyValue("nodeId", node.id())
                .addKeyValue("nodeEpoch", node.nodeEpoch())
                .log(event);
    }
}
