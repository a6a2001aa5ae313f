package io.moldau.broker.registry.api;

import java.util.Iterator;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/// A JSON array whose elements exist only while they are written.
///
/// @param element returns the same value for an index at each call, and does not fail
@NullMarked
record RenderedList(int size, IntFunction<Object> element) implements Iterable<Object> {
    @Override
    public Iterator<Object> iterator() {
        return IntStream.range(0, size).mapToObj(element).iterator();
    }
}
