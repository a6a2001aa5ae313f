package io.moldau.broker.tiering.owner;

import io.moldau.broker.objectstore.ObjectStore;
import io.moldau.broker.tiering.format.SegmentKey;
import io.moldau.broker.tiering.format.SegmentReader;
import io.moldau.metadata.ClusterImage;
import io.moldau.proto.backup.Backup;
import io.moldau.proto.tiering.StoreSurvey;
import io.moldau.proto.tiering.TieredLog;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeMap;

/// Compares the keys in a store with the metadata, before the cluster takes the store over. It
/// reads no object. Blocks.
final class StoreComparison {
    private static final int NAMES_MAX = 100;

    private final ClusterImage image;
    private final SegmentReader reader;
    private final StoreSurvey.Builder survey = StoreSurvey.newBuilder();

    private StoreComparison(ClusterImage image, ObjectStore store) {
        this.image = image;
        this.reader = new SegmentReader(store, image.clusterId(), 1);
    }

    static StoreSurvey of(ClusterImage image, ObjectStore store) throws IOException {
        var comparison = new StoreComparison(image, store);
        for (var topic : new TreeMap<>(image.tieredLogs().topics()).values()) {
            var live = image.topic(topic.id());
            var named = live != null ? live : image.trash().get(topic.id()).topic();
            for (int i = 0; i < named.partitions().size(); i++) {
                comparison.compare(named.name() + "-" + i, topic.log(i));
            }
        }
        comparison.compareBackups(new ClaimKeys(image.clusterId()).listBackups(store));
        return comparison.survey.build();
    }

    private void compare(String name, TieredLog log) throws IOException {
        var reached = new HashSet<>(Set.of(log.getOldest().getStartOffset()));
        for (var key : keysOf(log)) {
            if (key.startOffset() >= log.getEndOffset()) {
                survey.setUnknownSegments(survey.getUnknownSegments() + 1);
            } else if (reached.contains(key.startOffset())
                    && (key.endOffset() < log.getEndOffset()
                            || key.equals(SegmentKey.of(log.getNewest())))) {
                reached.add(key.endOffset());
            }
        }
        if (log.hasNewest() && !reached.contains(log.getEndOffset())) {
            survey.setDamagedPartitionCount(survey.getDamagedPartitionCount() + 1);
            if (survey.getDamagedPartitionsCount() < NAMES_MAX) {
                survey.addDamagedPartitions(name);
            }
        }
    }

    /// Includes the segments that a restored topic still reads from its original in this store. A
    /// cluster cannot copy them before it owns the store.
    private List<SegmentKey> keysOf(TieredLog log) throws IOException {
        var keys = new ArrayList<SegmentKey>();
        reader.list(log, (key, _) -> !keys.add(key));
        for (var inheritance : image.backups().state().getInheritancesList()) {
            if (inheritance.getGeneration() == log.getGeneration()
                    && inheritance.getSource().getUrl().isEmpty()) {
                var prefix = inheritance.getSourcePrefix() + log.getPartition() + "/";
                reader.store()
                        .forEach(
                                prefix,
                                object ->
                                        SegmentKey.parse(object.key().substring(prefix.length()))
                                                .filter(key ->
                                                        key.endOffset() <= log.getEndOffset())
                                                .ifPresent(keys::add));
            }
        }
        keys.sort(Comparator.comparingLong(SegmentKey::startOffset));
        return keys;
    }

    private void compareBackups(NavigableSet<Long> manifests) {
        var takeover = survey.getTakeoverBuilder();
        image.backups().published().stream()
                .map(Backup::getNumber)
                .filter(number -> !manifests.contains(number))
                .forEach(takeover::addLostBackups);
        manifests.removeAll(image.backups().byNumber().keySet());
        survey.setUnknownBackups(manifests.size());
        takeover.setForeignBackup(manifests.isEmpty() ? 0 : manifests.last());
    }
}
