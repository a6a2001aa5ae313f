package io.moldau.metadata.tier;

import io.moldau.proto.tiering.TieredLog;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The prefixes of a cluster's keys in the object store.
///
/// ```
/// <cluster id>/topics/<topic id>/<generation>/<partition>/    the segments of a partition
/// <cluster id>/claims/                                        the proof of ownership
/// <cluster id>/markers/<topic id>/<generation>/               the same, below feature level 12
/// <cluster id>/backups/                                       the objects of backups
/// ```
public final class KeyPrefixes {
    private static final Pattern CLUSTER = Pattern.compile("[\\w=-]+");
    private static final Pattern OF_LOG =
            Pattern.compile("[^/]+/topics/([\\w-]{21}[AQgw])/(\\d{1,18})/(\\d{1,9})/[^/]+");
    private static final Pattern ESCAPED = Pattern.compile("=([0-9a-f]{1,4})=");

    /// Follows the prefix of a cluster.
    public static final String MANIFESTS = "backups/manifests/";

    /// Follows the prefix of a restored topic, and precedes its name. The segments that it has
    /// inherited have the name of the original.
    public static final String NAME = "name=";

    private KeyPrefixes() {}

    public static String ofTopics(String clusterId) {
        return ofCluster(clusterId) + "topics/";
    }

    public static String ofClaims(String clusterId) {
        return ofCluster(clusterId) + "claims/";
    }

    public static String ofTopic(String clusterId, String topicId, long generation) {
        return ofTopics(clusterId) + topicId + "/" + generation + "/";
    }

    public static String ofLog(String clusterId, TieredLog log) {
        return ofTopic(clusterId, log.getTopicId(), log.getGeneration()) + log.getPartition() + "/";
    }

    /// Returns the topic ID, the generation and the partition if the key is directly under a result
    /// of [#ofLog].
    public static Optional<TieredLog> logOf(String key) {
        return Optional.of(OF_LOG.matcher(key))
                .filter(Matcher::matches)
                .map(parts ->
                        TieredLog.newBuilder()
                                .setTopicId(parts.group(1))
                                .setGeneration(Long.parseLong(parts.group(2)))
                                .setPartition(Integer.parseInt(parts.group(3)))
                                .build());
    }

    /// Has a topic ID, because operators may give two clusters the same cluster ID.
    static String ofMarkers(String clusterId, String topicId, long generation) {
        return ofCluster(clusterId) + "markers/" + topicId + "/" + generation + "/";
    }

    /// @param prefix that of a topic or of markers
    public static long generationOf(String prefix) {
        return Long.parseLong(prefix.split("/", -1)[3]);
    }

    /// Returns true for a result of [#ofTopic].
    public static boolean isOfTopicGeneration(String prefix, String clusterId) {
        var topics = ofTopics(clusterId);
        return prefix.startsWith(topics)
                && prefix.substring(topics.length()).matches("[\\w-]+/[1-9]\\d{0,17}/");
    }

    public static boolean isOfMarkers(String prefix) {
        return prefix.split("/", -1)[1].equals("markers");
    }

    /// Returns the cluster ID for the first part of a key, or empty if no cluster has that prefix.
    public static Optional<String> clusterOf(String part) {
        return Optional.of(part)
                .filter(CLUSTER.asMatchPredicate())
                .map(_ ->
                        ESCAPED.matcher(part)
                                .replaceAll(code ->
                                        Matcher.quoteReplacement(
                                                Character.toString(
                                                        Integer.parseInt(code.group(1), 16)))));
    }

    /// An operator may choose any text as the cluster ID. Characters that Kafka's IDs do not have
    /// are escaped, so that no cluster's prefix is within that of another.
    public static String ofCluster(String clusterId) {
        var prefix = new StringBuilder();
        for (int i = 0; i < clusterId.length(); i++) {
            char c = clusterId.charAt(i);
            if (c == '-' || c == '_' || (c < 128 && Character.isLetterOrDigit(c))) {
                prefix.append(c);
            } else {
                prefix.append('=').append(Integer.toHexString(c)).append('=');
            }
        }
        return prefix.append('/').toString();
    }
}
