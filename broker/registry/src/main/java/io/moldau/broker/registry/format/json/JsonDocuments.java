package io.moldau.broker.registry.format.json;

import static io.moldau.broker.records.value.CodecException.quote;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import io.moldau.broker.registry.format.Deadline;
import io.moldau.broker.registry.format.InvalidSchemaException;
import io.moldau.broker.registry.format.JsonTrees;
import io.moldau.broker.registry.format.ParsedSchema;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Finds the part of a schema or of its references that a URI names. Nothing is fetched.
@NullMarked
final class JsonDocuments {
    private static final URI ROOT = URI.create("registry://schema/root");
    private static final Set<String> DEFINITIONS = Set.of("$defs", "definitions");

    /// Resolving a URI takes quadratic time.
    private static final int URI_CHARS_MAX = 2_000;

    /// @param document the root of the text that has the node
    record Located(JsonNode node, URI base, JsonDraft draft, JsonNode document) {
        Located with(JsonNode other) {
            return new Located(other, base, draft, document);
        }
    }

    private final Deadline deadline;
    private final Located root;
    private final Map<String, Located> byUri = new HashMap<>();
    private final Map<String, Located> byName = new HashMap<>();

    /// A relative name may have been resolved against any `$id`.
    private final Map<String, Located> bySuffix = new LinkedHashMap<>();

    private final Set<JsonNode> indexed = Collections.newSetFromMap(new IdentityHashMap<>());
    private final IdentityHashMap<JsonNode, Located> withReference = new IdentityHashMap<>();

    JsonDocuments(JsonNode root, Map<String, String> references, Deadline deadline) {
        this.deadline = deadline;
        this.root = add(root, ROOT);
        references.forEach((name, text) -> {
            deadline.check();
            JsonTrees.hold(text, deadline);
            var uri = resolve(ROOT, name);
            var document = add(JsonTrees.parseSchema(text), Objects.requireNonNullElse(uri, ROOT));
            byName.put(name, document);
            if (uri != null) {
                bySuffix.putIfAbsent("/" + name.replaceFirst("^(\\.{0,2}/)++", ""), document);
            }
        });
    }

    Located root() {
        return root;
    }

    private Located add(JsonNode document, URI uri) {
        var located = new Located(document, withoutFragment(uri), JsonDraft.of(document), document);
        byUri.putIfAbsent(uri.toString(), located);
        index(located);
        return located;
    }

    /// Accepts any content, since the part may be unused.
    private void index(Located schema) {
        var node = schema.node();
        deadline.step();
        if (!node.isObject() || !indexed.add(node)) {
            return;
        }
        deadline.step(node.size());
        var id = node.path(node.has("$id") ? "$id" : "id");
        ParsedSchema.checkNameLength(id.asText().split("#", 2)[0].length());
        var uri = id.isTextual() ? resolve(schema.base(), id.asText()) : null;
        var located =
                uri == null
                        ? schema
                        : new Located(
                                node, withoutFragment(uri), schema.draft(), schema.document());
        ParsedSchema.checkNameLength(located.base().toString().length());
        if (uri != null) {
            name(uri.toString().replaceFirst("#$", ""), located);
        }
        for (var anchor : List.of("$anchor", "$dynamicAnchor")) {
            if (node.has(anchor)) {
                name(located.base() + "#" + node.get(anchor).asText(), located);
            }
        }
        if (JsonKeywords.REFERENCES.stream().anyMatch(node::has)) {
            withReference.put(node, located);
        }
        for (var member : node.properties()) {
            (DEFINITIONS.contains(member.getKey())
                            ? member.getValue().valueStream()
                            : JsonKeywords.subschemas(member.getKey(), member.getValue()))
                    .forEach(each -> index(located.with(each)));
        }
    }

    private void name(String uri, Located schema) {
        deadline.hold(200 + 6L * uri.length());
        byUri.putIfAbsent(uri, schema);
    }

    /// @param holder a schema inside the root, or inside an earlier result
    /// @throws InvalidSchemaException if the reference has no target
    Located find(JsonNode holder, String reference) {
        var from = Objects.requireNonNull(withReference.get(holder));
        var found = byName.containsKey(reference) ? byName.get(reference) : find(from, reference);
        if (found == null) {
            throw new InvalidSchemaException(
                    "The $ref %s names no part of the schema or of its references. Nothing is fetched: register the other schema, and add a reference with that name."
                            .formatted(quote(reference)));
        }
        index(found);
        return found;
    }

    private @Nullable Located find(Located from, String reference) {
        var uri = resolve(from.base(), reference);
        if (uri == null || byUri.containsKey(uri.toString())) {
            return uri == null ? null : byUri.get(uri.toString());
        }
        var document = documentAt(withoutFragment(uri).toString(), reference.split("#", 2)[0]);
        if (document == null && "json-schema.org".equals(uri.getHost())) {
            return from.with(BooleanNode.TRUE); // A draft's own schema.
        }
        var pointer = Objects.requireNonNullElse(uri.getFragment(), "");
        var found = document == null ? null : at(document, pointer);
        // Generators write an `id` into nested schemas, and mean the whole text with `#`.
        return found == null && reference.startsWith("#")
                ? at(from.with(from.document()), pointer)
                : found;
    }

    /// As in Confluent's registry, `$defs` also means `definitions`.
    private static @Nullable Located at(Located document, String pointer) {
        if (!pointer.isEmpty() && !pointer.startsWith("/")) {
            return null;
        }
        var node = document.node().at(pointer);
        if (node.isMissingNode() && pointer.startsWith("/$defs/")) {
            node = document.node().path("definitions").at(pointer.substring("/$defs".length()));
        }
        return node.isMissingNode() ? null : document.with(node);
    }

    private @Nullable Located documentAt(String uri, String name) {
        var found = byUri.containsKey(uri) ? byUri.get(uri) : byName.get(name);
        if (found != null) {
            return found;
        }
        deadline.step(bySuffix.size());
        return bySuffix.entrySet().stream()
                .filter(each -> uri.endsWith(each.getKey()))
                .max(Comparator.comparingInt(each -> each.getKey().length()))
                .map(Map.Entry::getValue)
                .orElse(null);
    }

    /// Returns null if the reference is not a URI.
    private @Nullable URI resolve(URI base, String reference) {
        if (reference.length() > URI_CHARS_MAX) {
            return null;
        }
        deadline.step(10 + reference.length() / 4);
        var text = reference.isEmpty() || reference.startsWith("#") ? base + reference : reference;
        try {
            return base.resolve(new URI(text));
        } catch (URISyntaxException _) {
            // Generators put brackets and spaces into the names of definitions.
            var parts = text.split("#", 2);
            try {
                return base.resolve(new URI(null, parts[0], parts.length > 1 ? parts[1] : null));
            } catch (URISyntaxException _) {
                return null;
            }
        }
    }

    private static URI withoutFragment(URI uri) {
        try {
            return uri.getRawFragment() == null
                    ? uri
                    : new URI(uri.toString().substring(0, uri.toString().indexOf('#')));
        } catch (URISyntaxException _) {
            return ROOT;
        }
    }
}
