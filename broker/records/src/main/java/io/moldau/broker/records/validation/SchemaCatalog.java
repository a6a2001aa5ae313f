package io.moldau.broker.records.validation;

import io.moldau.broker.records.schema.PayloadCheck;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// The schemas of a registry, as a [RecordValidator] needs them.
@NullMarked
public interface SchemaCatalog {
    /// Returns the subject, or the one whose alias it is, if that has versions, and then those that
    /// its topic is associated with.
    ///
    /// @param subject with the prefix of its context, unless that is the default one
    List<String> subjectsFor(String subject);

    /// Returns true if a version of the subject has the id, even a deleted one.
    ///
    /// @param own `TOPIC-key` or `TOPIC-value`
    boolean hasId(String subject, int id, String own);

    /// Returns true if every client of the topic may read the subject's schemas.
    default boolean isReadableBy(String topic, String subject) {
        return true;
    }

    /// May return null if the context has no such schema.
    ///
    /// @param context a prefix such as `:.shop:`; empty for the default one
    /// @param id an `Integer`, or a GUID as a `UUID`, which needs no context
    @Nullable Entry find(String context, Object id);

    interface Entry {
        /// Returns true if a version of the subject has this schema and is not deleted.
        ///
        /// @param subject a result of [#subjectsFor]
        boolean isIn(String subject);

        /// Returns false if the registry is known to lack the schema.
        default boolean exists() {
            return true;
        }

        /// May parse the schema.
        PayloadCheck check();
    }
}
