package io.moldau.broker.backup.restore;

import io.moldau.broker.backup.format.KeyRing;
import io.moldau.broker.objectstore.ObjectStore;
import java.util.Set;
import java.util.function.Function;

/// Where the backups of a restore are read.
///
/// @param otherStores returns the store with a URL, from which the backup's cluster was still
///   copying tiered segments
/// @param corruptKeys the objects that are listed, but that a verification has found to be corrupt
public record RestoreSource(
        ObjectStore store,
        Function<String, ObjectStore> otherStores,
        KeyRing keys,
        Set<String> corruptKeys) {}
