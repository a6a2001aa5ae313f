package io.moldau.metadata.collection;

import java.util.AbstractSet;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Collection;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.pcollections.AbstractUnmodifiableMap;
import org.pcollections.PMap;

/// An immutable map that finds its differences from a related map in a time that is proportional to
/// their number. The maps of PCollections cannot do that, because they hide their nodes.
///
/// It is a hash array mapped trie (Bagwell, "Ideal Hash Trees"). An update copies one path and
/// shares all other nodes, which a comparison then skips. Entries are in the order of their hash
/// codes, as in `HashTreePMap`.
@NullMarked
@SuppressWarnings("ReferenceEquality") // Unchanged nodes and values are shared.
public final class HashTrie<K, V> extends AbstractUnmodifiableMap<K, V> implements PMap<K, V> {
    private static final int DIGIT_BITS = 5;
    private static final HashTrie<?, ?> EMPTY = new HashTrie<>(null, 0);

    private final @Nullable Node<K, V> root;
    private final int size;

    /// Receives a key whose value is not the same instance in two maps. A missing value is null.
    @FunctionalInterface
    public interface DifferenceVisitor<K, V> {
        void visit(K key, @Nullable V before, @Nullable V after);
    }

    private sealed interface Node<K, V> {}

    /// @param digits has a bit for each child
    @SuppressWarnings("ArrayRecordComponent") // Nodes are compared by identity.
    private record Branch<K, V>(int digits, Node<K, V>[] children) implements Node<K, V> {}

    /// @param next another entry with the same hash code
    private record Leaf<K, V>(int hash, K key, V value, @Nullable Leaf<K, V> next)
            implements Node<K, V> {}

    private HashTrie(@Nullable Node<K, V> root, int size) {
        this.root = root;
        this.size = size;
    }

    @SuppressWarnings("unchecked") // It has no entries.
    public static <K, V> HashTrie<K, V> empty() {
        return (HashTrie<K, V>) EMPTY;
    }

    @Override
    public int size() {
        return size;
    }

    @Override
    public boolean containsKey(@Nullable Object key) {
        return get(key) != null;
    }

    @Override
    public V getOrDefault(@Nullable Object key, V fallback) {
        var value = get(key);
        return value == null ? fallback : value;
    }

    @Override
    public @Nullable V get(@Nullable Object key) {
        return key == null ? null : find(leavesOf(key.hashCode()), key);
    }

    private static <K, V> @Nullable V find(@Nullable Leaf<K, V> leaves, Object key) {
        var leaf = leaves;
        while (leaf != null && !leaf.key.equals(key)) {
            leaf = leaf.next;
        }
        return leaf == null ? null : leaf.value;
    }

    private @Nullable Leaf<K, V> leavesOf(int hash) {
        var node = root;
        for (int shift = 0; node instanceof Branch; shift += DIGIT_BITS) {
            node = child(node, digit(hash, shift), shift);
        }
        return node instanceof Leaf<K, V> leaf && leaf.hash == hash ? leaf : null;
    }

    @Override
    public HashTrie<K, V> plus(K key, V value) {
        int hash = key.hashCode();
        var leaves = leavesOf(hash);
        var before = find(leaves, key);
        if (before == value) {
            return this;
        }
        var others = before == null ? leaves : without(leaves, key);
        return new HashTrie<>(
                replace(root, hash, new Leaf<>(hash, key, value, others), 0),
                before == null ? size + 1 : size);
    }

    @Override
    public HashTrie<K, V> minus(Object key) {
        if (!containsKey(key)) {
            return this;
        }
        int hash = key.hashCode();
        return new HashTrie<>(replace(root, hash, without(leavesOf(hash), key), 0), size - 1);
    }

    @Override
    public HashTrie<K, V> plusAll(Map<? extends K, ? extends V> entries) {
        var result = this;
        for (var entry : entries.entrySet()) {
            result = result.plus(entry.getKey(), entry.getValue());
        }
        return result;
    }

    @Override
    public HashTrie<K, V> minusAll(Collection<?> keys) {
        var result = this;
        for (var key : keys) {
            result = result.minus(key);
        }
        return result;
    }

    /// Visits the keys that were added, replaced or removed since `earlier`. If the maps have no
    /// common ancestor, it compares all entries.
    public void forEachDifference(HashTrie<K, V> earlier, DifferenceVisitor<K, V> visitor) {
        compare(earlier.root, root, 0, visitor);
    }

    private static <K, V> void compare(
            @Nullable Node<K, V> before,
            @Nullable Node<K, V> after,
            int shift,
            DifferenceVisitor<K, V> visitor) {
        if (before == after) {
            return;
        }
        if (before instanceof Branch || after instanceof Branch) {
            int digits = digitsOf(before, shift) | digitsOf(after, shift);
            for (; digits != 0; digits &= digits - 1) {
                int digit = Integer.lowestOneBit(digits);
                compare(
                        child(before, digit, shift),
                        child(after, digit, shift),
                        shift + DIGIT_BITS,
                        visitor);
            }
        } else {
            compareLeaves((Leaf<K, V>) before, (Leaf<K, V>) after, visitor);
        }
    }

    private static <K, V> void compareLeaves(
            @Nullable Leaf<K, V> before,
            @Nullable Leaf<K, V> after,
            DifferenceVisitor<K, V> visitor) {
        if (before != null
                && after != null
                && before.next == after.next
                && before.key.equals(after.key)) {
            if (before.value != after.value) {
                visitor.visit(after.key, before.value, after.value);
            }
            return;
        }
        var unmatched = new LinkedHashMap<K, V>(2);
        for (var leaf = before; leaf != null; leaf = leaf.next) {
            unmatched.put(leaf.key, leaf.value);
        }
        for (var leaf = after; leaf != null; leaf = leaf.next) {
            var previous = unmatched.remove(leaf.key);
            if (previous != leaf.value) {
                visitor.visit(leaf.key, previous, leaf.value);
            }
        }
        unmatched.forEach((key, value) -> visitor.visit(key, value, null));
    }

    /// Returns the five bits of a hash code that follow its first `shift` bits, as the position of
    /// one bit. The sign is inverted, so that negative hash codes come first.
    private static int digit(int hash, int shift) {
        return 1 << (((hash ^ Integer.MIN_VALUE) << shift) >>> (Integer.SIZE - DIGIT_BITS));
    }

    /// Treats a leaf as a branch whose only child is that leaf, as does [#child].
    private static <K, V> int digitsOf(@Nullable Node<K, V> node, int shift) {
        if (node instanceof Branch<K, V> branch) {
            return branch.digits;
        }
        return node instanceof Leaf<K, V> leaf ? digit(leaf.hash, shift) : 0;
    }

    private static <K, V> @Nullable Node<K, V> child(
            @Nullable Node<K, V> node, int digit, int shift) {
        int digits = digitsOf(node, shift);
        if ((digits & digit) == 0) {
            return null;
        }
        return node instanceof Branch<K, V> branch
                ? branch.children[Integer.bitCount(digits & (digit - 1))]
                : node;
    }

    /// Returns `node` with `leaves` as the entries of a hash code.
    private static <K, V> @Nullable Node<K, V> replace(
            @Nullable Node<K, V> node, int hash, @Nullable Leaf<K, V> leaves, int shift) {
        if (node == null || (node instanceof Leaf<K, V> leaf && leaf.hash == hash)) {
            return leaves;
        }
        int digit = digit(hash, shift);
        int digits = digitsOf(node, shift);
        var changed = replace(child(node, digit, shift), hash, leaves, shift + DIGIT_BITS);
        int newDigits = changed == null ? digits & ~digit : digits | digit;

        var old = node instanceof Branch<K, V> branch ? branch.children : arrayOf(node);
        var children = Arrays.copyOf(old, Integer.bitCount(newDigits));
        int index = Integer.bitCount(digits & (digit - 1));
        int following = Integer.bitCount(digits & ~digit) - index;
        System.arraycopy(
                old, old.length - following, children, children.length - following, following);
        if (changed != null) {
            children[index] = changed;
        }
        return children.length == 1 && children[0] instanceof Leaf
                ? children[0]
                : new Branch<>(newDigits, children);
    }

    @SuppressWarnings("unchecked") // Only nodes of these types are stored.
    private static <K, V> Node<K, V>[] arrayOf(Node<K, V> node) {
        return (Node<K, V>[]) new Node<?, ?>[] {node};
    }

    private static <K, V> @Nullable Leaf<K, V> without(@Nullable Leaf<K, V> leaves, Object key) {
        Leaf<K, V> others = null;
        for (var leaf = leaves; leaf != null; leaf = leaf.next) {
            if (!leaf.key.equals(key)) {
                others = new Leaf<>(leaf.hash, leaf.key, leaf.value, others);
            }
        }
        return others;
    }

    @Override
    public Set<Entry<K, V>> entrySet() {
        return new AbstractSet<>() {
            @Override
            public int size() {
                return size;
            }

            @Override
            public Iterator<Entry<K, V>> iterator() {
                return new Entries<>(root);
            }
        };
    }

    private static final class Entries<K, V> implements Iterator<Entry<K, V>> {
        private final ArrayDeque<Node<K, V>> pending = new ArrayDeque<>();

        Entries(@Nullable Node<K, V> root) {
            if (root != null) {
                pending.push(root);
            }
        }

        @Override
        public boolean hasNext() {
            return !pending.isEmpty();
        }

        @Override
        public Entry<K, V> next() {
            var node = pending.poll();
            while (node instanceof Branch<K, V> branch) {
                for (int i = branch.children.length - 1; i > 0; i--) {
                    pending.push(branch.children[i]);
                }
                node = branch.children[0];
            }
            if (!(node instanceof Leaf<K, V> leaf)) {
                throw new NoSuchElementException();
            }
            if (leaf.next != null) {
                pending.push(leaf.next);
            }
            return Map.entry(leaf.key, leaf.value);
        }
    }
}
