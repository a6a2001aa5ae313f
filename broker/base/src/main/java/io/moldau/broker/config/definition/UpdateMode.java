package io.moldau.broker.config.definition;

/// Specifies whether a broker setting can be changed dynamically, and whether for one node or for
/// the whole cluster.
public enum UpdateMode {
    READ_ONLY("read-only"),
    PER_BROKER("per-broker"),
    CLUSTER_WIDE("cluster-wide");

    private final String text;

    UpdateMode(String text) {
        this.text = text;
    }

    @Override
    public String toString() {
        return text;
    }
}
