package io.moldau.broker.records.schema;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.moldau.broker.admin.model.RecordModel.DataFormat;
import io.moldau.broker.records.value.CodecException;
import io.moldau.metadata.schema.SchemasImage;
import io.moldau.metadata.schema.StoredSchema;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Compiles each schema into a [PayloadCheck] once, on the caller's thread, and keeps a bounded
/// number of them. The check of a schema that cannot be parsed rejects every payload. Thread-safe.
@NullMarked
public final class PayloadChecks {
    /// The heap of all cached checks. One check counts as at most half, so that it stays cached.
    private static final int BYTES_MAX = 32 << 20;

    private static final int ENTRY_BYTES = 2_000;

    /// A JSON Schema keeps its tree and its validators; the other checks are smaller than the text.
    private static final int JSON_BYTES_PER_CHAR = 40;

    private final Cache<SchemaSource, PayloadCheck> compiled =
            Caffeine.newBuilder()
                    .executor(Runnable::run)
                    .maximumWeight(BYTES_MAX)
                    .weigher(PayloadChecks::weigh)
                    .build();

    private static int weigh(SchemaSource source, PayloadCheck check) {
        long bytes =
                check instanceof JsonPayloadCheck json
                        ? (long) JSON_BYTES_PER_CHAR * source.chars()
                                + json.validator().patternBytes()
                        : 3L * source.chars();
        return (int) Math.min(ENTRY_BYTES + bytes, BYTES_MAX / 2);
    }

    /// The texts are the key of the cache, because an import can give an id to another schema.
    public PayloadCheck of(StoredSchema schema, SchemasImage registry) {
        var references = new LinkedHashMap<String, String>();
        addReferences(schema, registry, new HashSet<>(), references);
        return of(new SchemaSource(formatOf(schema), schema.text(), references));
    }

    public PayloadCheck of(SchemaSource source) {
        return compiled.get(source, PayloadChecks::compile);
    }

    /// Compiles a schema without the cache.
    public static PayloadCheck compile(SchemaSource source) {
        try {
            return SchemaParser.parse(source).compileCheck();
        } catch (CodecException invalid) {
            return new Unusable(invalid);
        } catch (StackOverflowError deep) {
            return new Unusable(CodecException.of("The schema is invalid", deep));
        }
    }

    /// Returns the check of a schema that is not available.
    public static PayloadCheck rejecting(CodecException cause) {
        return new Unusable(cause);
    }

    /// Of two references with one name, the first counts, as in the clients.
    private static void addReferences(
            StoredSchema schema,
            SchemasImage registry,
            Set<String> visited,
            SequencedMap<String, String> references) {
        for (var reference : schema.references()) {
            var version = registry.version(reference.target());
            if (version != null && visited.add(reference.name())) {
                var target = registry.schemaOf(version);
                addReferences(target, registry, visited, references);
                references.put(reference.name(), target.text());
            }
        }
    }

    private static DataFormat formatOf(StoredSchema schema) {
        return switch (schema.type()) {
            case PROTOBUF -> DataFormat.PROTOBUF;
            case JSON -> DataFormat.JSON_SCHEMA;
            case AVRO, UNRECOGNIZED -> DataFormat.AVRO;
        };
    }

    private record Unusable(Violation violation) implements PayloadCheck {
        Unusable(CodecException cause) {
            this(new Violation("", "The payload cannot be checked. " + cause.getMessage()));
        }

        @Override
        public Violation check(ByteBuffer selector, ByteBuffer payload) {
            return violation;
        }

        @Override
        public @Nullable String typeName(ByteBuffer selector) {
            return null;
        }
    }
}
