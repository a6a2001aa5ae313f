package io.moldau.env;

import java.util.AbstractList;
import java.util.Collection;
import java.util.Iterator;
import java.util.Objects;
import java.util.function.Function;

/// An immutable collection as a list whose elements are created while it is iterated, so that they
/// are never all in memory. Access by index takes linear time.
public final class MappedList<S, T> extends AbstractList<T> {
    private final Collection<S> source;
    private final Function<S, T> mapper;

    public MappedList(Collection<S> source, Function<S, T> mapper) {
        this.source = source;
        this.mapper = mapper;
    }

    @Override
    public int size() {
        return source.size();
    }

    @Override
    public T get(int index) {
        Objects.checkIndex(index, size());
        return mapper.apply(source.stream().skip(index).findFirst().orElseThrow());
    }

    @Override
    public Iterator<T> iterator() {
        var remaining = source.iterator();
        return new Iterator<>() {
            @Override
            public boolean hasNext() {
                return remaining.hasNext();
            }

            @Override
            public T next() {
                return mapper.apply(remaining.next());
            }
        };
    }
}
