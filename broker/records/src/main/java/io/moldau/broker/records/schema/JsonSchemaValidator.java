package io.moldau.broker.records.schema;

import com.networknt.schema.ExecutionContext;
import com.networknt.schema.InputFormat;
import com.networknt.schema.SchemaLocation;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SchemaRegistryConfig;
import com.networknt.schema.SpecificationVersion;
import com.networknt.schema.path.PathType;
import com.networknt.schema.regex.RegularExpression;
import io.moldau.broker.records.value.CodecException;
import io.moldau.broker.text.ClientRegex;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// Validates JSON against a schema. A `$ref` can name only the schema's own references; nothing is
/// loaded from the network or from files.
final class JsonSchemaValidator {
    /// The base of relative references.
    private static final String BASE = "registry://schema/";

    /// References can make the number of steps exponential in the size of the schema.
    private static final int STEPS_MAX = 2_000_000;

    private final com.networknt.schema.Schema schema;

    JsonSchemaValidator(SchemaSource source) {
        var config =
                SchemaRegistryConfig.builder()
                        .locale(Locale.ENGLISH)
                        .pathType(PathType.JSON_PATH)
                        .preloadSchema(false)
                        .regularExpressionFactory(JsonSchemaValidator::linearRegex)
                        .build();
        try {
            schema =
                    SchemaRegistry.withDefaultDialect(
                                    SpecificationVersion.DRAFT_7,
                                    builder ->
                                            builder.schemaRegistryConfig(config)
                                                    .schemas(iri -> reference(source, iri)))
                            .getSchema(
                                    SchemaLocation.of(BASE + "root"),
                                    source.text(),
                                    InputFormat.JSON);
        } catch (RuntimeException | StackOverflowError invalid) {
            throw CodecException.of("The JSON Schema is invalid", invalid);
        }
    }

    /// The library resolves a relative name against the `$id` of the schema that refers to it.
    private static @Nullable String reference(SchemaSource source, String iri) {
        var found = source.references().get(iri);
        return found != null
                ? found
                : source.references().entrySet().stream()
                        .filter(entry ->
                                iri.endsWith(
                                        "/" + entry.getKey().replaceFirst("^(\\.{0,2}/)+", "")))
                        .max((a, b) -> a.getKey().length() - b.getKey().length())
                        .map(entry -> entry.getValue())
                        .orElse(null);
    }

    private static RegularExpression linearRegex(String regex) {
        var pattern = ClientRegex.compile(regex);
        return text -> pattern.matcher(text).find();
    }

    void validate(String json) {
        var context =
                new ExecutionContext(schema.createExecutionContext().getExecutionConfig()) {
                    private int steps;

                    @Override
                    public void evaluationPathAddLast(String token) {
                        if (++steps > STEPS_MAX) {
                            throw new IllegalStateException(
                                    "it takes more than %s steps".formatted(STEPS_MAX));
                        }
                        super.evaluationPathAddLast(token);
                    }
                };
        String violation;
        try {
            violation =
                    schema.validate(context, json, InputFormat.JSON).stream()
                            .findFirst()
                            .map(Object::toString)
                            .orElse(null);
        } catch (RuntimeException | StackOverflowError invalid) {
            throw CodecException.of("The JSON Schema cannot be applied", invalid);
        }
        if (violation != null) {
            throw CodecException.of("The value violates the JSON Schema", violation);
        }
    }
}
