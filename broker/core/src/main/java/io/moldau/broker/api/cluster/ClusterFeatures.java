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

    /// The Kafka features that every cluster has, and that Kafka can also turn off with level 0.
    ///
    /// - `transaction.version`: level 2 is KIP-890
    /// - `group.version`: level 1 is KIP-848
    /// - `streams.version`: level 1 is KIP-1071
    /// - `share.version`: level 1 is KIP-932, and level 2 adds dead-letter topics (KIP-1191)
    private static final Map<String, Short> PROTOCOL_LEVELS =
            Map.of(
                    "transaction.version", (short) 2,
                    "group.version", (short) 1,
                    "streams.version", (short) 1,
                    "share.version", (short) 2);

    private ClusterFeatures() {}

    public static BrokerFeatures of(ClusterImage image) {
        var supported = new TreeMap<String, Range>();
        var finalized = new TreeMap<>(FIXED_LEVELS);
        FIXED_LEVELS.forEach((name, level) -> supported.put(name, new Range(level, level)));
        finalized.putAll(PROTOCOL_LEVELS);
        PROTOCOL_LEVELS.forEach((name, level) -> supported.put(name, new Range((short) 0, level)));
        supported.put(MOLDAU_VERSION, new Range((short) 1, (short) FeatureLevel.NEWEST));
        finalized.put(MOLDAU_VERSION, (short) image.featureLevel());
        return new BrokerFeatures(supported, finalized, image.appliedIndex());
    }
}
