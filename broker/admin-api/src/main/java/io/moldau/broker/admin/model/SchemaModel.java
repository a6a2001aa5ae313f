package io.moldau.broker.admin.model;

import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// The subjects of the schema registry. Types, levels and modes are spelled as in Confluent's API.
@NullMarked
public final class SchemaModel {
    private SchemaModel() {}

    /// @param versions without those that are soft deleted
    /// @param compatibility in effect, as is `mode`
    public record SubjectSummary(
            String subject,
            String type,
            int versions,
            int latestVersion,
            int latestId,
            String compatibility,
            String mode,
            long registeredAtMs) {}

    /// @param version the latest by default
    /// @param against a version to compare it with
    public record SubjectRequest(
            String subject, @Nullable Integer version, @Nullable Integer against) {}

    /// Whether `TOPIC-key` and `TOPIC-value` have a version that is not deleted.
    ///
    /// @param context the prefix of the context that the topic's settings name, such as `:.shop:`;
    ///   empty for the default one
    public record TopicSubjects(boolean hasKey, boolean hasValue, String context) {}

    public record SchemaVersion(int version, int id, boolean deleted, long registeredAtMs) {}

    public record SchemaReference(String name, String subject, int version) {}

    /// A part of a schema's metadata or rule set.
    ///
    /// @param kind `property`, `tags`, `rule` or `disabled rule`
    public record ContractEntry(String kind, String name, String value) {}

    /// @param lines all lines of both versions, each after `+`, `-` or a space
    /// @param backward why the version cannot read the data of `against`
    /// @param forward why `against` cannot read the data of the version
    public record SchemaDifference(
            int against, List<String> lines, List<String> backward, List<String> forward) {}

    /// A subject, and one of its versions.
    ///
    /// @param schema indented
    public record SubjectDetail(
            SubjectSummary summary,
            List<SchemaVersion> versions,
            int version,
            int id,
            String guid,
            String type,
            String schema,
            List<SchemaReference> references,
            List<ContractEntry> contract,
            @Nullable SchemaDifference difference) {}

    /// @param target the path and the query in Confluent's API
    public record RegistryRead(String target) {}

    /// @param body JSON
    public record RegistryRequest(String method, String target, @Nullable String body) {}
}
