package io.moldau.metadata.decision;

import io.moldau.metadata.NodeReports;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.TopicConfig;
import org.jspecify.annotations.NullMarked;

/// The entries with which the cluster-wide config holds the replication defaults below
/// `FeatureLevel.DERIVED_REPLICATION`. That level deletes them; see decision 0043.
///
/// No client can set or see a mark.
@NullMarked
public final class StoredDefaults {
    private static final String MIN_ISR = TopicConfig.MIN_IN_SYNC_REPLICAS_CONFIG;

    /// Three or more nodes have bootstrapped the cluster.
    public static final String FACTOR_MARK = NodeReports.key("default.replication.factor");

    /// Nobody has chosen the `min.insync.replicas` of such a cluster.
    public static final String MIN_ISR_MARK = NodeReports.key(MIN_ISR);

    /// A node's static config or an operator has chosen the stored `min.insync.replicas`.
    public static final String CHOSEN_MARK = NodeReports.key("chosen." + MIN_ISR);

    public static final String MARKED_MIN_ISR = "2";

    private StoredDefaults() {}

    static boolean hasMarkedMinIsr(Map<String, String> entries) {
        return entries.containsKey(MIN_ISR_MARK) && MARKED_MIN_ISR.equals(entries.get(MIN_ISR));
    }

    /// Returns the cluster-wide config of a lower level with only the values that were chosen.
    /// Earlier releases stored `min.insync.replicas=1` without a mark in every cluster that lacks
    /// [#FACTOR_MARK], so there that value counts as chosen only with [#CHOSEN_MARK].
    public static Map<String, String> removeFrom(Map<String, String> entries) {
        boolean isDefault =
                hasMarkedMinIsr(entries)
                        || ("1".equals(entries.get(MIN_ISR)) && !entries.containsKey(FACTOR_MARK));
        var remaining = new HashMap<>(entries);
        if (isDefault && !entries.containsKey(CHOSEN_MARK)) {
            remaining.remove(MIN_ISR);
        }
        List.of(FACTOR_MARK, MIN_ISR_MARK, CHOSEN_MARK).forEach(remaining::remove);
        return remaining;
    }
}
