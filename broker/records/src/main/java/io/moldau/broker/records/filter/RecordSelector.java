package io.moldau.broker.records.filter;

import io.moldau.broker.admin.model.RecordModel.SearchScope;
import io.moldau.broker.records.codec.Decodability;
import io.moldau.broker.records.codec.RecordView;
import java.time.Instant;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Selects the records that match both a search and a filter, and optionally only those that do not
/// decode. Not thread-safe.
public final class RecordSelector {
    private final @Nullable RecordSearch search;
    private final @Nullable RecordFilter filter;
    private final boolean onlyUndecodable;

    public RecordSelector(
            @Nullable String search,
            @Nullable SearchScope scope,
            @Nullable String filter,
            Instant now) {
        this(search, scope, filter, false, now);
    }

    /// A search or a filter that is null or empty matches all records.
    ///
    /// @throws io.moldau.broker.records.value.CodecException if one of them is invalid
    public RecordSelector(
            @Nullable String search,
            @Nullable SearchScope scope,
            @Nullable String filter,
            boolean onlyUndecodable,
            Instant now) {
        this.onlyUndecodable = onlyUndecodable;
        this.search =
                search == null || search.isEmpty()
                        ? null
                        : new RecordSearch(
                                search, Objects.requireNonNullElse(scope, SearchScope.ALL));
        this.filter = filter == null || filter.isBlank() ? null : new RecordFilter(filter, now);
    }

    public boolean selectsAll() {
        return search == null && filter == null && !onlyUndecodable;
    }

    public boolean selectsOnlyUndecodable() {
        return onlyUndecodable;
    }

    public Verdict test(RecordView record) {
        var filtered = filter == null ? Verdict.MATCH : filter.test(record);
        var found =
                filtered instanceof Verdict.Match && search != null
                        ? search.test(record)
                        : filtered;
        if (!onlyUndecodable || found instanceof Verdict.NoMatch) {
            return found;
        }
        return switch (record.check()) {
            case Decodability.Fails _ -> found;
            case Decodability.Unknown(var cause) -> new Verdict.Undecided(cause);
            case Decodability.Decodes _, Decodability.NoFormat _ -> Verdict.NO_MATCH;
        };
    }
}
