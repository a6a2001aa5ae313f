package io.moldau.chaos.check;

import java.util.Arrays;

/// A sparse array of longs. It uses eight bytes per element of each allocated page.
final class PagedLongs {
    static final long ABSENT = Long.MIN_VALUE;

    private static final int PAGE_BITS = 9;
    private static final int PAGE_MASK = (1 << PAGE_BITS) - 1;

    private final SparsePages<long[]> pages =
            new SparsePages<>(() -> {
                var page = new long[1 << PAGE_BITS];
                Arrays.fill(page, ABSENT);
                return page;
            });

    long get(long index) {
        var page = pages.find(index >> PAGE_BITS);
        return page == null ? ABSENT : page[(int) index & PAGE_MASK];
    }

    void put(long index, long value) {
        pages.get(index >> PAGE_BITS)[(int) index & PAGE_MASK] = value;
    }
}
