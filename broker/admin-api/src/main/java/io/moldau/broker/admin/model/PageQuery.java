package io.moldau.broker.admin.model;

import org.jspecify.annotations.Nullable;

/// Selects a [Page]. The components are query parameters.
///
/// @param search text that a string field of an item must contain, in any case
/// @param sort the name of an item's field; null values are sorted last in both directions
/// @param skip the number of items to omit; 0 by default
/// @param limit the maximum number of items; 100 by default
public record PageQuery(
        @Nullable String search,
        @Nullable String sort,
        boolean descending,
        @Nullable Integer skip,
        @Nullable Integer limit) {
    /// The largest accepted `limit`.
    public static final int LIMIT_MAX = 100_000;
}
