package io.moldau.quorum.session;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.NodeImage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Logs node registration, fencing and shutdown on the controller, for operators who investigate an
/// incident.
final class NodeNews {
    private static final Logger LOGGER = LoggerFactory.getLogger(Controller.class);

    private NodeNews() {}

    static void tell(ClusterImage before, ClusterImage after) {
        for (var node : after.nodes().values()) {
            var known = before.node(node.id());
            if (known == null || known.nodeEpoch() != node.nodeEpoch()) {
                tell(node, "node registered");
            }
            boolean wasAlive = known != null && !known.fenced();
            if (wasAlive && node.fenced()) {
                tell(node, "node fenced");
            } else if (!wasAlive && !node.fenced()) {
                tell(node, "node unfenced");
            } else if (known != null && node.shuttingDown() && !known.shuttingDown()) {
                tell(node, "node started controlled shutdown");
            }
        }
        for (var node : before.nodes().values()) {
            if (after.node(node.id()) == null) {
                tell(node, "node unregistered");
            }
        }
    }

    private static void tell(NodeImage node, String event) {
        LOGGER.atInfo()
                .addKeyValue("node", node.id())
                .addKeyValue("nodeEpoch", node.nodeEpoch())
                .log(event);
    }
}
