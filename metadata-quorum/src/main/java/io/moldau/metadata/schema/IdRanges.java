package io.moldau.metadata.schema;

import java.util.Collection;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.pcollections.TreePSet;

/// Keeps the schema IDs of clusters apart whose records can meet.
///
/// A registry counts from 1 until its cluster may hold records of another one. It then takes one of
/// the ranges above [#FIRST_ID], other than those that it knows to be in use. Two clusters that do
/// not know of each other, such as two standbys, can take the same range. Each therefore starts at
/// a random place in the range's first half: with n schemas together, they share an ID with a
/// probability of n in 2^27.
///
/// @param next the ID of the next new schema; 0 while the registry counts from 1
/// @param taken the numbers of the ranges of other clusters, and of this cluster's earlier ones
@NullMarked
public record IdRanges(long next, TreePSet<Integer> taken) {
    public static final IdRanges NONE = new IdRanges(0, TreePSet.empty());

    /// The first byte of an ID in a range is a control character, so that text does not look like a
    /// record with a schema.
    public static final int FIRST_ID = 1 << 28;

    static final int SIZE = 1 << 16;
    static final int COUNT = FIRST_ID / SIZE;

    private static final long EXHAUSTED = Integer.MAX_VALUE + 1L;

    /// Returns the range that contains `id`, if there is one.
    public static List<Integer> containing(long id) {
        return id >= FIRST_ID && id < 2L * FIRST_ID
                ? List.of((int) (id - FIRST_ID) / SIZE)
                : List.of();
    }

    public boolean hasOwn() {
        return next > 0;
    }

    /// Returns the ranges that a cluster must avoid if it receives records from this one.
    public Set<Integer> inUse() {
        return taken.plusAll(containing(next));
    }

    /// Takes a new range, unless this cluster has one that is not among `others`.
    public IdRanges avoiding(Collection<Integer> others, long seed) {
        var known =
                new IdRanges(
                        next,
                        taken.plusAll(
                                others.stream()
                                        .filter(each -> each >= 0 && each < COUNT)
                                        .toList()));
        return hasOwn() && !known.taken.containsAll(containing(next)) ? known : known.moved(seed);
    }

    /// Takes a new range.
    public IdRanges moved(long seed) {
        var used = taken.plusAll(containing(next));
        var random = new Random(seed + next); // Its algorithm is the same in every JVM.
        int first = random.nextInt(COUNT);
        for (int i = 0; i < COUNT; i++) {
            int range = (first + i) % COUNT;
            if (!used.contains(range)) {
                return new IdRanges(
                        FIRST_ID + (long) range * SIZE + random.nextInt(SIZE / 2), used);
            }
        }
        return new IdRanges(EXHAUSTED, used);
    }

    /// Returns the state after a schema has got the ID `next`.
    public IdRanges advanced(long seed) {
        return (next + 1) % SIZE == 0 ? moved(seed) : new IdRanges(next + 1, taken);
    }
}
