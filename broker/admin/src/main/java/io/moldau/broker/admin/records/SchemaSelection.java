package io.moldau.broker.admin.records;

import io.moldau.broker.admin.model.RecordModel.DataFormat;
import io.moldau.broker.records.value.RecordPart;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// The schema that a request selects for keys or values: by at most one of `id`, `version` and
/// `text`, and otherwise the latest version of the subject.
///
/// @param format required with `text`; otherwise null accepts any
/// @param subject null to derive it with the strategy
@NullMarked
public record SchemaSelection(
        RecordPart part,
        @Nullable DataFormat format,
        @Nullable String subject,
        SubjectStrategy strategy,
        @Nullable Integer id,
        @Nullable Integer version,
        @Nullable String text) {
    /// Confluent's strategies for the names of subjects.
    public enum SubjectStrategy {
        TOPIC_NAME,
        RECORD_NAME,
        TOPIC_RECORD_NAME
    }
}
