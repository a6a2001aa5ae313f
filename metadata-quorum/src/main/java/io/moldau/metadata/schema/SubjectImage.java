package io.moldau.metadata.schema;

import io.moldau.proto.registry.Settings;
import io.moldau.proto.registry.Subject;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// A subject with its versions, including those that are soft deleted.
///
/// @param revision differs after every change; 0 if the subject does not exist
/// @param versions in ascending order
@NullMarked
public record SubjectImage(String name, long revision, Settings settings, List<Version> versions) {
    /// Bounds the cost of a change, which copies the list.
    public static final int VERSIONS_MAX = 10_000;

    private static final Comparator<Version> BY_NUMBER = Comparator.comparingInt(Version::number);
    private static final List<String> TOPIC_SUFFIXES = List.of("-key", "-value");

    /// @param context that of the subject, and so of the ID
    public record Version(String context, int number, int schemaId, boolean deleted, long timeMs) {
        public SchemaId key() {
            return new SchemaId(context, schemaId);
        }

        public Version withDeleted(boolean isDeleted) {
            return new Version(context, number, schemaId, isDeleted, timeMs);
        }
    }

    public static SubjectImage of(Subject proto) {
        var context = Contexts.of(proto.getName());
        return new SubjectImage(
                proto.getName(),
                proto.getRevision(),
                proto.getSettings(),
                proto.getVersionsList().stream()
                        .map(each ->
                                new Version(
                                        context,
                                        each.getNumber(),
                                        each.getSchemaId(),
                                        each.getDeleted(),
                                        each.getTimeMs()))
                        .toList());
    }

    /// Returns the topic whose permissions apply to a subject: `orders` for `orders-key` and
    /// `orders-value`, and otherwise the subject's own name. The context does not count.
    public static String topicOf(String qualified) {
        var subject = Contexts.nameIn(qualified);
        for (var suffix : TOPIC_SUFFIXES) {
            if (subject.endsWith(suffix) && subject.length() > suffix.length()) {
                return subject.substring(0, subject.length() - suffix.length());
            }
        }
        return subject;
    }

    public Subject toProto() {
        var proto = Subject.newBuilder().setName(name).setRevision(revision);
        if (hasSettings()) {
            proto.setSettings(settings);
        }
        for (var version : versions) {
            proto.addVersionsBuilder()
                    .setNumber(version.number())
                    .setSchemaId(version.schemaId())
                    .setDeleted(version.deleted())
                    .setTimeMs(version.timeMs());
        }
        return proto.build();
    }

    public @Nullable Version version(int number) {
        int index =
                Collections.binarySearch(versions, new Version("", number, 0, false, 0), BY_NUMBER);
        return index < 0 ? null : versions.get(index);
    }

    public List<Version> versions(boolean withDeleted) {
        return withDeleted ? versions : versions.stream().filter(each -> !each.deleted()).toList();
    }

    public boolean hasSettings() {
        return !settings.equals(Settings.getDefaultInstance());
    }

    /// Returns true if it has a setting other than the mode and associations.
    public boolean hasConfig() {
        return hasSettings()
                && !settings.toBuilder()
                        .clearMode()
                        .clearAssociations()
                        .build()
                        .equals(Settings.getDefaultInstance());
    }

    /// Returns the associations of the topic after which this subject is named.
    public List<TopicAssociation> associations() {
        return settings.getAssociationsCount() == 0
                ? List.of()
                : settings.getAssociationsList().stream()
                        .map(each -> new TopicAssociation(name, each))
                        .toList();
    }

    /// Returns the last version that is not deleted.
    public @Nullable Version latest() {
        for (var version : versions.reversed()) {
            if (!version.deleted()) {
                return version;
            }
        }
        return null;
    }

    public boolean isEmpty() {
        return versions.isEmpty() && !hasSettings();
    }

    public SubjectImage with(Settings changed) {
        return new SubjectImage(name, revision, changed, versions);
    }

    public SubjectImage with(List<Version> changed) {
        return new SubjectImage(name, revision, settings, changed);
    }

    /// Adds the versions whose numbers are free.
    public SubjectImage plus(List<Version> added) {
        var missing = added.stream().filter(each -> version(each.number()) == null);
        return with(Stream.concat(versions.stream(), missing).sorted(BY_NUMBER).toList());
    }
}
