package io.moldau.broker.registry.subject;

import io.moldau.broker.acl.Resource;
import io.moldau.broker.admin.cluster.ApiCall;
import io.moldau.broker.validation.rule.ValidationRule;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.schema.Contexts;
import io.moldau.metadata.schema.SchemasImage;
import io.moldau.metadata.schema.SubjectImage;
import io.moldau.metadata.schema.SubjectVersion;
import io.moldau.metadata.schema.TopicAssociation;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// The permissions of one request. A subject has those of [its topic][SubjectImage#topicOf], and
/// the settings of a context those of the cluster.
///
/// @param call null for the node's own reads
@NullMarked
public record Access(@Nullable ApiCall call) {
    static final String DESCRIBE = "DescribeSchemas";
    static final String REGISTER = "RegisterSchema";

    /// @throws ApiException if the operation is denied
    void require(AclOperation operation, String subject, String request) {
        if (call != null) {
            var key =
                    switch (operation) {
                        case DESCRIBE -> ApiKeys.METADATA;
                        case WRITE -> ApiKeys.PRODUCE;
                        case DELETE -> ApiKeys.DELETE_TOPICS;
                        default -> ApiKeys.INCREMENTAL_ALTER_CONFIGS;
                    };
            call.authorize(operation, resourceOf(subject), key, request);
        }
    }

    /// A topic can reserve new versions of its subjects for those who may change its settings, so
    /// that its producers cannot choose the schemas against which they are validated. The subjects
    /// of `TopicRecordNameStrategy` count too.
    ///
    /// @param title that of a JSON Schema, the only name of a record type that can have a hyphen
    void requireNewVersion(String subject, @Nullable String title, SchemasImage registry) {
        if (call == null) {
            return;
        }
        var name = Contexts.nameIn(subject);
        requireIfReserved(name.substring(0, Math.max(0, name.lastIndexOf('-'))), REGISTER);
        if (title != null && name.endsWith("-" + title)) {
            requireIfReserved(name.substring(0, name.length() - title.length() - 1), REGISTER);
        }
        // Any topic can be associated with the subject, so it restricts only its own producers.
        var reserving =
                registry.associations().get(subject).stream()
                        .map(TopicAssociation::topic)
                        .filter(this::isReserved)
                        .toList();
        if (!reserving.isEmpty()) {
            call.permitted(AclOperation.WRITE, ResourceType.TOPIC, reserving)
                    .forEach(topic -> requireIfReserved(topic, REGISTER));
        }
    }

    /// With `TopicRecordNameStrategy`, an alias adds versions to each topic with whose name it
    /// starts.
    void requireNewAlias(String subject, String request) {
        var name = Contexts.nameIn(subject);
        for (int end = name.indexOf('-'); end >= 0; end = name.indexOf('-', end + 1)) {
            var topic = name.substring(0, end);
            if (settingsOf(topic).containsValue(ValidationRule.TOPIC_RECORD_NAME_STRATEGY)) {
                requireIfReserved(topic, request);
            }
        }
    }

    private void requireIfReserved(String topic, String request) {
        if (isReserved(topic)) {
            require(AclOperation.ALTER_CONFIGS, topic + "-value", request);
        }
    }

    private boolean isReserved(String topic) {
        return ValidationRule.ALTER_CONFIGS.equals(
                settingsOf(topic).get(ValidationRule.REGISTRATION));
    }

    private Map<String, String> settingsOf(String topic) {
        return call == null
                ? Map.of()
                : call.image().configs(new ConfigResource(ConfigResource.Type.TOPIC, topic));
    }

    void requireDescribe(String subject) {
        require(AclOperation.DESCRIBE, subject, DESCRIBE);
    }

    /// Returns the subject that a request means, for which and for whose alias it needs the
    /// permission.
    String resolve(
            AclOperation operation,
            String subject,
            Supplier<SchemasImage> registry,
            String request) {
        require(operation, subject, request);
        var target = registry.get().resolveAlias(subject);
        if (!target.equals(subject)) {
            require(operation, target, request);
        }
        return target;
    }

    /// Returns true if the user has the permission on the subject, and on its target if it is an
    /// alias. Logs no denial.
    boolean permits(AclOperation operation, String subject, SchemasImage registry) {
        var topics =
                Stream.of(subject, registry.resolveAlias(subject))
                        .map(SubjectImage::topicOf)
                        .distinct()
                        .toList();
        return call == null
                || call.permitted(operation, ResourceType.TOPIC, topics).containsAll(topics);
    }

    boolean mayDescribeCluster() {
        return call == null
                || !call.permitted(
                                AclOperation.DESCRIBE,
                                ResourceType.CLUSTER,
                                List.of(Resource.CLUSTER.name()))
                        .isEmpty();
    }

    /// Returns the items whose subjects the user may describe.
    public <T> List<T> describable(Collection<T> items, Function<T, String> subject) {
        return call == null
                ? List.copyOf(items)
                : call.describable(
                        ResourceType.TOPIC,
                        items,
                        item -> SubjectImage.topicOf(subject.apply(item)));
    }

    /// Whoever may read a schema may also read those that it refers to.
    boolean mayRead(Collection<SubjectVersion> versions, SchemasImage registry) {
        var visited = new HashSet<>(versions);
        for (var next = versions; !next.isEmpty(); ) {
            if (call == null || !describable(next, SubjectVersion::subject).isEmpty()) {
                return true;
            }
            next =
                    next.stream()
                            .flatMap(each -> registry.versionsReferringTo(each, true).stream())
                            .filter(visited::add)
                            .toList();
        }
        return false;
    }

    void requireRead(SubjectVersion version, SchemasImage registry) {
        if (!mayRead(List.of(version), registry)) {
            requireDescribe(version.subject());
        }
    }

    void onChange(
            String request,
            String subject,
            Map<String, ?> details,
            CompletableFuture<Outcome> outcome) {
        if (call != null) {
            call.cluster()
                    .auditor()
                    .onChange(
                            call.caller().actor(), request, resourceOf(subject), details, outcome);
        }
    }

    private static Resource resourceOf(String subject) {
        return Contexts.isContext(subject)
                ? Resource.CLUSTER
                : Resource.topic(SubjectImage.topicOf(subject));
    }
}
