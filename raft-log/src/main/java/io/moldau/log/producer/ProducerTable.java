package io.moldau.log.producer;

import java.util.AbstractCollection;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The producers of one partition by ID. Those that have written recently are *active*: objects
/// that an append changes in place. All others are *packed* into [ProducerPage]s.
public final class ProducerTable {
    private static final int ACTIVE_MAX = 1024;
    private static final int ACTIVE_MAX_IF_SCARCE = 4;
    private static final long PACK_AFTER_MS = 10_000;

    /// An entry with all of its batches, and its place in the map.
    private static final int ACTIVE_BYTES = 400;

    /// Bounds the time of [#expire]. The next call continues.
    private static final int REWRITTEN_PAGES_MAX = 128;

    /// In the order of activation.
    private final SequencedMap<Long, ProducerEntry> active = new LinkedHashMap<>();

    /// By a lower bound of their IDs, which is above all IDs of the previous page. None is empty.
    private final TreeMap<Long, ProducerPage> pages = new TreeMap<>();

    private int packedCount;
    private long packedBytes;

    /// No packed producer without an open transaction was last seen earlier.
    private long oldestPackedMs = Long.MAX_VALUE;

    private ProducerMemory.@Nullable Charge charge;

    /// Reports the size of this table to `newCharge` from now on.
    public void chargeTo(ProducerMemory.Charge newCharge) {
        charge = newCharge;
        packAllBut(activeMax());
        report();
    }

    public int size() {
        return active.size() + packedCount;
    }

    /// Returns an entry that must not be changed, or null.
    public @Nullable ProducerEntry get(long producerId) {
        var entry = active.get(producerId);
        if (entry != null || packedCount == 0) {
            return entry;
        }
        var page = pages.floorEntry(producerId);
        int index = page == null ? -1 : page.getValue().indexOf(producerId);
        return index < 0 ? null : page.getValue().entry(index);
    }

    /// Returns an entry that may be changed until the next call of another method.
    ///
    /// @param epoch the epoch of the producer if it is new
    public ProducerEntry activate(long producerId, short epoch) {
        var entry = active.get(producerId);
        if (entry == null) {
            packAllBut(activeMax() - 1);
            entry = unpack(producerId);
            entry = entry == null ? new ProducerEntry(producerId, epoch) : entry;
            active.put(producerId, entry);
            report();
        }
        return entry;
    }

    /// Adds or replaces a producer that is not expected to write soon.
    public void restore(ProducerEntry entry, long nowMs) {
        entry.lastSeenMs = nowMs;
        var _ = remove(entry.producerId);
        pack(entry);
        report();
    }

    public @Nullable ProducerEntry remove(long producerId) {
        var entry = active.remove(producerId);
        entry = entry == null ? unpack(producerId) : entry;
        report();
        return entry;
    }

    /// Visits every producer. `isKept` may change the entry.
    public void rewrite(Predicate<ProducerEntry> isKept) {
        active.values().removeIf(isKept.negate());
        for (long key : List.copyOf(pages.keySet())) {
            rewrite(key, isKept);
        }
        report();
    }

    private void rewrite(long key, Predicate<ProducerEntry> isKept) {
        replace(key, ProducerPage.of(pages.get(key).entries().stream().filter(isKept).toList()));
    }

    /// Removes the producers without an open transaction that have been idle for `expirationMs`,
    /// and packs other idle ones. Returns when it should be called again.
    public long expire(long nowMs, int expirationMs) {
        long seenMs = nowMs - expirationMs;
        Predicate<ProducerEntry> isKept =
                entry -> entry.lastSeenMs > seenMs || entry.isInTransaction();
        long nextMs = Long.MAX_VALUE;
        for (var all = active.values().iterator(); all.hasNext(); ) {
            var entry = all.next();
            if (!isKept.test(entry)) {
                all.remove();
            } else if (entry.lastSeenMs + PACK_AFTER_MS <= nowMs) {
                all.remove();
                pack(entry);
            } else {
                nextMs = Math.min(nextMs, entry.lastSeenMs + Math.min(PACK_AFTER_MS, expirationMs));
            }
        }
        if (oldestPackedMs <= seenMs) {
            expirePages(seenMs, isKept);
        }
        report();
        return oldestPackedMs == Long.MAX_VALUE
                ? nextMs
                : Math.min(nextMs, oldestPackedMs + expirationMs);
    }

    private void expirePages(long seenMs, Predicate<ProducerEntry> isKept) {
        var mixed = new ArrayList<Long>();
        oldestPackedMs = Long.MAX_VALUE;
        for (var all = pages.entrySet().iterator(); all.hasNext(); ) {
            var next = all.next();
            var page = next.getValue();
            if (page.newestSeenMs <= seenMs && !page.hasOpenTransaction) {
                all.remove();
                count(page, -1);
            } else if (page.oldestSeenMs <= seenMs && mixed.size() < REWRITTEN_PAGES_MAX) {
                mixed.add(next.getKey());
            } else {
                oldestPackedMs = Math.min(oldestPackedMs, page.oldestSeenMs);
            }
        }
        mixed.forEach(key -> rewrite(key, isKept));
    }

    /// Returns the producers with an open transaction, in ascending order of ID.
    public List<ProducerEntry> inTransaction() {
        var found = new ArrayList<>(active.values());
        for (var page : pages.values()) {
            if (page.hasOpenTransaction) {
                page.entries().stream().filter(ProducerEntry::isInTransaction).forEach(found::add);
            }
        }
        found.removeIf(entry -> !entry.isInTransaction());
        found.sort(Comparator.comparingLong(entry -> entry.producerId));
        return found;
    }

    /// Returns the current producers. The result is immutable and shares the packed ones.
    public Collection<ProducerEntry> capture() {
        var captured = new ArrayList<>(pages.values());
        var sorted = new ArrayList<>(active.values());
        sorted.sort(Comparator.comparingLong(entry -> entry.producerId));
        for (int i = 0; i < sorted.size(); i += ProducerPage.PRODUCERS_MAX) {
            int end = Math.min(sorted.size(), i + ProducerPage.PRODUCERS_MAX);
            captured.add(ProducerPage.of(sorted.subList(i, end)));
        }
        return new Capture(captured, size());
    }

    private static final class Capture extends AbstractCollection<ProducerEntry> {
        private final List<ProducerPage> pages;
        private final int size;

        Capture(List<ProducerPage> pages, int size) {
            this.pages = pages;
            this.size = size;
        }

        @Override
        public int size() {
            return size;
        }

        @Override
        public Iterator<ProducerEntry> iterator() {
            var remaining = pages.iterator();
            return new Iterator<>() {
                private Iterator<ProducerEntry> page = Collections.emptyIterator();

                @Override
                public boolean hasNext() {
                    return page.hasNext() || remaining.hasNext();
                }

                @Override
                public ProducerEntry next() {
                    if (!page.hasNext()) {
                        page = remaining.next().entries().iterator();
                    }
                    return page.next();
                }
            };
        }
    }

    private int activeMax() {
        return charge != null && charge.isMemoryScarce() ? ACTIVE_MAX_IF_SCARCE : ACTIVE_MAX;
    }

    private void packAllBut(int count) {
        while (active.size() > count) {
            pack(active.pollFirstEntry().getValue());
        }
    }

    private void pack(ProducerEntry entry) {
        long id = entry.producerId;
        var floor = pages.floorEntry(id);
        if (floor == null) {
            var first = pages.pollFirstEntry();
            floor =
                    Map.entry(
                            Long.MIN_VALUE, first == null ? ProducerPage.EMPTY : first.getValue());
            if (first != null) {
                pages.put(floor.getKey(), floor.getValue());
            }
        }
        var page = floor.getValue();
        if (page.size() < ProducerPage.PRODUCERS_MAX) {
            replace(floor.getKey(), page.with(entry));
        } else if (id > page.id(page.size() - 1) && floor.getKey().equals(pages.lastKey())) {
            replace(id, ProducerPage.EMPTY.with(entry)); // Ascending IDs leave full pages.
        } else {
            var entries = page.entries();
            int half = entries.size() / 2;
            replace(floor.getKey(), ProducerPage.of(entries.subList(0, half)));
            replace(page.id(half), ProducerPage.of(entries.subList(half, entries.size())));
            pack(entry);
        }
    }

    private @Nullable ProducerEntry unpack(long producerId) {
        var floor = pages.floorEntry(producerId);
        int index = floor == null ? -1 : floor.getValue().indexOf(producerId);
        if (index < 0) {
            return null;
        }
        var page = floor.getValue();
        replace(floor.getKey(), page.without(index));
        return page.entry(index);
    }

    private void replace(long key, ProducerPage page) {
        var previous = page.size() == 0 ? pages.remove(key) : pages.put(key, page);
        if (previous != null) {
            count(previous, -1);
        }
        if (page.size() > 0) {
            count(page, 1);
            oldestPackedMs = Math.min(oldestPackedMs, page.oldestSeenMs);
        }
    }

    private void count(ProducerPage page, int sign) {
        packedCount += sign * page.size();
        packedBytes += sign * page.heapBytes();
    }

    private void report() {
        if (charge != null) {
            charge.set(packedBytes + (long) active.size() * ACTIVE_BYTES);
        }
    }
}
