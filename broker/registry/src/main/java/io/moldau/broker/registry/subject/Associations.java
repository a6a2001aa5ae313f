package io.moldau.broker.registry.subject;

import io.moldau.metadata.schema.SchemasImage;
import io.moldau.metadata.schema.TopicAssociation;
import io.moldau.proto.registry.Association;
import io.moldau.proto.registry.DeleteVersions;
import io.moldau.proto.registry.Mode;
import io.moldau.proto.registry.Settings;
import io.moldau.proto.registry.SubjectChange;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Reads and changes associations, for one request. They are settings of their topic, and have its
/// permissions.
@NullMarked
public record Associations(SchemaStore store, Access access) {
    private static final String ALTER = "AlterSchemaAssociations";

    /// For the keys or the values of one topic.
    private static final int ASSOCIATIONS_MAX = 100;

    /// @param registered null if the request has no schema
    public record Applied(
            TopicAssociation association, Registrar.@Nullable Registered registered) {}

    public List<TopicAssociation> ofTopic(String topic) {
        var registry = store.current();
        return visible(
                Stream.of("-key", "-value")
                        .flatMap(part -> registry.subject(topic + part).associations().stream()));
    }

    public List<TopicAssociation> ofSubject(String subject) {
        return visible(store.current().associations().get(subject).stream());
    }

    public List<TopicAssociation> ofResource(String resourceId) {
        return visible(
                store.current()
                        .allAssociations()
                        .filter(each -> each.proto().getResourceId().equals(resourceId)));
    }

    public List<TopicAssociation> all() {
        return visible(store.current().allAssociations());
    }

    private List<TopicAssociation> visible(Stream<TopicAssociation> associations) {
        return access.describable(
                associations.sorted(TopicAssociation.ORDER).toList(), TopicAssociation::holder);
    }

    /// Checks all requests before it applies the first.
    ///
    /// @param isPost whether an association that exists must be equal
    public List<Applied> put(List<AssociationRequest> requests, boolean isPost, boolean isDryRun) {
        requests.forEach(each -> access.require(AclOperation.ALTER_CONFIGS, each.holder(), ALTER));
        requests.forEach(each ->
                store.requireLevel(
                        SubjectChange.newBuilder()
                                .setSubject(each.holder())
                                .setSettings(
                                        Settings.newBuilder()
                                                .addAssociations(
                                                        Association.getDefaultInstance()))));
        var planned = requests.stream().map(each -> plan(each, isPost, store.current())).toList();
        if (planned.stream().map(TopicAssociation::subject).distinct().count() < planned.size()
                && planned.stream().anyMatch(each -> each.proto().getStrong())) {
            throw AssociationRequest.invalid(
                    "With the lifecycle STRONG, keys and values need two subjects.");
        }
        for (int i = 0; i < requests.size(); i++) {
            checkSchema(requests.get(i), planned.get(i), isPost);
        }
        var applied = new ArrayList<Applied>();
        for (int i = 0; i < requests.size() && !isDryRun; i++) {
            var request = requests.get(i);
            var registrar = registrar(request, planned.get(i));
            var registered =
                    registrar == null || imports(planned.get(i)) ? null : registrar.register(false);
            applied.add(
                    new Applied(
                            store.changing(
                                    request.holder(),
                                    registry -> commit(request, isPost, registry)),
                            registered));
        }
        return applied;
    }

    private TopicAssociation commit(
            AssociationRequest request, boolean isPost, SchemasImage registry) {
        var association = plan(request, isPost, registry);
        requireVersion(association, registry);
        if (!registry.subject(request.holder()).associations().contains(association)) {
            var settings =
                    association.removedFrom(registry.subject(request.holder())).toBuilder()
                            .addAssociations(association.proto());
            submit(
                    association,
                    "associated",
                    SubjectChange.newBuilder().setSubject(request.holder()).setSettings(settings),
                    registry);
        }
        return association;
    }

    private TopicAssociation plan(
            AssociationRequest request, boolean isPost, SchemasImage registry) {
        var before = existing(request, registry).map(TopicAssociation::proto).orElse(null);
        var after =
                (before == null || isPost ? request.created(isPost) : request.changed(before))
                        .toBuilder();
        after.setSubject(
                access.resolve(
                        AclOperation.DESCRIBE,
                        after.getSubject(),
                        store::current,
                        Access.DESCRIBE));
        SubjectChanges.requireWritable(registry, after.getSubject());
        // An association of any lifecycle prevents the deletion of the subject.
        access.require(AclOperation.ALTER_CONFIGS, after.getSubject(), ALTER);
        if (before != null && isEqual(before, after)) {
            return new TopicAssociation(request.holder(), before);
        }
        if (before != null && isPost) {
            throw exists(request);
        }
        if (before == null
                && registry.subject(request.holder()).associations().size() >= ASSOCIATIONS_MAX) {
            throw RegistryError.TOO_MANY_ASSOCIATIONS.with(
                    "%s has %s associations. Delete those of former topics."
                            .formatted(request.holder(), ASSOCIATIONS_MAX));
        }
        long nowMs = store.nowMs();
        after.setCreateTimeMs(before == null ? nowMs : before.getCreateTimeMs())
                .setUpdateTimeMs(nowMs);
        var association = new TopicAssociation(request.holder(), after.build());
        if (association.rival(registry).isPresent()) {
            throw (after.getStrong()
                            ? RegistryError.SUBJECT_ASSOCIATED
                            : RegistryError.SUBJECT_STRONGLY_ASSOCIATED)
                    .with(
                            "Subject '%s' has another association. Only those with the lifecycle WEAK can share a subject."
                                    .formatted(after.getSubject()));
        }
        return association;
    }

    private static Optional<TopicAssociation> existing(
            AssociationRequest request, SchemasImage registry) {
        return registry.subject(request.holder()).associations().stream()
                .filter(request::selects)
                .findFirst();
    }

    private static boolean isEqual(Association before, Association.Builder after) {
        return before.getSubject().equals(after.getSubject())
                && before.getStrong() == after.getStrong()
                && before.getFrozen() == after.getFrozen();
    }

    private void checkSchema(
            AssociationRequest request, TopicAssociation association, boolean isPost) {
        var registry = store.current();
        var registrar = registrar(request, association);
        var latest = registry.subject(association.subject()).latest();
        boolean exists = existing(request, registry).isPresent();
        if (!exists
                && association.proto().getFrozen()
                && !imports(association)
                && (registrar == null
                        || (latest != null
                                && (latest.number() != 1 || !isRegistered(registrar))))) {
            throw AssociationRequest.invalid(
                    "A frozen one needs a schema, and a subject that has no other.");
        }
        if (registrar == null) {
            requireVersion(association, registry);
            return;
        }
        if (exists && isPost && !isRegistered(registrar)) {
            throw exists(request);
        }
        var problems = registrar.check(null);
        if (!problems.isEmpty()) {
            throw RegistryError.INCOMPATIBLE_SCHEMA.with(
                    "The schema is incompatible with the subject '%s'. %s"
                            .formatted(association.subject(), String.join(" ", problems)));
        }
    }

    private @Nullable Registrar registrar(
            AssociationRequest request, TopicAssociation association) {
        var schema = request.schema();
        return schema == null ? null : new Registrar(store, access, association.subject(), schema);
    }

    private static boolean isRegistered(Registrar registrar) {
        try {
            return registrar.lookUp(false).subject().equals(registrar.subject());
        } catch (RegistryException rejection) {
            if (rejection.status() != 404) {
                throw rejection;
            }
            return false;
        }
    }

    private boolean imports(TopicAssociation association) {
        return store.current().effectiveSettings(association.subject()).getMode() == Mode.IMPORT;
    }

    private static void requireVersion(TopicAssociation association, SchemasImage registry) {
        if (registry.subject(association.subject()).latest() == null) {
            throw RegistryError.NO_VERSION_TO_ASSOCIATE.with(
                    "Subject '%s' has no version. Register a schema first."
                            .formatted(association.subject()));
        }
    }

    private static RegistryException exists(AssociationRequest request) {
        return RegistryError.ASSOCIATION_EXISTS.with(
                "This resource has another association for %s. Change it with PUT, or delete it."
                        .formatted(request.holder()));
    }

    /// @param cascades whether the subjects of strong associations are deleted permanently
    public void delete(List<TopicAssociation> associations, boolean cascades, boolean isDryRun) {
        for (var each : associations) {
            access.require(AclOperation.ALTER_CONFIGS, each.holder(), ALTER);
            SubjectChanges.requireWritable(store.current(), each.subject());
            if (each.proto().getFrozen() && !cascades) {
                throw RegistryError.ASSOCIATION_FROZEN.with(
                        "The association of %s is frozen. With cascadeLifecycle=true, it is deleted with its subject."
                                .formatted(each.holder()));
            }
            if (cascades && each.proto().getStrong()) {
                access.require(AclOperation.DELETE, each.subject(), ALTER);
            }
        }
        store.simulate(
                associations.stream()
                        .<Function<SchemasImage, SubjectChange.Builder>>map(
                                each -> registry -> removal(each, cascades, registry))
                        .toList());
        for (var each : isDryRun ? List.<TopicAssociation>of() : associations) {
            var _ =
                    store.changing(
                            each.holder(),
                            registry -> {
                                submit(
                                        each,
                                        "dissociated",
                                        removal(each, cascades, registry),
                                        registry);
                                return each;
                            });
        }
    }

    /// A cascade is one change, so the association stays if the subject cannot be deleted.
    private SubjectChange.Builder removal(
            TopicAssociation association, boolean cascades, SchemasImage registry) {
        var holder = registry.subject(association.holder());
        var current =
                holder.associations().stream()
                        .filter(each ->
                                each.isSameAs(association)
                                        && each.subject().equals(association.subject()))
                        .findFirst();
        if (!cascades
                || !association.proto().getStrong()
                || imports(association)
                || current.filter(each -> each.proto().getStrong()).isEmpty()) {
            return SubjectChange.newBuilder()
                    .setSubject(holder.name())
                    .setSettings(association.removedFrom(holder));
        }
        var subject = registry.subject(association.subject());
        SubjectChanges.requireWritable(registry, subject.name());
        var delete =
                DeleteVersions.newBuilder()
                        .setPermanent(true)
                        .setClearsSettings(true)
                        .setAssociation(current.orElseThrow().proto())
                        .setAssociationHolder(holder.name());
        subject.versions().forEach(each -> delete.addNumbers(each.number()));
        return SubjectChange.newBuilder().setSubject(subject.name()).setDelete(delete);
    }

    /// @param event the key of the subject in the audit log
    private void submit(
            TopicAssociation association,
            String event,
            SubjectChange.Builder change,
            SchemasImage registry) {
        var details =
                Map.of(
                        event,
                        association.subject(),
                        "resourceId",
                        association.proto().getResourceId());
        if (change.hasDelete()) {
            var outcome =
                    new SubjectChanges(store, access, change.getSubject())
                            .submit(registry, change.getDelete());
            var logged = new TreeMap<>(details);
            logged.put("subject", association.holder());
            access.onChange(
                    ALTER,
                    association.holder(),
                    logged,
                    CompletableFuture.completedFuture(outcome));
        } else {
            var _ = store.submit(registry, change, access, ALTER, details);
        }
    }
}
