package io.moldau.broker.records.schema;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import io.moldau.broker.records.value.CodecException;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.SequencedMap;
import org.apache.avro.NameValidator;
import org.apache.avro.ParseContext;
import org.apache.avro.Schema;
import org.apache.avro.SchemaParseException;
import org.apache.avro.util.SchemaResolver;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Parses the texts of an Avro schema, each after those that it refers to. Not thread-safe.
///
/// The result is that of the library's parser. That one visits every known type once for each type
/// that uses it, and again for each text, which takes quadratic time. This one visits it once.
@NullMarked
public final class AvroParser {
    /// The library's own factory keeps thousands of the names that it has read, of any length.
    static final JsonFactory JSON =
            JsonFactory.builder()
                    .enable(JsonReadFeature.ALLOW_JAVA_COMMENTS)
                    .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
                    .build();

    /// No public method of the library takes the parser of another factory.
    private static final MethodHandle PARSE = findParse();

    // Registries accept names and defaults that current versions of Avro reject.
    private final Schema.Parser parser = new Schema.Parser(new Types()).setValidateDefaults(false);
    private final SequencedMap<String, Schema> byName = new LinkedHashMap<>();

    /// The records of the current text, in which a placeholder replaces each later type.
    private final List<Schema> records = new ArrayList<>();

    private final SchemaResolver.ResolvingVisitor properties =
            new SchemaResolver.ResolvingVisitor(byName::get);

    private final Runnable progress;

    /// @param progress is called for each type, and may throw
    public AvroParser(Runnable progress) {
        this.progress = progress;
    }

    /// @throws RuntimeException of any type if the text is invalid
    public Schema parse(String text) {
        int known = byName.size();
        try {
            return parseOnce(text);
        } catch (SchemaParseException invalid) {
            if (!String.valueOf(invalid.getMessage()).contains("MUST be a primitive type")) {
                throw invalid;
            }
            records.clear();
            while (byName.size() > known) {
                byName.pollLastEntry();
            }
            return parseOnce(AvroTypeNames.unwrap(text));
        }
    }

    private Schema parseOnce(String text) {
        try {
            boolean allowsTrailingText = false;
            boolean resolves = true;
            return (Schema)
                    PARSE.invokeExact(
                            parser, JSON.createParser(text), allowsTrailingText, resolves);
        } catch (RuntimeException | Error unchecked) {
            throw unchecked;
        } catch (Throwable invalid) {
            throw new SchemaParseException(invalid);
        }
    }

    private static MethodHandle findParse() {
        try {
            return MethodHandles.privateLookupIn(Schema.Parser.class, MethodHandles.lookup())
                    .findVirtual(
                            Schema.Parser.class,
                            "parse",
                            MethodType.methodType(
                                    Schema.class, JsonParser.class, boolean.class, boolean.class));
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("this version of Avro has another parser", e);
        }
    }

    private final class Types extends ParseContext {
        Types() {
            super(NameValidator.NO_VALIDATION);
        }

        @Override
        public @Nullable Schema getNamedSchema(String fullName) {
            progress.run();
            return byName.get(fullName);
        }

        @Override
        public void put(Schema type) {
            progress.run();
            var known = byName.putIfAbsent(type.getFullName(), type);
            if ((known != null && !type.equals(known)) || SchemaResolver.isUnresolvedSchema(type)) {
                throw new SchemaParseException("Can't redefine: " + type.getFullName());
            }
            if (type.getType() == Schema.Type.RECORD) {
                records.add(type);
            }
        }

        @Override
        public Schema resolve(Schema schema) {
            var copies = new IdentityHashMap<Schema, Schema>();
            for (var each : records) {
                copies.put(
                        each,
                        Schema.createRecord(
                                each.getName(),
                                each.getDoc(),
                                each.getNamespace(),
                                each.isError()));
            }
            for (var each : records) {
                var copy = Objects.requireNonNull(copies.get(each));
                copy.setFields(
                        each.getFields().stream()
                                .map(field ->
                                        new Schema.Field(field, resolved(field.schema(), copies)))
                                .toList());
                properties.copyProperties(each, copy);
                byName.computeIfPresent(
                        each.getFullName(), (_, first) -> copies.getOrDefault(first, first));
            }
            records.clear();
            return resolved(
                    switch (schema.getType()) {
                        case RECORD, ENUM, FIXED ->
                                byName.getOrDefault(schema.getFullName(), schema);
                        default -> schema;
                    },
                    copies);
        }
    }

    private Schema resolved(Schema type, IdentityHashMap<Schema, Schema> copies) {
        progress.run();
        if (SchemaResolver.isUnresolvedSchema(type)) {
            var name = SchemaResolver.getUnresolvedSchemaName(type);
            var target = byName.get(name);
            if (target == null) {
                throw new SchemaParseException(
                        "the type %s is not defined. Define it, or add a reference to its subject"
                                .formatted(CodecException.quote(name)));
            }
            return copies.getOrDefault(target, target);
        }
        return switch (type.getType()) {
            case UNION ->
                    Schema.createUnion(
                            type.getTypes().stream().map(each -> resolved(each, copies)).toList());
            case ARRAY ->
                    withPropertiesOf(
                            type, Schema.createArray(resolved(type.getElementType(), copies)));
            case MAP ->
                    withPropertiesOf(type, Schema.createMap(resolved(type.getValueType(), copies)));
            default -> copies.getOrDefault(type, type);
        };
    }

    private Schema withPropertiesOf(Schema original, Schema copy) {
        properties.copyProperties(original, copy);
        return copy;
    }
}
