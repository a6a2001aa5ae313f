package io.moldau.cli.records;

import io.moldau.broker.records.registry.RegistrySnapshot;
import io.moldau.broker.records.schema.PayloadCheck;
import io.moldau.broker.records.validation.RecordValidator;
import io.moldau.broker.records.validation.SchemaCatalog;
import io.moldau.broker.records.value.RecordPart;
import io.moldau.broker.validation.rule.InvalidRecord;
import io.moldau.broker.validation.rule.ValidationRule;
import java.nio.ByteBuffer;
import java.util.List;
import org.apache.kafka.common.header.Headers;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Runs the leader's validation in a command. Not thread-safe.
@NullMarked
final class TopicValidator {
    private record Catalog(RegistrySnapshot registry) implements SchemaCatalog {
        @Override
        public List<String> subjectsFor(String subject) {
            return registry.subjectsFor(subject).all();
        }

        @Override
        public boolean hasId(String subject, int id, String own) {
            return registry.hasId(subject, id, own);
        }

        @Override
        public Entry find(String context, Object id) {
            return new Named(registry, context, id);
        }
    }

    private record Named(RegistrySnapshot registry, String context, Object id)
            implements SchemaCatalog.Entry {
        @Override
        public boolean isIn(String subject) {
            return registry.isIn(subject, context, id);
        }

        @Override
        public boolean exists() {
            return registry.mayExist(context, id);
        }

        @Override
        public PayloadCheck check() {
            return registry.check(context, id);
        }
    }

    private final ValidationRule rule;
    private final RegistrySnapshot registry;
    private RecordValidator validator;

    TopicValidator(ValidationRule rule, RegistrySnapshot registry) {
        this.rule = rule;
        this.registry = registry;
        validator = newValidator();
    }

    private RecordValidator newValidator() {
        return new RecordValidator(rule, new Catalog(registry));
    }

    /// Returns null if the record passes.
    ///
    /// @throws io.moldau.broker.records.registry.SchemaLookupException if that is unknown
    @Nullable InvalidRecord check(byte @Nullable [] key, byte @Nullable [] value, Headers headers) {
        try {
            return validator.check(
                    wrap(key),
                    wrap(value),
                    header(headers, RecordPart.KEY),
                    header(headers, RecordPart.VALUE));
        } catch (RuntimeException failure) {
            validator = newValidator(); // It may remember a schema that it has not decided.
            throw failure;
        }
    }

    private static @Nullable ByteBuffer header(Headers headers, RecordPart part) {
        var header = headers.lastHeader(part.schemaHeader());
        return header == null ? null : wrap(header.value());
    }

    private static @Nullable ByteBuffer wrap(byte @Nullable [] bytes) {
        return bytes == null ? null : ByteBuffer.wrap(bytes);
    }
}
