package io.moldau.cli.records;

import io.moldau.broker.records.codec.CodecOptions;
import io.moldau.broker.records.codec.Encoder;
import io.moldau.broker.records.file.InputRecord;
import io.moldau.broker.records.registry.CachingRegistryClient;
import io.moldau.broker.records.registry.RegistryConfig;
import io.moldau.broker.records.registry.TopicRegistry;
import io.moldau.broker.records.registry.TopicSchemas;
import io.moldau.broker.records.registry.TopicSchemas.Permissions;
import io.moldau.broker.records.schema.AvroBytes;
import io.moldau.broker.records.value.RecordPart;
import io.moldau.cli.common.CliException;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// The options of `produce` that select the encoders.
final class EncodingOptions {
    @Mixin private FormatOptions formats;

    @Option(
            names = "--value-subject",
            paramLabel = "NAME",
            description =
                    "encode with the latest schema of this subject (default: an exported record's own schema, or TOPIC-value); needs --value-format")
    private String valueSubject;

    @Option(
            names = "--key-subject",
            paramLabel = "NAME",
            description = "the same for keys (default: TOPIC-key)")
    private String keySubject;

    @Option(
            names = "--value-schema-id",
            paramLabel = "ID",
            description =
                    "encode with this schema of the registry, which needs --value-format; with a schema file, write this id")
    private Integer valueSchemaId;

    @Option(names = "--key-schema-id", paramLabel = "ID", description = "the same for keys")
    private Integer keySchemaId;

    @Option(
            names = "--avro-json",
            description =
                    "bytes and quoted decimals have a character for each byte, as in Avro's own JSON encoding (default: Base64 and numbers)")
    private boolean isAvroJson;

    @Option(
            names = "--raw",
            description =
                    "send keys and values that have no format unchanged (default: encode them with the schema of TOPIC-key and TOPIC-value, if there is one)")
    private boolean isRaw;

    private boolean hasNoticedBase64;

    /// See [FormatOptions#registry].
    CachingRegistryClient registry(Properties properties) {
        return formats.registry(properties);
    }

    /// See [FormatOptions#otherRegistry].
    Optional<RegistryConfig> otherRegistry(Properties properties) {
        return formats.otherRegistry(properties);
    }

    /// @param headers those of every record
    /// @param notices receives a line if the input may have been misread
    InputRecord.Encoders encoders(
            TopicRegistry registry, List<Header> headers, Consumer<String> notices) {
        Function<RecordPart, Encoder> encoderOf =
                part -> {
                    var options = formats.of(part);
                    var schemas = new TopicSchemas(registry, part, () -> true, Permissions.ALL);
                    var encoder =
                            part == RecordPart.KEY
                                    ? encoder(options, schemas, keySchemaId, keySubject)
                                    : encoder(options, schemas, valueSchemaId, valueSubject);
                    return isRaw || encoder.hasFormat() || part.hasSchemaHeader(headers)
                            ? encoder
                            : Encoder.ofTopic(part, schemas, advice(part.label()));
                };
        var encoders =
                new InputRecord.Encoders(
                        encoderOf.apply(RecordPart.KEY), encoderOf.apply(RecordPart.VALUE));
        var bytes =
                new AvroBytes(
                        isAvroJson,
                        () -> {
                            if (!hasNoticedBase64) {
                                hasNoticedBase64 = true;
                                notices.accept(
                                        "Avro bytes are read as Base64. If the input has a character for each byte, as kafka-avro-console-consumer writes it, use --avro-json instead.");
                            }
                        });
        encoders.key().setAvroBytes(bytes);
        encoders.value().setAvroBytes(bytes);
        return encoders;
    }

    private static Encoder.Advice advice(String part) {
        return new Encoder.Advice(
                "set --raw or another --%s-format".formatted(part),
                "set --%s-subject and --%s-format".formatted(part, part));
    }

    private static Encoder encoder(
            CodecOptions options,
            TopicSchemas schemas,
            @Nullable Integer schemaId,
            @Nullable String subject) {
        if (!options.format().hasSchema()) {
            require(
                    schemaId == null && subject == null,
                    "--PART-schema-id and --PART-subject need --PART-format avro, protobuf or json_schema.",
                    options);
            // The registry shows whether a record of an earlier version's export was edited.
            return Encoder.ofRegistry(options, schemas, null, null);
        }
        require(
                subject == null || (schemaId == null && options.schema() == null),
                "--PART-subject cannot be combined with --PART-schema or --PART-schema-id.",
                options);
        if (options.schema() != null) {
            require(
                    options.hasPrefix() == (schemaId != null),
                    "--PART-schema needs either --PART-schema-id, for the id that the registry has for it, or --no-schema-prefix.",
                    options);
            return Encoder.of(options, schemaId);
        }
        if (!schemas.hasRegistry()) {
            throw FormatOptions.noSchema(options);
        }
        return Encoder.ofRegistry(options, schemas, schemaId, subject);
    }

    private static void require(boolean condition, String message, CodecOptions options) {
        if (!condition) {
            throw CliException.usage(message.replace("PART", options.part().label()));
        }
    }
}
