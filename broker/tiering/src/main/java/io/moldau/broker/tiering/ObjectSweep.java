package io.moldau.broker.tiering;

import io.moldau.broker.objectstore.StoredObject;
import io.moldau.broker.tiering.format.ObjectDamage;
import io.moldau.broker.tiering.format.SegmentKey;
import io.moldau.broker.tiering.format.SegmentReader;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.StoreClaims;
import io.moldau.metadata.backup.Backups;
import java.io.IOException;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/// One pass over a partition's objects that deletes those which are not committed and never can be,
/// or whose records are deleted and in no backup. Each rule stays true however the metadata changes
/// later, so the state may be of any age. Blocks.
final class ObjectSweep {
    private record Listed(SegmentKey key, StoredObject object) {}

    private final SegmentReader reader;
    private final Leadership leadership;
    private final Backups backups;
    private final Backups foreign;
    private final boolean isInPair;
    private final LongAdder deletions;
    private final BatchedDeletion batch;

    /// The last object that was kept.
    private @Nullable Listed previous;

    /// @param image at least as new as `leadership`
    ObjectSweep(
            SegmentReader reader, Leadership leadership, ClusterImage image, LongAdder deletions) {
        this.backups = image.backups();
        this.foreign = new StoreClaims(image).foreignBackups();
        this.isInPair = image.links().pairLink() != null;
        this.reader = reader;
        this.leadership = leadership;
        this.deletions = deletions;
        this.batch = new BatchedDeletion(reader.store());
    }

    /// @param whole false to stop at the log's start offset
    void run(boolean whole) throws IOException {
        long startOffset = leadership.log().getStartOffset();
        reader.list(
                leadership.log(),
                (key, object) -> {
                    if (mayOutliveRewind(key)) {
                        return !whole && key.startOffset() >= startOffset;
                    }
                    if (key.endOffset() <= startOffset) {
                        if (!backups.pins(leadership.log(), key.startOffset(), key.endOffset())) {
                            delete(object);
                        }
                    } else if (whole
                            && !foreign.pins(
                                    leadership.log(), key.startOffset(), key.endOffset())) {
                        check(new Listed(key, object));
                    }
                    return !whole && key.startOffset() >= startOffset;
                });
        batch.finish();
    }

    /// A later leader may upload to a log that was rewound, of which this state says nothing. A
    /// backup may need an object that a rewind has removed from the log.
    private boolean mayOutliveRewind(SegmentKey key) {
        var log = leadership.log();
        return (isInPair && key.uploadEpoch() > leadership.epoch())
                || (key.uploadEpoch() < log.getRewoundEpoch()
                        && backups.pins(log, key.startOffset(), key.endOffset()));
    }

    private void check(Listed listed) throws IOException {
        var log = leadership.log();
        var key = listed.key();
        if (key.startOffset() >= log.getEndOffset()) {
            // An upload of the current or a later epoch may still be committed.
            if (key.uploadEpoch() < leadership.epoch()) {
                delete(listed.object());
            }
            return;
        }
        // A commit must start at the end offset, so this object is committed or never will be. One
        // that is not overlaps one that is, so only overlapping objects need a look at the indexes.
        if (key.endOffset() > log.getEndOffset()) {
            delete(listed.object());
        } else if (previous == null || key.startOffset() >= previous.key().endOffset()) {
            previous = listed;
        } else {
            if (isAbandoned(previous.key())) {
                delete(previous.object());
                previous = null;
            }
            if (isAbandoned(key)) {
                delete(listed.object());
            } else {
                previous = listed;
            }
        }
    }

    /// Returns false if a lost index would have to tell. The oldest segment may have been found by
    /// listing, and is in use even if another upload of its records was committed.
    private boolean isAbandoned(SegmentKey key) throws IOException {
        var log = leadership.log();
        if (key.equals(SegmentKey.of(log.getOldest()))) {
            return false;
        }
        var committed =
                ObjectDamage.nullIfDamaged(() -> reader.committedAt(log, key.endOffset() - 1));
        return committed != null && !key.equals(SegmentKey.of(committed));
    }

    private void delete(StoredObject object) throws IOException {
        deletions.increment();
        batch.add(object.key());
    }
}
