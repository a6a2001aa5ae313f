package io.moldau.broker.admin.records;

import io.moldau.broker.acl.Resource;
import io.moldau.broker.admin.cluster.ApiCall;
import io.moldau.broker.admin.cluster.LocalRegistry;
import io.moldau.broker.admin.model.RecordModel.DataFormat;
import io.moldau.broker.admin.model.RecordModel.Encoding;
import io.moldau.broker.admin.model.RecordModel.RecordQuery;
import io.moldau.broker.admin.model.SchemaModel.TopicSubjects;
import io.moldau.broker.admin.route.ApiException;
import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.config.definition.SchemaRegistrySettings;
import io.moldau.broker.config.definition.Setting;
import io.moldau.broker.records.codec.CodecOptions;
import io.moldau.broker.records.codec.Decoder;
import io.moldau.broker.records.codec.Encoder;
import io.moldau.broker.records.codec.RecordPart;
import io.moldau.broker.records.codec.RecordView;
import io.moldau.broker.records.registry.CachingRegistryClient;
import io.moldau.broker.records.registry.RegistryConfig;
import io.moldau.broker.records.registry.TopicSchemas;
import io.moldau.broker.validation.rule.ValidationRule;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;

/// The decoders and encoders of a node. Their schemas come only from the registry in the node's
/// static configuration, so no request can make the node call an address or read a file.
/// Thread-safe.
public final class RecordCodecs {
    /// Records can be produced without a majority, so they must not wait long for one.
    private static final long CATCH_UP_TIMEOUT_MS = 1_000;

    private final Map<String, String> settings = new HashMap<>();
    private final @Nullable LocalRegistry own;
    private @Nullable CachingRegistryClient registry;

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
            registry =
                    RegistryConfig.of(settings)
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
            ApiCall call, String topic, RecordQuery query, boolean waitsForRegistry) {
        return new RecordView.Decoders(
                decoder(
                        call,
                        topic,
                        CodecOptions.of(RecordPart.KEY, query.keyFormat()),
                        waitsForRegistry),
                decoder(
                        call,
                        topic,
                        CodecOptions.of(RecordPart.VALUE, query.valueFormat()),
                        waitsForRegistry));
    }

    private Decoder decoder(
            ApiCall call, String topic, CodecOptions options, boolean waitsForRegistry) {
        var source = options.needsRegistry() ? requireRegistry(options.format()) : registry();
        return new Decoder(
                options,
                source == null
                        ? null
                        : schemas(call, source, topic, options.part(), waitsForRegistry));
    }

    Encoder encoder(ApiCall call, RecordPart part, String topic, Encoding encoding) {
        var options = new CodecOptions(part, encoding.format(), null, true, encoding.messageType());
        return encoding.format().hasSchema()
                ? Encoder.ofRegistry(
                        options,
                        schemas(call, requireRegistry(encoding.format()), topic, part, true),
                        encoding.schemaId(),
                        encoding.subject())
                : Encoder.of(options, null);
    }

    /// Returns the encoder for text without an encoding.
    Encoder topicEncoder(ApiCall call, RecordPart part, String topic, List<Header> headers) {
        var remedy =
                "To send the %s without a schema, select the format text.".formatted(part.label());
        Optional<TopicSubjects> subjects =
                RegistryConfig.of(settings).isPresent()
                        ? Optional.empty()
                        : Optional.of(subjectsOf(call, topic));
        if (!subjects.map(part::hasSubject).orElse(true) || part.hasSchemaHeader(headers)) {
            return Encoder.of(CodecOptions.of(part, null), null);
        }
        var source = registry();
        if (source == null) {
            throw ApiException.invalid(
                    "The topic has the subject '%s-%s', but this node serves no schema registry. Use a node that has schema.registry.listen. %s"
                            .formatted(topic, part.label(), remedy));
        }
        return Encoder.ofTopic(
                        part, schemas(call, source, topic, part, true), () -> subjects, remedy)
                .forText();
    }

    /// Reads the metadata, which a node without a registry has too.
    public static TopicSubjects subjectsOf(ApiCall call, String topic) {
        call.cluster().catchUp(CATCH_UP_TIMEOUT_MS);
        var cluster = call.cluster().image();
        var image = cluster.schemas();
        var settings = cluster.configs(new ConfigResource(ConfigResource.Type.TOPIC, topic));
        var context = ValidationRule.of(topic, settings, true, true).qualified("");
        Predicate<RecordPart> hasSubject =
                part -> {
                    var name = context + topic + "-" + part.label();
                    return image.subject(image.resolveAlias(name)).latest() != null
                            || image.associatedWith(name).findAny().isPresent();
                };
        return new TopicSubjects(
                hasSubject.test(RecordPart.KEY), hasSubject.test(RecordPart.VALUE), context);
    }

    private static TopicSchemas schemas(
            ApiCall call,
            CachingRegistryClient registry,
            String topic,
            RecordPart part,
            boolean waitsForRegistry) {
        return new TopicSchemas(
                registry,
                topic,
                part.label(),
                () -> waitsForRegistry,
                others -> mayUseSchemaOf(call, others));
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
        var configured = registry();
        if (configured == null) {
            throw ApiException.invalid(
                    "The format %s needs a schema registry. An operator can set schema.registry.listen or %s on the nodes; moldau consume and moldau produce also take a schema file."
                            .formatted(format.label(), RegistryConfig.URL));
        }
        return configured;
    }
}
