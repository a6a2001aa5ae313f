package io.moldau.broker.api;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.AbstractList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/// A list that counts the reads of its elements, to detect quadratic work without measuring time.
public final class CountingList<T> extends AbstractList<T> {
    public static final int SIZE = 100;
    private static final int PASSES_MAX = 10;

    private final List<T> elements;
    private int reads;

    public CountingList(IntFunction<T> element) {
        this.elements = IntStream.range(0, SIZE).mapToObj(element).toList();
    }

    @Override
    public synchronized T get(int index) {
        reads++;
        return elements.get(index);
    }

    @Override
    public int size() {
        return SIZE;
    }

    public synchronized void assertLinearReads() {
        assertThat(reads).as("reads of %s elements", SIZE).isBetween(SIZE, PASSES_MAX * SIZE);
    }
}
