package io.moldau.broker.api.authz;

import io.moldau.metadata.ClusterImage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A number that changes with the metadata that the built-in authorizer reads: the ACLs, and the
/// users, which can be administrators.
final class AclVersion {
    private final Supplier<ClusterImage> image;
    private @Nullable ClusterImage last;
    private long version;

    AclVersion(Supplier<ClusterImage> image) {
        this.image = image;
    }

    @SuppressWarnings("ReferenceEquality") // Images share the parts that did not change.
    synchronized long get() {
        var current = image.get();
        if (last == null || last.acls() != current.acls() || last.users() != current.users()) {
            version++;
        }
        last = current;
        return version;
    }
}
