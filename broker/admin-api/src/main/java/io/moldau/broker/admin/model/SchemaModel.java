package io.moldau.broker.admin.model;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// The subjects of the schema registry. Types, levels and modes are named as in Confluent's API.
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

    /// The subjects of a topic's keys or values, with the prefixes of their contexts.
    ///
    /// @param all `TOPIC-key` or `TOPIC-value`, or the target of that alias, if it has versions;
    ///   then the associated subjects. An id belongs to the context of the first one that has it
    /// @param current those whose latest version may encode new records
    public record PartSubjects(List<String> all, List<String> current) {}

    /// @param context the prefix of the context that the topic's settings name, such as `:.shop:`;
    ///   empty for the default one
    /// @param validation the topic's settings for schema validation; empty unless the user may read
    ///   or write the topic, or describe its settings
    public record TopicSubjects(
            PartSubjects key, PartSubjects value, String context, Map<String, String> validation) {
        public static TopicSubjects none() {
            var none = new PartSubjects(List.of(), List.of());
            return new TopicSubjects(none, none, "", Map.of());
        }
    }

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
