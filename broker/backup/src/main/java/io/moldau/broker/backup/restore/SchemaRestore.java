package io.moldau.broker.backup.restore;

import io.moldau.broker.backup.format.BackupException;
import io.moldau.broker.validation.rule.ValidationRule;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.backup.command.RestoreDecisions;
import io.moldau.metadata.schema.Contexts;
import io.moldau.metadata.schema.RegistryLevels;
import io.moldau.metadata.schema.SchemaId;
import io.moldau.metadata.schema.SchemasImage;
import io.moldau.metadata.schema.SubjectImage;
import io.moldau.metadata.schema.SubjectVersion;
import io.moldau.metadata.schema.command.RegistryDecisions;
import io.moldau.proto.backup.Restore;
import io.moldau.proto.registry.Association;
import io.moldau.proto.registry.RegistryChange;
import io.moldau.proto.registry.RestoredSchemas;
import io.moldau.proto.registry.Schema;
import io.moldau.proto.registry.Settings;
import io.moldau.proto.registry.Subject;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.NullMarked;

/// The schemas that a restore takes from its backup. They keep their IDs, which the records name.
///
/// A whole cluster gets all subjects. A single topic gets those that are named after it, under its
/// new name. If there are none, or if it validates by record name, it gets those that are named
/// after record types. The versions that they refer to follow, and so do the subjects that they are
/// aliases of or associated with. Each stays in its context.
@NullMarked
final class SchemaRestore {
    private static final int PART_BYTES = 512 << 10;
    private static final int VERSION_BYTES = 64;
    private static final int NAMED_CONFLICTS_MAX = 10;

    /// The subject of `RecordNameStrategy`, and the suffix of one of `TopicRecordNameStrategy`.
    private static final String RECORD_NAME = "[\\p{L}_][\\p{L}\\p{Nd}_.]*";

    private final SchemasImage source;
    private final SchemasImage target;
    private final String clusterId;
    private final Restore restore;
    private final Set<SubjectVersion> visited = new HashSet<>();
    private final Set<SchemaId> addedIds = new HashSet<>();
    private final Set<String> conflicts = new LinkedHashSet<>();
    private final List<RestoredSchemas> parts = new ArrayList<>();
    private final List<Schema> partSchemas = new ArrayList<>();
    private final Map<String, Subject.Builder> partSubjects = new LinkedHashMap<>();
    private long partBytes;

    private SchemaRestore(SchemasImage source, ClusterImage target, Restore restore) {
        this.source = source;
        this.target = target.schemas();
        this.clusterId = target.clusterId();
        this.restore = restore;
    }

    /// Returns the commands that add what `target` lacks.
    ///
    /// @throws BackupException if an ID or a version has another schema there
    static List<MetadataCommand> commands(ClusterImage backup, Restore restore, ClusterImage target)
            throws BackupException {
        if (!backup.supports(FeatureLevel.SCHEMA_REGISTRY)) {
            return List.of();
        }
        var plan = new SchemaRestore(backup.schemas(), target, restore);
        var topic = restore.getWholeCluster() ? null : sourceTopic(backup, restore);
        boolean hasOwn =
                topic != null
                        && backup.schemas().subjects().keySet().stream()
                                .anyMatch(name -> belongsTo(name, topic, backup));
        for (var subject : new TreeMap<>(backup.schemas().subjects()).values()) {
            var name = Contexts.nameIn(subject.name());
            if (topic == null
                    || ((!hasOwn || validatesRecordNames(restore)) && name.matches(RECORD_NAME))) {
                plan.addWithAlias(subject, subject.name());
            } else if (belongsTo(subject.name(), topic, backup)) {
                plan.addWithAlias(
                        subject,
                        Contexts.of(subject.name())
                                + restore.getTopics(0).getName()
                                + name.substring(topic.length()));
            }
        }
        if (!plan.conflicts.isEmpty()) {
            throw new BackupException(
                    "The records could not be decoded here, because this cluster has or had other schemas under %s%s. Restore into a cluster without them, or add --skip-schemas to restore only the records."
                            .formatted(
                                    plan.conflicts.stream()
                                            .limit(NAMED_CONFLICTS_MAX)
                                            .collect(Collectors.joining(", ")),
                                    plan.conflicts.size() > NAMED_CONFLICTS_MAX
                                            ? " and more"
                                            : ""));
        }
        if (topic == null || plan.partBytes > 0) {
            plan.endPart();
        }
        if (target.supports(FeatureLevel.SCHEMA_ID_RANGES)
                && !RestoreDecisions.isOwn(restore, target)) {
            plan.addUsedIds();
        }
        var changes =
                plan.parts.stream()
                        .map(part -> RegistryChange.newBuilder().setRestore(part).build())
                        .toList();
        if (!target.supports(FeatureLevel.SCHEMA_CONTEXTS)
                && changes.stream().anyMatch(RegistryLevels::needsContexts)) {
            throw new BackupException(
                    "The schemas of the backup need a higher feature level. Run 'moldau cluster upgrade finalize', or add --skip-schemas to restore only the records.");
        }
        return changes.stream().<MetadataCommand>map(MetadataCommand.ChangeRegistry::new).toList();
    }

    private static boolean validatesRecordNames(Restore restore) {
        return restore.getTopics(0)
                .getConfigsMap()
                .containsValue(ValidationRule.RECORD_NAME_STRATEGY);
    }

    private static String sourceTopic(ClusterImage backup, Restore restore) {
        return Objects.requireNonNull(
                backup.topicName(Uuid.fromString(restore.getTopics(0).getSourceTopicId())));
    }

    private static boolean belongsTo(String qualified, String topic, ClusterImage backup) {
        var subject = Contexts.nameIn(qualified);
        return subject.startsWith(topic + "-")
                && (SubjectImage.topicOf(subject).equals(topic)
                        || (subject.substring(topic.length() + 1).matches(RECORD_NAME)
                                && backup.topic(subject) == null));
    }

    private void addWithAlias(SubjectImage subject, String name) {
        add(subject, name);
        var aliased = source.subject(source.resolveAlias(subject.name()));
        if (!aliased.name().equals(subject.name()) && !aliased.isEmpty()) {
            add(aliased, aliased.name());
        }
        for (var association : subject.associations()) {
            add(source.subject(association.subject()), association.subject());
        }
    }

    private void add(SubjectImage subject, String name) {
        if (subject.versions().isEmpty() && target.subject(name).isEmpty()) {
            inPart(subject, name);
            if (partBytes > PART_BYTES) {
                endPart();
            }
        }
        subject.versions().forEach(version -> add(subject, version, name));
    }

    private void add(SubjectImage subject, SubjectImage.Version version, String name) {
        var targetName = new SubjectVersion(name, version.number());
        if (!visited.add(targetName)) {
            return;
        }
        var schema = source.schemaOf(version);
        for (var reference : schema.references()) {
            var referenced = source.subject(reference.target().subject());
            add(
                    referenced,
                    Objects.requireNonNull(source.version(reference.target())),
                    referenced.name());
        }
        var existing = target.version(targetName);
        if (RegistryDecisions.hasOther(target, schema)
                || RegistryDecisions.hadOther(target, schema)) {
            conflicts.add("the id " + schema.key());
        } else if (existing != null && existing.schemaId() != schema.id()) {
            conflicts.add(targetName.toString());
        } else if (existing == null) {
            if (addedIds.add(schema.key())) {
                partSchemas.add(schema.toProto());
                partBytes += partSchemas.getLast().getSerializedSize();
            }
            inPart(subject, name)
                    .addAllVersions(subject.with(List.of(version)).toProto().getVersionsList());
        }
        if (partBytes > PART_BYTES) {
            endPart();
        }
    }

    private Subject.Builder inPart(SubjectImage subject, String name) {
        partBytes += VERSION_BYTES + name.length();
        partBytes += partSubjects.containsKey(name) ? 0 : subject.settings().getSerializedSize();
        return partSubjects.computeIfAbsent(
                name,
                _ -> Subject.newBuilder().setName(name).setSettings(settingsOf(subject, name)));
    }

    /// The copy of a topic is another resource, which shares the associated subjects.
    private Settings settingsOf(SubjectImage subject, String name) {
        var settings = subject.settings().toBuilder();
        if (!name.equals(subject.name())) {
            for (var each : settings.getAssociationsBuilderList()) {
                each.setResourceId(each.getResourceId() + "-" + SubjectImage.topicOf(name))
                        .clearStrong()
                        .clearFrozen();
            }
        }
        moveNamespace(settings.getAssociationsBuilderList());
        return settings.build();
    }

    /// Serializers seek an association under the ID of their cluster. Its subject keeps its
    /// context, which has the IDs of the records, and which a frozen association would have to
    /// name.
    private void moveNamespace(List<Association.Builder> associations) {
        if (associations.stream()
                .noneMatch(each -> each.getResourceNamespace().equals(clusterId))) {
            for (var each : associations) {
                if (each.getResourceNamespace().equals(restore.getSource().getClusterId())) {
                    each.setResourceNamespace(clusterId).clearFrozen();
                }
            }
        }
    }

    /// Records may have IDs whose schemas the restore does not bring.
    private void addUsedIds() {
        var part =
                RestoredSchemas.newBuilder()
                        .setRestoreId(restore.getId())
                        .addAllTakenRanges(source.ranges().inUse());
        if (restore.getWholeCluster()) {
            parts.add(part.setDeleted(source.deleted().toProto()).build());
            for (var context : source.state().getContextsList()) {
                parts.add(
                        RestoredSchemas.newBuilder()
                                .setRestoreId(restore.getId())
                                .addContexts(context)
                                .build());
            }
        } else if (part.getTakenRangesCount() > 0) {
            parts.add(part.build());
        }
    }

    private void endPart() {
        var part =
                RestoredSchemas.newBuilder()
                        .setRestoreId(restore.getId())
                        .addAllSchemas(partSchemas);
        partSubjects.values().forEach(part::addSubjects);
        if (restore.getWholeCluster()) {
            part.setNextId(source.nextId() + SchemasImage.ID_INCREMENT);
        }
        parts.add(part.build());
        partSchemas.clear();
        partSubjects.clear();
        partBytes = 0;
    }
}
