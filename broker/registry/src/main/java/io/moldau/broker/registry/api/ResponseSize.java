package io.moldau.broker.registry.api;

import io.moldau.broker.http.HttpBody;
import io.moldau.broker.http.HttpMemory;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Estimates the heap that the result of a route takes until it has been sent. Its strings belong
/// to the metadata, or [have been counted][Request#generated].
@NullMarked
final class ResponseSize {
    private static final int MAP_BYTES = 128;
    private static final int ENTRY_BYTES = 48;
    private static final int ELEMENT_BYTES = 24;

    private long objectBytes;
    private long chars;

    private ResponseSize() {}

    static long heapBytesOf(Object result) {
        var size = new ResponseSize();
        size.add(result);
        long bytes = size.objectBytes + Math.min(3 * size.chars, HttpBody.ENCODING_BYTES_MAX);
        // A long transfer must not hold the memory of small requests.
        return size.chars > HttpMemory.SMALL_BYTES_MAX
                ? Math.max(bytes, HttpMemory.SMALL_BYTES_MAX + 1)
                : bytes;
    }

    private void add(@Nullable Object value) {
        if (value instanceof Map<?, ?> map) {
            objectBytes += MAP_BYTES + (long) ENTRY_BYTES * map.size();
            map.values().forEach(this::add);
        } else if (value instanceof RenderedList list) {
            long before = objectBytes;
            long largest = 0;
            for (var element : list) {
                objectBytes = 0;
                add(element);
                largest = Math.max(largest, objectBytes);
            }
            objectBytes = before + largest + (long) ENTRY_BYTES * list.size();
        } else if (value instanceof Iterable<?> elements) {
            for (var element : elements) {
                objectBytes += ELEMENT_BYTES;
                add(element);
            }
        } else if (value instanceof String text) {
            chars += text.length();
        }
    }
}
