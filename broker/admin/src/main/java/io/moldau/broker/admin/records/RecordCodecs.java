package io.moldau.broker.admin.records;

import io.moldau.broker.acl.Resource;
import io.moldau.broker.admin.cluster.ApiCall;
import io.moldau.broker.admin.cluster.LocalRegistry;
import io.moldau.broker.admin.model.RecordModel.DataFormat;
import io.moldau.broker.admin.model.RecordModel.Encoding;
import io.moldau.broker.admin.model.SchemaModel.TopicSubjects;
import io.moldau.broker.admin.route.ApiException;
import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.config.definition.SchemaRegistrySettings;
import io.moldau.broker.config.definition.Setting;
import io.moldau.broker.records.codec.CodecOptions;
import io.moldau.broker.records.codec.Decoder;
import io.moldau.broker.records.codec.Encoder;
import io.moldau.broker.records.codec.RecordView;
import io.moldau.broker.records.registry.CachingRegistryClient;
import io.moldau.broker.records.registry.RegistryConfig;
import io.moldau.broker.records.registry.RegistryTransport;
import io.moldau.broker.records.registry.RegistryUnavailableException;
import io.moldau.broker.records.registry.TopicRegistry;
import io.moldau.broker.records.registry.TopicSchemas;
import io.moldau.broker.records.registry.TopicSchemas.Permissions;
import io.moldau.broker.records.validation.RegistryChecks;
import io.moldau.broker.records.value.CodecException;
import io.moldau.broker.records.value.RecordPart;
import io.moldau.broker.validation.rule.ValidationRule;
import io.moldau.metadata.schema.SubjectImage;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;

/// The decoders and encoders of a node. Their schemas come only from the registry in the node's
/// static configuration, so no request can make the node call an address or read a file.
/// Thread-safe.
public final class RecordCodecs {
    /// Records can be produced without a majority, so they must not wait long for one.
    private static final long CATCH_UP_TIMEOUT_MS = 1_000;

    private static final Encoder.Advice ADVICE =
            new Encoder.Advice("select the format text", "set a format and the subject");

    private final Map<String, String> settings = new HashMap<>();
    private final @Nullable LocalRegistry own;
    private @Nullable CachingRegistryClient registry;
    private Optional<RegistryConfig> configured = Optional.empty();

    /// @param own is used unless the settings name another registry
    public RecordCodecs(BrokerConfig config, @Nullable LocalRegistry own) {
        this.own = own;
        // Only the defined settings, because a client can add others dynamically.
        settings.putAll(config.originals());
        settings.keySet()
                .retainAll(SchemaRegistrySettings.ALL.stream().map(Setting::name).toList());
    }

    private synchronized @Nullable CachingRegistryClient registry() {
        if (registry == null) {
            configured = RegistryConfig.of(settings);
            registry =
                    configured
                            .map(CachingRegistryClient::new)
                            .orElseGet(() ->
                                    own == null
                                            ? null
                                            : new CachingRegistryClient(new LocalTransport(own)));
        }
        return registry;
    }

    /// @param waitsForRegistry whether the result depends on each record's schema. Otherwise a slow
    ///   registry causes an error on the record.
    RecordView.Decoders decoders(
            ApiCall call,
            String topic,
            @Nullable DataFormat keyFormat,
            @Nullable DataFormat valueFormat,
            boolean waitsForRegistry) {
        var subjects = lazySubjects(call, topic);
        return new RecordView.Decoders(
                decoder(
                        call,
                        topic,
                        CodecOptions.of(RecordPart.KEY, keyFormat),
                        subjects,
                        waitsForRegistry),
                decoder(
                        call,
                        topic,
                        CodecOptions.of(RecordPart.VALUE, valueFormat),
                        subjects,
                        waitsForRegistry));
    }

    private Decoder decoder(
            ApiCall call,
            String topic,
            CodecOptions options,
            Supplier<Optional<TopicSubjects>> subjects,
            boolean waitsForRegistry) {
        var source = options.needsRegistry() ? requireRegistry(options.format()) : registry();
        return new Decoder(
                options,
                source == null
                        ? null
                        : schemas(
                                call,
                                ofTopic(source, topic, subjects),
                                options.part(),
                                waitsForRegistry));
    }

    Encoder encoder(ApiCall call, RecordPart part, String topic, Encoding encoding) {
        var options = new CodecOptions(part, encoding.format(), null, true, encoding.messageType());
        if (!encoding.format().hasSchema()) {
            return Encoder.of(options, null);
        }
        var source = ofTopic(requireRegistry(encoding.format()), topic, lazySubjects(call, topic));
        if (encoding.schemaId() == null && encoding.subject() == null) {
            requireDescribe(call, source, part);
        }
        return Encoder.ofRegistry(
                options,
                schemas(call, source, part, true),
                encoding.schemaId(),
                encoding.subject());
    }

    /// Returns the schemas that the user may write to a topic with.
    TopicSchemas schemasOf(ApiCall call, RecordPart part, String topic) {
        var client = registry();
        if (client == null) {
            throw new CodecException(
                    "This node has no schema registry. An operator can set schema.registry.listen or %s."
                            .formatted(RegistryConfig.URL));
        }
        return schemas(call, ofTopic(client, topic, lazySubjects(call, topic)), part, true);
    }

    /// Returns null if there is none, or the settings name another registry.
    synchronized @Nullable LocalRegistry builtInRegistry() {
        return registry() == null || configured.isPresent() ? null : own;
    }

    /// Sends a request with the node's login. Requires a registry.
    RegistryTransport.Response sendToRegistry(String method, String path, @Nullable String body) {
        return Objects.requireNonNull(registry()).send(method, path, body);
    }

    /// Returns the encoder for text without an encoding.
    Encoder topicEncoder(ApiCall call, RecordPart part, String topic, List<Header> headers) {
        if (part.hasSchemaHeader(headers)) {
            return Encoder.of(CodecOptions.of(part, null), null);
        }
        var client =
                Objects.requireNonNullElseGet(
                        registry(), () -> new CachingRegistryClient(new AbsentRegistry()));
        var source = ofTopic(client, topic, lazySubjects(call, topic));
        requireDescribe(call, source, part);
        var encoder = Encoder.ofTopic(part, schemas(call, source, part, true), ADVICE);
        try {
            return encoder.forText();
        } catch (RegistryUnavailableException failure) {
            throw encoder.isRefused() ? ApiException.invalid(failure.getMessage()) : failure;
        }
    }

    /// The target of an alias and an associated subject keep their own permissions.
    private static void requireDescribe(ApiCall call, TopicRegistry source, RecordPart part) {
        for (var subject :
                source.subjects().map(known -> part.of(known).current()).orElse(List.of())) {
            var owner = SubjectImage.topicOf(subject);
            if (!owner.equals(source.topic())) {
                call.authorize(
                        AclOperation.DESCRIBE,
                        Resource.topic(owner),
                        ApiKeys.METADATA,
                        "DescribeSchemas");
            }
        }
    }

    /// @param client the result of [#registry], if there is one
    private synchronized TopicRegistry ofTopic(
            CachingRegistryClient client,
            String topic,
            Supplier<Optional<TopicSubjects>> subjects) {
        return TopicRegistry.of(client, configured, topic, subjects);
    }

    /// Returns a supplier that reads the subjects once.
    private static Supplier<Optional<TopicSubjects>> lazySubjects(ApiCall call, String topic) {
        var known = new AtomicReference<TopicSubjects>();
        return () -> {
            if (known.get() == null) {
                known.set(subjectsOf(call, topic));
            }
            return Optional.of(known.get());
        };
    }

    /// Reads the metadata, which a node without a registry has too.
    public static TopicSubjects subjectsOf(ApiCall call, String topic) {
        call.cluster().catchUp(CATCH_UP_TIMEOUT_MS);
        var cluster = call.cluster().image();
        var validation =
                new TreeMap<>(
                        cluster.configs(new ConfigResource(ConfigResource.Type.TOPIC, topic)));
        validation.keySet().removeIf(name -> !ValidationRule.isSetting(name));
        var context = ValidationRule.of(topic, validation, true, true).qualified("");
        if (!validation.isEmpty()
                && Stream.of(AclOperation.WRITE, AclOperation.READ, AclOperation.DESCRIBE_CONFIGS)
                        .noneMatch(operation -> may(call, operation, topic))) {
            validation.clear();
        }
        return new TopicSubjects(
                RegistryChecks.subjectsFor(cluster.schemas(), context + topic + "-key"),
                RegistryChecks.subjectsFor(cluster.schemas(), context + topic + "-value"),
                context,
                validation);
    }

    private static boolean may(ApiCall call, AclOperation operation, String topic) {
        return !call.permitted(operation, ResourceType.TOPIC, List.of(topic)).isEmpty();
    }

    private static TopicSchemas schemas(
            ApiCall call, TopicRegistry source, RecordPart part, boolean waitsForRegistry) {
        return new TopicSchemas(
                source,
                part,
                () -> waitsForRegistry,
                new Permissions(
                        others -> mayUseSchemaOf(call, others),
                        subject ->
                                may(call, AclOperation.DESCRIBE, SubjectImage.topicOf(subject))));
    }

    /// The node lends its login for the registry, so the user must be able to read a topic that has
    /// the schema, or to grant that permission.
    private static boolean mayUseSchemaOf(ApiCall call, List<String> topics) {
        return topics.isEmpty()
                ? !call.permitted(
                                AclOperation.ALTER,
                                ResourceType.CLUSTER,
                                List.of(Resource.CLUSTER.name()))
                        .isEmpty()
                : !call.permitted(AclOperation.READ, ResourceType.TOPIC, topics).isEmpty();
    }

    private CachingRegistryClient requireRegistry(DataFormat format) {
        var client = registry();
        if (client == null) {
            throw ApiException.invalid(
                    "The format %s needs a schema registry. An operator can set schema.registry.listen or %s on the nodes; moldau consume and moldau produce also take a schema file."
                            .formatted(format.label(), RegistryConfig.URL));
        }
        return client;
    }
}
