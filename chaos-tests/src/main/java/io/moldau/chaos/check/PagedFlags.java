package io.moldau.chaos.check;

/// A sparse array with up to eight flags per index. It uses one byte per element of each allocated
/// page.
final class PagedFlags {
    private static final int PAGE_BITS = 12;
    private static final int PAGE_MASK = (1 << PAGE_BITS) - 1;

    private final SparsePages<byte[]> pages = new SparsePages<>(() -> new byte[1 << PAGE_BITS]);

    interface Visitor {
        void visit(long index, int flags);
    }

    int get(long index) {
        var page = pages.find(index >> PAGE_BITS);
        return page == null ? 0 : page[(int) index & PAGE_MASK];
    }

    /// @return the previous flags
    int add(long index, int flags) {
        var page = pages.get(index >> PAGE_BITS);
        int slot = (int) index & PAGE_MASK;
        int previous = page[slot];
        page[slot] |= (byte) flags;
        return previous;
    }

    /// Visits every index that has a flag set, page by page.
    void forEach(Visitor visitor) {
        pages.forEach((number, page) -> {
            for (int i = 0; i < page.length; i++) {
                if (page[i] != 0) {
                    visitor.visit((number << PAGE_BITS) + i, page[i]);
                }
            }
        });
    }
}
