package io.moldau.cli.apply;

import io.moldau.cli.apply.file.Location;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// An object of the cluster.
///
/// @param location its entry; null if no file lists it
@NullMarked
record Target(EntryType type, String name, @Nullable Location location) {
    static final String CLUSTER = "cluster";

    @Override
    public String toString() {
        return type.describe(name) + (location == null ? "" : " (%s)".formatted(location));
    }
}
