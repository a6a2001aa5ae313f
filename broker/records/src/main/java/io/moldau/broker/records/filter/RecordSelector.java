package io.moldau.broker.records.filter;

import io.moldau.broker.admin.model.RecordModel.SearchScope;
import io.moldau.broker.records.codec.RecordView;
import java.time.Instant;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Selects the records that match both a search and a filter. Not thread-safe.
public final class RecordSelector {
    private final @Nullable RecordSearch search;
    private final @Nullable RecordFilter filter;

    /// A search or a filter that is null or empty matches all records.
    ///
    /// @throws io.moldau.broker.records.value.CodecException if one of them is invalid
    public RecordSelector(
            @Nullable String search,
            @Nullable SearchScope scope,
            @Nullable String filter,
            Instant now) {
        this.search =
                search == null || search.isEmpty()
                        ? null
                        : new RecordSearch(
                                search, Objects.requireNonNullElse(scope, SearchScope.ALL));
        this.filter = filter == null || filter.isBlank() ? null : new RecordFilter(filter, now);
    }

    public boolean selectsAll() {
        return search == null && filter == null;
    }

    public Verdict test(RecordView record) {
        var filtered = filter == null ? Verdict.MATCH : filter.test(record);
        return filtered instanceof Verdict.Match && search != null ? search.test(record) : filtered;
    }
}
