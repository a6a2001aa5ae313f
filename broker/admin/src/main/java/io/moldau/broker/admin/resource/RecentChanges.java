package io.moldau.broker.admin.resource;

import io.moldau.broker.admin.cluster.Caller;
import io.moldau.broker.admin.model.ApiError;
import io.moldau.broker.admin.route.ApiException;
import io.moldau.broker.admin.route.ApiRoutes;
import java.util.LinkedHashSet;
import org.jspecify.annotations.NullMarked;

/// The ids of the latest changes that this node has received over HTTP. A browser or a proxy may
/// send a request again when its connection closes before the response, without telling the page.
/// Thread-safe.
@NullMarked
final class RecentChanges {
    private static final int CHANGES_MAX = 10_000;
    private static final int ID_LENGTH_MAX = 64;

    private record Change(String principal, String id) {}

    /// Oldest first.
    private final LinkedHashSet<Change> changes = new LinkedHashSet<>();

    /// @param id empty if the client has sent none
    /// @throws ApiException if the user has already sent a change with this id
    synchronized void add(Caller caller, String id) {
        if (id.isEmpty()) {
            return;
        }
        if (id.length() > ID_LENGTH_MAX) {
            throw ApiException.invalid(
                    "%s must not exceed %s characters."
                            .formatted(ApiRoutes.REQUEST_ID_HEADER, ID_LENGTH_MAX));
        }
        if (!changes.add(new Change(caller.principalName(), id))) {
            throw new ApiException(
                    409,
                    ApiError.REPEATED_REQUEST,
                    "The node has already received this change, but its response was lost. The change may have been made. Check that before you repeat it.");
        }
        if (changes.size() > CHANGES_MAX) {
            changes.removeFirst();
        }
    }
}
