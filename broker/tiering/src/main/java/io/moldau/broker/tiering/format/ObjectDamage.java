package io.moldau.broker.tiering.format;

import io.moldau.broker.objectstore.StoreException;
import java.io.IOException;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Creates the exceptions for corrupt and missing segments, which name the affected records.
public final class ObjectDamage {
    private final UnaryOperator<String> topicNames;
    private final @Nullable String fixedRemedy;

    /// @param fixedRemedy null for the remedy of a topic that the cluster serves
    ObjectDamage(UnaryOperator<String> topicNames, @Nullable String fixedRemedy) {
        this.topicNames = topicNames;
        this.fixedRemedy = fixedRemedy;
    }

    /// Returns true if the store works, but an object is corrupt or missing.
    public static boolean isCauseOf(IOException failure) {
        return failure instanceof CorruptObjectException
                || (failure instanceof StoreException store
                        && store.kind() == StoreException.Kind.NOT_FOUND);
    }

    public interface Read<T> {
        T run() throws IOException;
    }

    /// Returns the result of `read`, or null if an object that it needs is corrupt or missing.
    public static <T> @Nullable T nullIfDamaged(Read<T> read) throws IOException {
        try {
            return read.run();
        } catch (IOException e) {
            if (isCauseOf(e)) {
                return null;
            }
            throw e;
        }
    }

    CorruptObjectException corrupt(String key, String reason) {
        return new CorruptObjectException(
                "The object %s is corrupt: %s. %s".formatted(key, reason, remedy(key, "Restore")));
    }

    StoreException missing(String key, StoreException cause) {
        return new StoreException(
                StoreException.Kind.NOT_FOUND,
                "The object %s does not exist. %s"
                        .formatted(key, remedy(key, "If remote.storage.url is correct, restore")),
                cause);
    }

    /// @param key that of a [gap][SegmentHistory#isGap]
    StoreException gap(String key) {
        return new StoreException(
                StoreException.Kind.NOT_FOUND,
                "An object under %s is missing or corrupt, and so is the index that names it. %s"
                        .formatted(
                                key.substring(0, key.lastIndexOf('/') + 1),
                                remedy(key, "If remote.storage.url is correct, restore")));
    }

    /// @param key ends with `TOPIC_ID/GENERATION/PARTITION/NAME`
    private String remedy(String key, String restore) {
        if (fixedRemedy != null) {
            return fixedRemedy;
        }
        var parts = List.of(key.split("/", -1)).reversed();
        var segment = SegmentKey.parse(parts.getFirst()).orElseThrow();
        return "It holds the offsets %s to %s of %s-%s. %s it from a copy of the bucket, or delete all records of that partition before offset %s with DeleteRecords (moldau topics trim)"
                .formatted(
                        segment.startOffset(),
                        segment.endOffset() - 1,
                        topicNames.apply(parts.get(3)),
                        parts.get(1),
                        restore,
                        segment.endOffset());
    }
}
