package io.moldau.broker.records.validation;

import io.moldau.broker.records.schema.PayloadCheck;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// The schemas of a registry, as a [RecordValidator] needs them.
@NullMarked
public interface SchemaCatalog {
    /// Returns null if the context has no such schema.
    ///
    /// @param context such as `.shop`; `.` for the default one
    /// @param id an `Integer`, or a GUID as a `UUID`
    @Nullable Entry find(String context, Object id);

    interface Entry {
        /// Returns true if a version of the subject, or of the one whose alias it is, has this
        /// schema and is not deleted.
        ///
        /// @param subject with the prefix of its context, unless that is the default one
        boolean isIn(String subject);

        /// May parse the schema.
        PayloadCheck check();
    }
}
