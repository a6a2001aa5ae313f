package io.moldau.metadata;

import java.lang.ref.WeakReference;
import java.lang.reflect.RecordComponent;
import java.util.HashMap;
import java.util.Map;

/// Estimates the heap of successive images. It visits only the parts that have changed since the
/// previous one, such as all topics or all ACLs. Not thread-safe.
public final class ImageSize {
    private record Measured(WeakReference<Object> part, long bytes) {}

    private final Map<String, Measured> measured = new HashMap<>();

    public long of(ClusterImage image) {
        long bytes = 0;
        for (var component : ClusterImage.Parts.class.getRecordComponents()) {
            bytes += of(image.parts(), component);
        }
        return bytes;
    }

    @SuppressWarnings("ReferenceEquality") // Unchanged parts are shared.
    private long of(ClusterImage.Parts parts, RecordComponent component) {
        Object part;
        try {
            part = component.getAccessor().invoke(parts);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("cannot read " + component, e);
        }
        if (part == parts.topicsById()) { // A second index of the same topics.
            return (long) HeapSize.ENTRY_BYTES * parts.topicsById().size();
        }
        var last = measured.get(component.getName());
        if (last == null || last.part().get() != part) {
            last = new Measured(new WeakReference<>(part), HeapSize.of(part));
            measured.put(component.getName(), last);
        }
        return last.bytes();
    }
}
