package io.moldau.broker.admin.records;

import io.moldau.broker.admin.model.RecordModel.DataFormat;
import io.moldau.broker.admin.model.RecordModel.Encoding;
import io.moldau.broker.admin.model.RecordModel.RecordQuery;
import io.moldau.broker.admin.route.ApiException;
import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.config.definition.SchemaRegistrySettings;
import io.moldau.broker.config.definition.Setting;
import io.moldau.broker.records.codec.CodecOptions;
import io.moldau.broker.records.codec.Decoder;
import io.moldau.broker.records.codec.Encoder;
import io.moldau.broker.records.codec.RecordPart;
import io.moldau.broker.records.codec.RecordView;
import io.moldau.broker.records.registry.RegistryConfig;
import io.moldau.broker.records.registry.SchemaRegistry;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The decoders and encoders of a node. Their schemas come only from the registry in the node's
/// static configuration, so no request can make the node call an address or read a file.
/// Thread-safe.
public final class RecordCodecs {
    private final Map<String, String> settings = new HashMap<>();
    private @Nullable SchemaRegistry registry;

    public RecordCodecs(BrokerConfig config) {
        // Only the defined settings, because a client can add others dynamically.
        settings.putAll(config.originals());
        settings.keySet()
                .retainAll(SchemaRegistrySettings.ALL.stream().map(Setting::name).toList());
    }

    private synchronized @Nullable SchemaRegistry registry() {
        if (registry == null) {
            registry = RegistryConfig.of(settings).map(SchemaRegistry::new).orElse(null);
        }
        return registry;
    }

    /// @param waitsForRegistry whether the result depends on each record's schema. Otherwise a slow
    ///   registry causes an error on the record.
    RecordView.Decoders decoders(RecordQuery query, boolean waitsForRegistry) {
        return new RecordView.Decoders(
                decoder(RecordPart.KEY, query.keyFormat(), waitsForRegistry),
                decoder(RecordPart.VALUE, query.valueFormat(), waitsForRegistry));
    }

    private Decoder decoder(
            RecordPart part, @Nullable DataFormat format, boolean waitsForRegistry) {
        var options = CodecOptions.of(part, format);
        return new Decoder(
                options,
                options.needsRegistry() ? requireRegistry(format) : registry(),
                () -> waitsForRegistry);
    }

    Encoder encoder(RecordPart part, String topic, Encoding encoding) {
        var options = new CodecOptions(part, encoding.format(), null, true, encoding.messageType());
        return encoding.format().hasSchema()
                ? Encoder.ofRegistry(
                        options,
                        requireRegistry(encoding.format()),
                        topic,
                        encoding.schemaId(),
                        encoding.subject())
                : Encoder.of(options, null);
    }

    private SchemaRegistry requireRegistry(DataFormat format) {
        var configured = registry();
        if (configured == null) {
            throw ApiException.invalid(
                    "The format %s needs a schema registry. An operator can set %s on the nodes; moldau consume and moldau produce also take a schema file."
                            .formatted(format.label(), RegistryConfig.URL));
        }
        return configured;
    }
}
