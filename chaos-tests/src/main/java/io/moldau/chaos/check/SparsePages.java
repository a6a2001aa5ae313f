package io.moldau.chaos.check;

import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The lazily allocated pages of a sparse array. Dense indexes cost as much memory as a plain
/// array, and an outlying index costs one page.
///
/// @param <P> the array type of a page
final class SparsePages<P> {
    private static final int DENSE_MAX = 1 << 20;

    private final Supplier<P> newPage;
    private Object[] dense = new Object[4];
    private final Map<Long, P> outlying = new HashMap<>();

    SparsePages(Supplier<P> newPage) {
        this.newPage = newPage;
    }

    interface Visitor<P> {
        void page(long number, P page);
    }

    /// Returns the page with this number, or null if it is not allocated.
    @SuppressWarnings("unchecked")
    @Nullable P find(long number) {
        if (number < 0 || number >= DENSE_MAX) {
            return outlying.get(number);
        }
        return number < dense.length ? (P) dense[(int) number] : null;
    }

    /// Returns the page with this number, and allocates it if necessary.
    @SuppressWarnings("unchecked")
    P get(long number) {
        if (number < 0 || number >= DENSE_MAX) {
            return outlying.computeIfAbsent(number, _ -> newPage.get());
        }
        int index = (int) number;
        if (index >= dense.length) {
            dense = Arrays.copyOf(dense, Math.max(index + 1, dense.length * 2));
        }
        if (dense[index] == null) {
            dense[index] = newPage.get();
        }
        return (P) dense[index];
    }

    /// Visits the dense pages in ascending order, and then the outlying pages in ascending order.
    @SuppressWarnings("unchecked")
    void forEach(Visitor<P> visitor) {
        for (int i = 0; i < dense.length; i++) {
            if (dense[i] != null) {
                visitor.page(i, (P) dense[i]);
            }
        }
        outlying.keySet().stream()
                .sorted()
                .forEach(number -> visitor.page(number, outlying.get(number)));
    }
}
