package io.moldau.broker.records.filter;

import io.moldau.broker.admin.model.RecordModel.Unmatched;
import io.moldau.broker.records.codec.RecordView;

/// Counts the records that a selector has left out although it could not compare them.
public final class UnmatchedRecords {
    public static final Unmatched NONE = new Unmatched(0, null, 0, null);

    private UnmatchedRecords() {}

    public static Unmatched add(Unmatched old, Verdict verdict, RecordView.Position position) {
        return switch (verdict) {
            case Verdict.Match _, Verdict.NoMatch _ -> old;
            case Verdict.MissingField(var message) -> plus(old, new Unmatched(1, message, 0, null));
            case Verdict.Undecided(var cause) ->
                    plus(
                            old,
                            new Unmatched(
                                    0,
                                    null,
                                    1,
                                    old.undecided() > 0
                                            ? null
                                            : position.describe(cause.getMessage())));
        };
    }

    public static Unmatched plus(Unmatched first, Unmatched second) {
        return new Unmatched(
                first.withoutField() + second.withoutField(),
                (first.withoutField() > 0 ? first : second).missingField(),
                first.undecided() + second.undecided(),
                (first.undecided() > 0 ? first : second).undecidedReason());
    }
}
