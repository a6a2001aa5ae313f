package io.moldau.broker.objectstore;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.TreeSet;

/// Objects by key. Calls block, and several threads may call at once.
///
/// A key is relative to the prefix of the store's URL. It consists of printable ASCII characters,
/// in parts that are separated by `/`. No part is empty or starts with a dot, and no key is the
/// directory of another key.
///
/// A failure of the store is a [StoreException]. A write that failed may still take effect, even
/// after the call has returned.
public interface ObjectStore extends AutoCloseable {
    /// The largest page that S3 returns.
    int PAGE_OBJECTS = 1_000;

    interface Visitor {
        void visit(StoredObject object) throws IOException;
    }

    interface Condition {
        boolean test(StoredObject object) throws IOException;
    }

    /// Writes or replaces an object. Readers see all of it or none, and it is durable on return.
    ///
    /// @throws IOException that of `content`, unchanged, or a [StoreException]
    void put(String key, ObjectContent content) throws IOException;

    /// Fills the remaining bytes of `target` from `position` of an object. After a failure, the
    /// position of `target` is unchanged and its remaining bytes are undefined.
    void read(String key, long position, ByteBuffer target) throws IOException;

    /// Deletes an object, if it exists.
    void delete(String key) throws IOException;

    /// Deletes the objects that exist, with as few requests as the store allows. After a failure,
    /// any of them may have been deleted. A store that wraps another must forward this method.
    default void deleteAll(List<String> keys) throws IOException {
        for (var key : keys) {
            delete(key);
        }
    }

    /// Returns up to `limit` objects whose keys start with `prefix`, in ascending order. A page may
    /// be shorter although more objects follow, but is then not empty.
    ///
    /// @param afterKey the last key of the previous page, or "" for the first page
    ObjectPage list(String prefix, String afterKey, int limit) throws IOException;

    /// Returns the first parts of the keys that have several, in ascending order. Use it instead of
    /// listing all keys: some servers sort `a/` before `a-b/`, and operators choose those names. A
    /// store that wraps another must forward this method.
    default List<String> directories() throws IOException {
        var names = new TreeSet<String>();
        var after = "";
        while (true) {
            var page = list("", after, 1);
            if (page.objects().isEmpty()) {
                return List.copyOf(names);
            }
            var key = page.objects().getFirst().key();
            int slash = key.indexOf('/');
            var skip = key.substring(0, slash + 1) + "~";
            after = slash > 0 && skip.compareTo(key) > 0 ? skip : key;
            if (slash > 0) {
                names.add(key.substring(0, slash));
            }
        }
    }

    /// Visits the objects whose keys start with `prefix`, in ascending order.
    default void forEach(String prefix, Visitor visitor) throws IOException {
        visitUntil(
                prefix,
                object -> {
                    visitor.visit(object);
                    return false;
                });
    }

    /// Like [#forEach], but ends at the first object for which `isLast` returns true.
    default void visitUntil(String prefix, Condition isLast) throws IOException {
        var after = "";
        for (boolean more = true; more; ) {
            var page = list(prefix, after, PAGE_OBJECTS);
            for (var object : page.objects()) {
                if (isLast.test(object)) {
                    return;
                }
                after = object.key();
            }
            more = page.more();
        }
    }

    @Override
    void close();
}
