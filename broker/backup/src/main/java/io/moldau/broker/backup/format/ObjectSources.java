package io.moldau.broker.backup.format;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.TopicImage;
import io.moldau.metadata.tier.KeyPrefixes;
import io.moldau.proto.backup.Inheritance;
import io.moldau.proto.backup.ObjectSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// The places of a restored topic's tiered segments, while they are being copied.
public final class ObjectSources {
    private ObjectSources() {}

    /// Returns the places to try after the topic's own prefix, in order.
    public static List<ObjectSource> of(Inheritance inheritance) {
        var first =
                ObjectSource.newBuilder()
                        .setUrl(inheritance.getSource().getUrl())
                        .setPrefix(inheritance.getSourcePrefix())
                        .build();
        return Stream.concat(Stream.of(first), inheritance.getEarlierSourcesList().stream())
                .toList();
    }

    /// Returns the places of a topic's segments, by the topic's own prefix.
    public static Map<String, List<ObjectSource>> byPrefix(ClusterImage image) {
        var sources = new HashMap<String, List<ObjectSource>>();
        for (var each : image.backups().state().getInheritancesList()) {
            sources.put(
                    KeyPrefixes.ofTopic(image.clusterId(), each.getTopicId(), each.getGeneration()),
                    of(each));
        }
        return sources;
    }

    /// Returns the places of a topic in a backup, as the cluster that restores it names them.
    ///
    /// @param url that of the backup's store; empty for the restoring cluster's own
    public static List<ObjectSource> inBackup(StoredBackup backup, TopicImage topic, String url) {
        return backup.metadata().image().backups().state().getInheritancesList().stream()
                .filter(each -> each.getTopicId().equals(topic.id().toString()))
                .flatMap(each -> of(each).stream())
                .map(each -> each.getUrl().isEmpty() ? each.toBuilder().setUrl(url).build() : each)
                .toList();
    }
}
