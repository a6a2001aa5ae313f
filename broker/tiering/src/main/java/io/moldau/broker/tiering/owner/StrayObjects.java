package io.moldau.broker.tiering.owner;

import io.moldau.broker.objectstore.ObjectStore;
import io.moldau.broker.objectstore.StoredObject;
import io.moldau.broker.tiering.format.ObjectDamage;
import io.moldau.broker.tiering.format.SegmentKey;
import io.moldau.broker.tiering.format.SegmentReader;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.tier.KeyPrefixes;
import io.moldau.proto.tiering.StrayPrefix;
import io.moldau.proto.tiering.TieredLog;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// Finds the objects of tiered topics that the metadata does not have, as after a recovery. Blocks.
final class StrayObjects {
    /// Sorts after every character of a key, so that a listing skips a prefix.
    private static final String LAST = "~";

    private StrayObjects() {}

    /// A topic that was created meanwhile may be included, so the caller must compare the result
    /// with newer metadata.
    static List<StrayPrefix> list(ClusterImage image, ObjectStore store) throws IOException {
        var topics = KeyPrefixes.ofTopics(image.clusterId());
        var known = image.tieredLogs().prefixes(image.clusterId());
        var strays = new ArrayList<StrayPrefix>();
        for (var page = store.list(topics, "", 1); !page.objects().isEmpty(); ) {
            var first = page.objects().getFirst();
            var parts = first.key().split("/", 5);
            var prefix = parts.length < 5 ? "" : topics + parts[2] + "/" + parts[3] + "/";
            boolean isOfTopic = KeyPrefixes.isOfTopicGeneration(prefix, image.clusterId());
            if (isOfTopic && !known.contains(prefix)) {
                var stray = StrayPrefix.newBuilder().setPrefix(prefix).setTopicId(parts[2]);
                store.forEach(
                        prefix,
                        object ->
                                stray.setObjects(stray.getObjects() + 1)
                                        .setSizeBytes(stray.getSizeBytes() + object.sizeBytes()));
                long generation = KeyPrefixes.generationOf(prefix);
                strays.add(
                        stray.setTopic(topicOf(first, stray, image, store))
                                .setPinned(
                                        image.backups().byNumber().values().stream()
                                                .anyMatch(each -> each.containsPins(generation)))
                                .build());
            }
            page =
                    store.list(
                            topics,
                            isOfTopic && first.key().compareTo(prefix + LAST) < 0
                                    ? prefix + LAST
                                    : first.key(),
                            1);
        }
        return strays;
    }

    private static String topicOf(
            StoredObject object, StrayPrefix.Builder stray, ClusterImage image, ObjectStore store)
            throws IOException {
        var parts = object.key().substring(stray.getPrefix().length()).split("/", -1);
        if (parts.length != 2
                || !parts[0].matches("\\d{1,9}")
                || SegmentKey.parse(parts[1]).isEmpty()) {
            return "";
        }
        var reader = new SegmentReader(store, image.clusterId(), 1);
        var log =
                TieredLog.newBuilder()
                        .setTopicId(stray.getTopicId())
                        .setGeneration(KeyPrefixes.generationOf(stray.getPrefix()))
                        .setPartition(Integer.parseInt(parts[0]))
                        .build();
        try {
            return reader.index(log, reader.describe(object)).getTopic();
        } catch (IOException e) {
            if (ObjectDamage.isCauseOf(e)) {
                return "";
            }
            throw e;
        }
    }
}
