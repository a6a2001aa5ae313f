package io.moldau.broker.registry.api;

import static io.moldau.broker.records.value.CodecException.quote;

import com.fasterxml.jackson.databind.JsonNode;
import io.moldau.broker.http.ExchangeMemory;
import io.moldau.broker.registry.subject.Access;
import io.moldau.broker.registry.subject.RegistryError;
import io.moldau.broker.registry.subject.RegistryException;
import io.moldau.broker.registry.subject.SchemaReader;
import io.moldau.broker.registry.subject.SchemaRequest;
import io.moldau.broker.registry.subject.SchemaStore;
import io.moldau.broker.registry.subject.SubjectChanges;
import io.moldau.broker.registry.subject.SubjectNames;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/// A request of Confluent's API that matches a route.
@NullMarked
record Request(
        SchemaStore store,
        Access access,
        Map<String, String> path,
        Query query,
        RequestBody body,
        ExchangeMemory memory,
        ClientTraits client) {
    /// The parameter of the prefix `/contexts/{context}`, which any path may have.
    static final String CONTEXT = "context";

    private static final int GENERATED_BYTES_MAX = 32 << 20;

    boolean acceptsNewFields() {
        return client.acceptsNewFields();
    }

    SchemaReader reader() {
        return new SchemaReader(store, access);
    }

    /// Returns the subject or the context of the path, and without one the default context.
    String scope() {
        return SubjectNames.parseScope(inContext(path.getOrDefault("subject", "")));
    }

    String subject() {
        return SubjectNames.parse(inContext(path.getOrDefault("subject", "")));
    }

    /// Returns the subject or the context that selects the context of an ID.
    String scopeOfId() {
        return SubjectNames.parseScope(inContext(query.getOrDefault("subject", "")));
    }

    /// Adds the context of the path `/contexts/{context}/…` to a name that has none.
    private String inContext(String name) {
        var context = path.get(CONTEXT);
        return context == null
                        || name.startsWith(":.")
                        || name.startsWith(SubjectNames.ALL_CONTEXTS)
                ? name
                : SubjectNames.parseContext(context) + name;
    }

    SubjectChanges changes(String subject) {
        return new SubjectChanges(store, access, subject);
    }

    int version() {
        var text = path.getOrDefault("version", "").strip();
        if (text.equalsIgnoreCase("latest") || text.equals("-1")) {
            return SchemaRequest.LATEST;
        }
        if (!text.matches("[0-9]{1,10}")
                || Long.parseLong(text) < 1
                || Long.parseLong(text) > Integer.MAX_VALUE) {
            throw RegistryError.INVALID_VERSION.with(
                    "%s is not a version. Use a number from 1, or latest.".formatted(quote(text)));
        }
        return Integer.parseInt(text);
    }

    int id() {
        try {
            return Integer.parseInt(path.getOrDefault("id", ""));
        } catch (NumberFormatException _) {
            throw RegistryError.SCHEMA_NOT_FOUND.with(
                    "Schema %s not found".formatted(quote(path.get("id"))));
        }
    }

    UUID guid() {
        var text = path.getOrDefault("guid", "");
        return parseGuid(text)
                .orElseThrow(() ->
                        RegistryError.SCHEMA_NOT_FOUND.with(
                                "Schema %s not found".formatted(quote(text))));
    }

    static Optional<UUID> parseGuid(String text) {
        var digits = text.replace("-", "");
        return digits.matches("\\p{XDigit}{32}")
                ? Optional.of(
                        new UUID(
                                HexFormat.fromHexDigitsToLong(digits, 0, 16),
                                HexFormat.fromHexDigitsToLong(digits, 16, 32)))
                : Optional.empty();
    }

    /// Python's clients write `True`.
    boolean flag(String name) {
        return Boolean.parseBoolean(query.getOrDefault(name, ""));
    }

    /// @param fallback applies if neither the query nor the path names a prefix or a context
    String subjectPrefix(String fallback) {
        return query.all("subjectPrefix").isEmpty() && !path.containsKey(CONTEXT)
                ? fallback
                : inContext(query.getOrDefault("subjectPrefix", ""));
    }

    /// Applies `offset` and `limit`.
    <T> List<T> page(Stream<T> items) {
        return page(items, Integer.MAX_VALUE);
    }

    <T> List<T> page(Stream<T> items, int limitMax) {
        int limit = number("limit");
        return items.skip(Math.max(0, number("offset")))
                .limit(limit > 0 ? Math.min(limit, limitMax) : limitMax)
                .toList();
    }

    int number(String name) {
        try {
            return Integer.parseInt(query.getOrDefault(name, "0"));
        } catch (NumberFormatException _) {
            throw new RegistryException(400, "The parameter %s must be a number.".formatted(name));
        }
    }

    boolean hasBody() {
        return !body.isEmpty();
    }

    /// Returns the `known` fields of the body. Others are ignored.
    JsonNode json(Set<String> known) {
        return body.read(known);
    }

    /// Counts a text of the response that the metadata does not hold.
    String generated(String text) {
        memory.require(2L * text.length());
        if (memory.responseBytes() > GENERATED_BYTES_MAX) {
            throw RegistryError.SCHEMA_TOO_LARGE.with(
                    "In this format, the schemas exceed %s characters. Ask for fewer, with limit and offset."
                            .formatted(GENERATED_BYTES_MAX / 2));
        }
        return text;
    }
}
