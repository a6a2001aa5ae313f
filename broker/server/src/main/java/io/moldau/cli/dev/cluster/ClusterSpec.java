package io.moldau.cli.dev.cluster;

import io.moldau.cli.common.CliException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;

/// Describes a test cluster.
///
/// @param ports the client port of each node, from node 1 on; 0 selects a free port
/// @param settings the settings of all nodes
/// @param users the passwords of SCRAM users by name; if there are any, clients must authenticate
/// @param ephemeral whether the data is discarded; the settings then have defaults for tests
/// @param faults whether faults can be injected, for which each node is a process
public record ClusterSpec(
        List<Integer> ports,
        Map<String, String> settings,
        Map<String, String> users,
        boolean ephemeral,
        boolean faults) {
    public static final int NODES_MAX = 9;
    private static final int PORT_MAX = 65_535;

    public ClusterSpec {
        if (ports.isEmpty() || ports.size() > NODES_MAX) {
            throw CliException.usage(
                    "The number of nodes must be between 1 and %s, but is %s."
                            .formatted(NODES_MAX, ports.size()));
        }
        var seen = new HashSet<Integer>();
        for (int port : ports) {
            if (port > PORT_MAX) {
                throw CliException.usage("Port %s is out of range.".formatted(port));
            }
            if (port != 0 && !seen.add(port)) {
                throw CliException.usage("Port %s is given for two nodes.".formatted(port));
            }
        }
    }

    int nodeCount() {
        return ports.size();
    }
}
