package io.moldau.broker.registry.format.json;

import static io.moldau.broker.records.value.CodecException.quote;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.moldau.broker.registry.format.Deadline;
import io.moldau.broker.registry.format.InvalidSchemaException;
import io.moldau.broker.registry.format.JsonTrees;
import io.moldau.broker.registry.format.ParsedSchema;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Resolves each `$ref` of a schema to a part of it or of its references. Nothing is fetched.
///
/// It removes the keywords that the schema's draft lacks. Without `$schema`, that is draft 7.
@NullMarked
final class JsonReferences {
    private static final URI ROOT = URI.create("registry://schema/root");

    /// A dynamic reference is resolved like a plain one.
    private static final List<String> KEYWORDS = List.of("$ref", "$dynamicRef", "$recursiveRef");

    /// @param keepsSiblings whether the keywords beside a `$ref` apply, as they do since 2019-09
    private record Located(JsonNode node, URI base, boolean keepsSiblings) {}

    private final Deadline deadline;
    private final Map<String, Located> byUri = new HashMap<>();
    private final Map<String, Located> byName = new LinkedHashMap<>();
    private final Set<JsonNode> visited = Collections.newSetFromMap(new IdentityHashMap<>());
    private final Deque<Located> unresolved = new ArrayDeque<>();
    private final IdentityHashMap<JsonNode, JsonNode> targets = new IdentityHashMap<>();
    private final Set<JsonNode> replaced = Collections.newSetFromMap(new IdentityHashMap<>());

    /// @throws InvalidSchemaException if the schema is malformed, or a `$ref` has no target
    JsonReferences(JsonNode root, Map<String, String> references, Deadline deadline) {
        this.deadline = deadline;
        add(root, ROOT);
        references.forEach(
                (name, text) -> byName.put(name, add(JsonTrees.parse(text), resolve(ROOT, name))));
        while (!unresolved.isEmpty()) {
            var holder = unresolved.remove();
            var target = find(referenceOf(holder.node()), holder.base());
            targets.put(holder.node(), target.node());
            if (!holder.keepsSiblings()) {
                replaced.add(holder.node());
            }
            visit(target);
        }
    }

    /// Returns the schema that `node` refers to, or null.
    @Nullable JsonNode targetOf(JsonNode node) {
        return targets.get(node);
    }

    /// Returns true if the other keywords of a node with a `$ref` are ignored.
    boolean isReplaced(JsonNode node) {
        return replaced.contains(node);
    }

    private static String referenceOf(JsonNode node) {
        return KEYWORDS.stream()
                .filter(node::has)
                .map(keyword -> node.get(keyword).asText())
                .findFirst()
                .orElseThrow();
    }

    private Located add(JsonNode document, URI uri) {
        var located =
                new Located(document, uri, document.path("$schema").asText().contains("/draft/20"));
        byUri.putIfAbsent(uri.toString(), located);
        visit(located);
        return located;
    }

    private void visit(Located schema) {
        deadline.step();
        var node = schema.node();
        if (!visited.add(node)) {
            return;
        }
        if (!schema.keepsSiblings() && node instanceof ObjectNode keywords) {
            keywords.remove(JsonKeywords.SINCE_2019);
        }
        var subschemas = JsonKeywords.subschemas(node);
        var id = node.path(node.has("$id") ? "$id" : "id");
        var uri = id.isTextual() ? resolve(schema.base(), id.asText()) : schema.base();
        var located = new Located(node, withoutFragment(uri), schema.keepsSiblings());
        ParsedSchema.checkNameLength(located.base().toString().length());
        if (id.isTextual()) {
            byUri.putIfAbsent(uri.toString().replaceFirst("#$", ""), located);
        }
        for (var anchor : List.of("$anchor", "$dynamicAnchor")) {
            if (node.has(anchor)) {
                byUri.putIfAbsent(located.base() + "#" + node.get(anchor).asText(), located);
            }
        }
        if (KEYWORDS.stream().anyMatch(node::has)) {
            unresolved.add(located);
        }
        subschemas.forEach(
                each -> visit(new Located(each, located.base(), located.keepsSiblings())));
    }

    private Located find(String reference, URI base) {
        var uri = resolve(base, reference);
        var found =
                byName.containsKey(reference) ? byName.get(reference) : byUri.get(uri.toString());
        if (found != null) {
            return found;
        }
        var document = documentAt(withoutFragment(uri), reference.replaceFirst("(?s)#.*", ""));
        if (document == null && "json-schema.org".equals(uri.getHost())) {
            return new Located(BooleanNode.TRUE, base, false); // A draft's own schema.
        }
        var pointer = Objects.requireNonNullElse(uri.getFragment(), "");
        if (document != null
                && (pointer.isEmpty() || pointer.startsWith("/"))
                && !document.node().at(pointer).isMissingNode()) {
            return new Located(
                    document.node().at(pointer), document.base(), document.keepsSiblings());
        }
        throw new InvalidSchemaException(
                "The $ref %s names no part of the schema or of its references. Nothing is fetched: register the other schema, and add a reference with that name."
                        .formatted(quote(reference)));
    }

    /// A relative name may have been resolved against any `$id`.
    private @Nullable Located documentAt(URI uri, String name) {
        var found =
                byUri.containsKey(uri.toString()) ? byUri.get(uri.toString()) : byName.get(name);
        return found != null
                ? found
                : byName.entrySet().stream()
                        .filter(each ->
                                uri.toString()
                                        .endsWith(
                                                "/"
                                                        + each.getKey()
                                                                .replaceFirst("^(\\.{0,2}/)+", "")))
                        .max(Comparator.comparingInt(each -> each.getKey().length()))
                        .map(Map.Entry::getValue)
                        .orElse(null);
    }

    private static URI resolve(URI base, String reference) {
        var text = reference.isEmpty() || reference.startsWith("#") ? base + reference : reference;
        try {
            return base.resolve(new URI(text));
        } catch (URISyntaxException _) {
            // Generators put brackets and spaces into the names of definitions.
            var parts = text.split("#", 2);
            try {
                return base.resolve(new URI(null, parts[0], parts.length > 1 ? parts[1] : null));
            } catch (URISyntaxException _) {
                throw new InvalidSchemaException(
                        "%s is not a valid URI.".formatted(quote(reference)));
            }
        }
    }

    private static URI withoutFragment(URI uri) {
        return uri.getRawFragment() == null
                ? uri
                : URI.create(uri.toString().substring(0, uri.toString().indexOf('#')));
    }
}
