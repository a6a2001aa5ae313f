package io.moldau.broker.records.schema;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.networknt.schema.Error;
import com.networknt.schema.ExecutionContext;
import com.networknt.schema.FailFastAssertionException;
import com.networknt.schema.SchemaLocation;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SchemaRegistryConfig;
import com.networknt.schema.SpecificationVersion;
import com.networknt.schema.annotation.Annotations;
import com.networknt.schema.path.PathType;
import io.moldau.broker.records.value.CodecException;
import java.util.LinkedHashMap;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// Validates JSON against a schema. A `$ref` can name only the schema's own references; nothing is
/// loaded from the network or from files. Thread-safe.
final class JsonSchemaValidator {
    /// The base of relative references.
    private static final String BASE = "registry://schema/";

    private final JsonPatterns patterns = new JsonPatterns();
    private final com.networknt.schema.Schema schema;

    /// @param checksFormats whether `format` is an assertion in the drafts that recommend it
    JsonSchemaValidator(SchemaSource source, boolean checksFormats) {
        var config =
                SchemaRegistryConfig.builder()
                        .locale(Locale.ENGLISH)
                        .pathType(PathType.JSON_PATH)
                        .preloadSchema(false)
                        .formatAssertionsEnabled(checksFormats ? null : Boolean.FALSE)
                        .regularExpressionFactory(patterns)
                        .build();
        try {
            var root = read(source.text());
            var references = new LinkedHashMap<String, String>();
            source.references()
                    .forEach((name, text) -> references.put(name, read(text).toString()));
            var resolved = new SchemaSource(source.format(), source.text(), references);
            schema =
                    SchemaRegistry.withDefaultDialect(
                                    SpecificationVersion.DRAFT_7,
                                    builder ->
                                            builder.schemaRegistryConfig(config)
                                                    .schemas(iri -> reference(resolved, iri)))
                            .getSchema(SchemaLocation.of(BASE + "root"), root);
        } catch (RuntimeException | StackOverflowError invalid) {
            throw CodecException.of("The JSON Schema is invalid", invalid);
        }
    }

    private JsonNode read(String text) {
        var tree = JsonPayloads.parseSchema(text);
        if (tree instanceof ObjectNode root) {
            JsonSchemaRepairs.apply(root, text);
        }
        patterns.preload(tree);
        return tree;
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

    /// Returns the heap of the compiled patterns.
    long patternBytes() {
        return patterns.memoryBytes();
    }

    /// @throws CodecException unless the text is a valid value
    void validate(String json) {
        var error = firstError(json);
        if (error != null) {
            throw CodecException.of("The value violates the JSON Schema", error.toString());
        }
    }

    /// Returns null if the text is a valid value.
    ///
    /// @throws CodecException if the schema is faulty, or the validation exceeds its budget
    @Nullable Violation findViolation(String json) {
        try {
            var error = firstError(JsonPayloads.parse(json), json.length());
            return error == null ? null : violationOf(error);
        } catch (InvalidPayload malformed) {
            var violation = malformed.violation();
            return violation.withSummary(violation.cause());
        }
    }

    private @Nullable Error firstError(String json) {
        try {
            return firstError(JsonPayloads.parse(json), json.length());
        } catch (InvalidPayload tooLarge) {
            throw new CodecException(tooLarge.violation().message());
        }
    }

    private @Nullable Error firstError(JsonNode value, int chars) {
        var budget = new ValidationBudget(chars);
        var context = new BudgetedContext(schema.createExecutionContext(), budget);
        try {
            ScopedValue.where(ValidationBudget.CURRENT, budget)
                    .run(() -> schema.validate(context, value));
            return context.getErrors().isEmpty() ? null : context.getErrors().getFirst();
        } catch (FailFastAssertionException first) {
            return first.getError();
        } catch (RuntimeException | StackOverflowError invalid) {
            throw CodecException.of("The JSON Schema cannot be applied", invalid);
        }
    }

    private static Violation violationOf(Error error) {
        var cause =
                CodecException.of(
                        "It breaks the rule '%s'".formatted(error.getKeyword()),
                        error.getMessage());
        var invalid = new InvalidPayload(String.valueOf(cause.getMessage()));
        if (error.getProperty() != null) {
            invalid.in(error.getProperty());
        }
        for (var path = error.getInstanceLocation();
                path.getParent() != null;
                path = path.getParent()) {
            invalid.in(path.getName(-1));
        }
        var summary =
                CodecException.of(
                        "It breaks a rule", "#" + error.getSchemaLocation().getFragment());
        return invalid.violation().withSummary(String.valueOf(summary.getMessage()));
    }

    /// Stops at the first error, except within alternatives.
    private static final class BudgetedContext extends ExecutionContext {
        private final ValidationBudget budget;

        BudgetedContext(ExecutionContext defaults, ValidationBudget budget) {
            super(defaults.getExecutionConfig());
            this.budget = budget;
            setFailFast(true);
        }

        @Override
        public void evaluationPathAddLast(String token) {
            addStep();
            super.evaluationPathAddLast(token);
        }

        @Override
        public void addError(Error error) {
            addStep();
            super.addError(error);
        }

        @Override
        public Annotations getAnnotations() {
            budget.addAnnotation();
            return super.getAnnotations();
        }

        /// The library collects all errors of an alternative, but the first one fails it.
        private void addStep() {
            budget.addStep();
            var errors = getErrors();
            if (errors.size() > 1) {
                errors.subList(1, errors.size()).clear();
            }
        }
    }
}
