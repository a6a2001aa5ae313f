package io.moldau.cli.records;

import io.moldau.broker.records.codec.CodecOptions;
import io.moldau.broker.records.codec.Encoder;
import io.moldau.broker.records.codec.RecordPart;
import io.moldau.broker.records.file.InputRecord;
import io.moldau.broker.records.registry.CachingRegistryClient;
import io.moldau.broker.records.registry.TopicSchemas;
import io.moldau.broker.records.schema.AvroBytes;
import io.moldau.cli.common.CliException;
import java.util.Properties;
import java.util.function.Consumer;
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
                    "encode with the latest schema of this subject (default: an exported record's own schema, or TOPIC-value)")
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
                    "encode with this schema of the registry; with a schema file, write this id")
    private Integer valueSchemaId;

    @Option(names = "--key-schema-id", paramLabel = "ID", description = "the same for keys")
    private Integer keySchemaId;

    @Option(
            names = "--avro-json",
            description =
                    "bytes and quoted decimals have a character for each byte, as in Avro's own JSON encoding (default: Base64 and numbers)")
    private boolean isAvroJson;

    private boolean hasNoticedBase64;

    /// See [FormatOptions#registry].
    CachingRegistryClient registry(Properties properties) {
        return formats.registry(properties);
    }

    /// @param notices receives a line if the input may have been misread
    InputRecord.Encoders encoders(
            String topic, CachingRegistryClient registry, Consumer<String> notices) {
        var encoders =
                new InputRecord.Encoders(
                        encoder(
                                formats.of(RecordPart.KEY),
                                registry,
                                topic,
                                keySchemaId,
                                keySubject),
                        encoder(
                                formats.of(RecordPart.VALUE),
                                registry,
                                topic,
                                valueSchemaId,
                                valueSubject));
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

    private static Encoder encoder(
            CodecOptions options,
            CachingRegistryClient registry,
            String topic,
            @Nullable Integer schemaId,
            @Nullable String subject) {
        if (!options.format().hasSchema()) {
            require(
                    schemaId == null && subject == null,
                    "--PART-schema-id and --PART-subject need --PART-format avro, protobuf or json_schema.",
                    options);
            // The registry shows whether a record of an earlier version's export was edited.
            return Encoder.ofRegistry(options, schemas(registry, topic, options), null, null);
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
        if (!registry.exists()) {
            throw FormatOptions.noSchema(options);
        }
        return Encoder.ofRegistry(options, schemas(registry, topic, options), schemaId, subject);
    }

    private static TopicSchemas schemas(
            CachingRegistryClient registry, String topic, CodecOptions options) {
        return new TopicSchemas(registry, topic, options.part().label(), () -> true, null);
    }

    private static void require(boolean condition, String message, CodecOptions options) {
        if (!condition) {
            throw CliException.usage(message.replace("PART", options.part().label()));
        }
    }
}
