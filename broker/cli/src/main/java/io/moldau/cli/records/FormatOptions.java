package io.moldau.cli.records;

import io.moldau.broker.admin.model.RecordModel.DataFormat;
import io.moldau.broker.records.codec.CodecOptions;
import io.moldau.broker.records.registry.CachingRegistryClient;
import io.moldau.broker.records.registry.RegistryConfig;
import io.moldau.broker.records.schema.SchemaFiles;
import io.moldau.broker.records.value.RecordPart;
import io.moldau.cli.common.CliException;
import io.moldau.cli.endpoint.ListenerRegistry;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Optional;
import java.util.Properties;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/// The options of `consume` and `produce` that select formats and schemas.
final class FormatOptions {
    @Option(
            names = "--value-format",
            paramLabel = "FORMAT",
            converter = FormatName.class,
            description =
                    "auto, text, json, int16, int32, int64, float32, float64, uuid, hex, base64, avro, protobuf or json_schema")
    private DataFormat valueFormat;

    @Option(
            names = "--key-format",
            paramLabel = "FORMAT",
            converter = FormatName.class,
            description = "the same for keys")
    private DataFormat keyFormat;

    @Option(
            names = "--schema-registry",
            paramLabel = "URL",
            defaultValue = "${bundle:MOLDAU_SCHEMA_REGISTRY}",
            description =
                    "schema registry (default: the cluster's own); its login and TLS are the client settings schema.registry.*")
    private String registryUrl;

    @Option(
            names = "--value-schema",
            paramLabel = "FILE",
            description =
                    "use this .avsc, .proto, descriptor set or JSON Schema instead of the registry")
    private Path valueSchema;

    @Option(names = "--key-schema", paramLabel = "FILE", description = "the same for keys")
    private Path keySchema;

    @Option(
            names = "--value-message",
            paramLabel = "TYPE",
            description = "Protobuf message type, if the schema has several")
    private String valueMessage;

    @Option(names = "--key-message", paramLabel = "TYPE", description = "the same for keys")
    private String keyMessage;

    @Option(
            names = "--no-schema-prefix",
            description = "data with a schema file has no schema id before it")
    private boolean hasNoPrefix;

    static final class FormatName implements ITypeConverter<DataFormat> {
        @Override
        public DataFormat convert(String text) {
            return Stream.of(DataFormat.values())
                    .filter(format -> format.label().equalsIgnoreCase(text.replace('-', '_')))
                    .findAny()
                    .orElseThrow(() ->
                            new TypeConversionException(
                                    "%s is not one of %s"
                                            .formatted(
                                                    text,
                                                    String.join(
                                                            ", ",
                                                            Stream.of(DataFormat.values())
                                                                    .map(DataFormat::label)
                                                                    .toList()))));
        }
    }

    /// Whether the user has selected a format, which may be `auto`, or a schema.
    boolean isSet(RecordPart part) {
        return part == RecordPart.KEY
                ? keyFormat != null || keySchema != null
                : valueFormat != null || valueSchema != null;
    }

    /// Reads the schema file, if there is one.
    CodecOptions of(RecordPart part) {
        if (hasNoPrefix && keySchema == null && valueSchema == null) {
            throw CliException.usage("--no-schema-prefix needs --value-schema or --key-schema.");
        }
        return part == RecordPart.KEY
                ? of(part, keyFormat, keySchema, keyMessage)
                : of(part, valueFormat, valueSchema, valueMessage);
    }

    private CodecOptions of(
            RecordPart part,
            @Nullable DataFormat selected,
            @Nullable Path file,
            @Nullable String message) {
        var format = selected == null ? DataFormat.AUTO : selected;
        if (file != null && format == DataFormat.AUTO) {
            format = SchemaFiles.formatOf(file);
        }
        if (file != null && (format == null || !format.hasSchema())) {
            throw CliException.usage(
                    "Set --%s-format to avro, protobuf or json_schema, as the format of %s."
                            .formatted(part.label(), file));
        }
        if (message != null && format != DataFormat.PROTOBUF) {
            throw CliException.usage(
                    "--%s-message needs --%s-format protobuf."
                            .formatted(part.label(), part.label()));
        }
        var schema = file == null ? null : SchemaFiles.read(file, format, message);
        return new CodecOptions(part, format, schema, schema == null || !hasNoPrefix, message);
    }

    /// Returns the configured registry, or else the cluster's own, which may not exist. It connects
    /// only when a schema is needed.
    ///
    /// @param properties the client settings
    CachingRegistryClient registry(Properties properties) {
        return otherRegistry(properties)
                .map(CachingRegistryClient::new)
                .orElseGet(() -> new CachingRegistryClient(new ListenerRegistry(properties)));
    }

    /// Returns empty if the cluster's own registry is used.
    Optional<RegistryConfig> otherRegistry(Properties properties) {
        var settings = new HashMap<String, String>();
        properties.forEach((name, value) -> settings.put(name.toString(), value.toString()));
        if (registryUrl != null) {
            settings.put(RegistryConfig.URL, registryUrl);
        }
        return RegistryConfig.of(settings);
    }

    static CliException noSchema(CodecOptions options) {
        return CliException.usage(
                "The format %s needs a schema, and the cluster does not serve a registry to this client: set --schema-registry URL, or --%s-schema FILE."
                        .formatted(options.format().label(), options.part().label()));
    }
}
