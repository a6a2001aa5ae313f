package io.moldau.broker.backup.verify;

import io.moldau.broker.backup.format.BackupException;
import io.moldau.broker.backup.format.BackupKeys;
import io.moldau.broker.backup.format.BackupStore;
import io.moldau.broker.backup.format.StoreListing;
import io.moldau.broker.backup.work.BackupContext;
import io.moldau.broker.backup.work.Manifests;
import io.moldau.broker.objectstore.StoredObject;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.backup.Backups;
import io.moldau.proto.backup.Backup;
import io.moldau.proto.backup.Damage;
import io.moldau.proto.backup.Gap;
import io.moldau.proto.backup.Verification;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;

/// One comparison of all published backups with the store's listing and the objects that are known
/// to be corrupt. It writes a lost manifest again, because the metadata has its content. Blocks.
final class DamageScan {
    private final BackupContext context;
    private final ClusterImage image;
    private final BackupStore store;
    private final Set<String> corruptKeys;
    private final StoreListing listing;
    private final Map<String, Long> sizes = new HashMap<>();
    private final Map<String, Damage.Builder> byKey = new TreeMap<>();

    DamageScan(BackupContext context, ClusterImage image, Set<String> corruptKeys)
            throws IOException {
        this.context = context;
        this.image = image;
        this.store = context.ownBackups();
        this.corruptKeys = corruptKeys;
        this.listing =
                new StoreListing(store, image, context.otherStores(), corruptKeys).keepAllTopics();
    }

    /// Replaces the damage in `result`.
    Verification.Builder run(Verification.Builder result) throws IOException {
        sizes.putAll(store.sizes(store.keys().of(BackupKeys.MANIFESTS)));
        sizes.putAll(store.sizes(store.keys().of(BackupKeys.METADATA)));
        result.clearDamage().clearDamagedNumbers();
        for (var backup : image.backups().published()) {
            var gaps = findGaps(backup);
            if (!gaps.isEmpty() && isRetained(backup)) {
                result.addDamagedNumbers(backup.getNumber());
                for (var gap : gaps) {
                    byKey.computeIfAbsent(
                                    gap.getKey(),
                                    _ ->
                                            Damage.newBuilder()
                                                    .setGap(gap)
                                                    .setFirstNumber(backup.getNumber()))
                            .setLastNumber(backup.getNumber());
                }
            }
        }
        // A later backup could refer to a corrupt object that none needs now.
        for (var key : corruptKeys) {
            byKey.computeIfAbsent(
                            key,
                            _ ->
                                    Damage.newBuilder()
                                            .setGap(gapOf(key, BackupException.corrupt(key))))
                    .setCorrupt(true);
        }
        byKey.values().stream()
                .sorted(
                        Comparator.comparing(Damage.Builder::getCorrupt)
                                .thenComparingLong(Damage.Builder::getLastNumber)
                                .reversed())
                .limit(Backups.DAMAGE_MAX)
                .forEach(result::addDamage);
        return result;
    }

    /// A backup's objects are deleted only after it has changed its state.
    private boolean isRetained(Backup backup) {
        var current = context.metadata().image().backups().byNumber().get(backup.getNumber());
        return current != null && current.getState() == Backup.State.COMPLETE;
    }

    private List<Gap> findGaps(Backup backup) throws IOException {
        var gaps = new ArrayList<Gap>();
        var metadata = store.keys().of(backup.getMetadata().getKey());
        if (!sizes.containsKey(metadata)) {
            gaps.add(gapOf(metadata, BackupException.missing(metadata)));
        } else if (corruptKeys.contains(metadata)
                || sizes.get(metadata) != backup.getMetadata().getSizeBytes()) {
            gaps.add(gapOf(metadata, BackupException.corrupt(metadata)));
        } else if (!hasManifest(backup) && isRetained(backup)) {
            if (context.access().mayWrite()) {
                Manifests.write(context, backup);
            } else {
                var manifest = store.keys().manifest(BackupKeys.idOf(backup));
                gaps.add(gapOf(manifest, BackupException.missing(manifest)));
            }
        }
        for (var list : backup.getLogsList()) {
            try {
                for (var log : store.readLogs(list)) {
                    var topic = image.topicName(Uuid.fromString(log.getTopicId()));
                    gaps.addAll(
                            listing.findGaps(
                                    Objects.requireNonNullElse(topic, log.getTopicId()),
                                    log.toBuilder().clearGaps().build()));
                }
            } catch (BackupException e) {
                gaps.add(gapOf(store.keys().of(list.getKey()), e));
            }
        }
        return gaps;
    }

    private boolean hasManifest(Backup backup) throws IOException {
        var key = store.keys().manifest(BackupKeys.idOf(backup));
        try {
            return sizes.containsKey(key)
                    && store.readManifest(new StoredObject(key, sizes.get(key), 0)).getNumber()
                            == backup.getNumber();
        } catch (BackupException _) {
            return false;
        }
    }

    private static Gap gapOf(String key, BackupException damage) {
        return Gap.newBuilder().setKey(key).setReason(damage.getMessage()).build();
    }
}
