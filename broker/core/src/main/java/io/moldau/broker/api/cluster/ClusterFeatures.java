package io.moldau.broker.api.cluster;

import io.moldau.broker.api.cluster.BrokerFeatures.Range;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.FeatureLevel;
import java.util.Map;
import java.util.TreeMap;

/// The features that this broker advertises to clients, and their finalized levels.
///
/// A Kafka feature is advertised only if it is supported, because clients switch protocols based on
/// `transaction.version`, `group.version` and `share.version`.
public final class ClusterFeatures {
    /// The feature level that gates inter-node messages and metadata log entries.
    public static final String MOLDAU_VERSION = FeatureLevel.FEATURE_NAME;

    /// The Kafka features that every cluster has, each at a fixed level.
    ///
    /// - `metadata.version`: 30 is Kafka 4.3; admin UIs derive the broker's capabilities from it
    /// - `kraft.version`: voters can be added and removed at run time (KIP-853)
    /// - `eligible.leader.replicas.version`: KIP-966
    static final Map<String, Short> FIXED_LEVELS =
            Map.of(
                    "metadata.version", (short) 30,
                    "kraft.version", (short) 1,
                    "eligible.leader.replicas.version", (short) 1);

    /// Level 2 is KIP-890. Advertised once the cluster's feature level supports transactions.
    private static final String TRANSACTION_VERSION = "transaction.version";

    private static final short TRANSACTIONS = 2;

    /// Level 1 is KIP-848. Advertised once the cluster's feature level supports consumer groups.
    private static final String GROUP_VERSION = "group.version";

    private static final short CONSUMER_GROUPS = 1;

    /// Level 1 is KIP-1071. Advertised once the cluster's feature level supports streams groups.
    private static final String STREAMS_VERSION = "streams.version";

    private static final short STREAMS_GROUPS = 1;

    /// Level 1 is KIP-932, and level 2 adds dead-letter topics (KIP-1191).
    private static final String SHARE_VERSION = "share.version";

    private static final short SHARE_GROUPS = 2;

    private ClusterFeatures() {}

    public static BrokerFeatures of(ClusterImage image) {
        var supported = new TreeMap<String, Range>();
        var finalized = new TreeMap<>(FIXED_LEVELS);
        FIXED_LEVELS.forEach((name, level) -> supported.put(name, new Range(level, level)));
        if (image.supports(FeatureLevel.TRANSACTIONS)) {
            supported.put(TRANSACTION_VERSION, new Range((short) 0, TRANSACTIONS));
            finalized.put(TRANSACTION_VERSION, TRANSACTIONS);
        }
        if (image.supports(FeatureLevel.CONSUMER_GROUPS)) {
            supported.put(GROUP_VERSION, new Range((short) 0, CONSUMER_GROUPS));
            finalized.put(GROUP_VERSION, CONSUMER_GROUPS);
        }
        if (image.supports(FeatureLevel.STREAMS_GROUPS)) {
            supported.put(STREAMS_VERSION, new Range((short) 0, STREAMS_GROUPS));
            finalized.put(STREAMS_VERSION, STREAMS_GROUPS);
        }
        if (image.supports(FeatureLevel.SHARE_GROUPS)) {
            supported.put(SHARE_VERSION, new Range((short) 0, SHARE_GROUPS));
            finalized.put(SHARE_VERSION, SHARE_GROUPS);
        }
        supported.put(MOLDAU_VERSION, new Range((short) 1, (short) FeatureLevel.NEWEST));
        finalized.put(MOLDAU_VERSION, (short) image.featureLevel());
        return new BrokerFeatures(supported, finalized, image.appliedIndex());
    }
}
