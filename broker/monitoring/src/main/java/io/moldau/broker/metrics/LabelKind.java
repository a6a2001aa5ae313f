package io.moldau.broker.metrics;

import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/// What the values of a label reveal, and so who may read a series with that label.
@NullMarked
public enum LabelKind {
    /// A number, a constant of the product, or a node's id, address or listener.
    HARMLESS,
    /// The name of a topic.
    TOPIC,
    /// The id of a group.
    GROUP,
    /// Data directories. The alerts on disks need the series, so only the value is hidden.
    DIRECTORY,
    /// A name for which there is no ACL, so it needs `DESCRIBE` on the cluster.
    CLUSTER;

    /// A label that is not declared counts as [#CLUSTER], like those that clients push.
    static LabelKind of(String label) {
        return declared(label).orElse(CLUSTER);
    }

    public static Optional<LabelKind> declared(String label) {
        return Optional.ofNullable(
                switch (label) {
                    case "address",
                            "area",
                            "cause",
                            "code",
                            "current_state",
                            "gc",
                            "id",
                            "le",
                            "listener",
                            "node",
                            "operation",
                            "partition",
                            "quantile",
                            "request",
                            "state",
                            "type",
                            "use",
                            "what" ->
                            HARMLESS;
                    case "topic" -> TOPIC;
                    case "consumergroup", "group" -> GROUP;
                    case "dir", "directory", "logdirectory" -> DIRECTORY;
                    case "client_id",
                            "client_instance_id",
                            "link",
                            "cluster_id",
                            "pair_id",
                            "role" ->
                            CLUSTER;
                    default -> null;
                });
    }
}
