package io.moldau.broker.registry.api;

import static io.moldau.broker.records.value.CodecException.quote;
import static io.moldau.broker.registry.subject.AssociationRequest.invalid;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.moldau.broker.registry.subject.AssociationRequest;
import io.moldau.broker.registry.subject.Associations;
import io.moldau.broker.registry.subject.RegistryError;
import io.moldau.broker.registry.subject.SchemaReader;
import io.moldau.broker.registry.subject.SubjectNames;
import io.moldau.metadata.schema.Contexts;
import io.moldau.metadata.schema.TopicAssociation;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/// The routes under `/associations`. A resource is a topic.
@NullMarked
final class AssociationRoutes {
    private static final String ANY = "-";
    private static final String TOPIC = "topic";
    private static final int NAME_CHARS_MAX = 256;
    private static final Set<String> FIELDS =
            Set.of(
                    "resourceName",
                    "resourceNamespace",
                    "resourceId",
                    "resourceType",
                    "associations");

    private AssociationRoutes() {}

    static void addTo(RouteTable routes) {
        routes.add(
                "GET /associations/subjects/{subject}",
                request -> list(request, associations(request).ofSubject(request.subject())));
        routes.add(
                "GET /associations/resources/{id}",
                request -> list(request, associations(request).ofResource(resourceId(request))));
        routes.add("GET /associations/resources/{namespace}/{name}", AssociationRoutes::byName);
        routes.add("POST /associations", request -> put(request, true));
        routes.add("PUT /associations/resources/{id}", request -> put(request, false));
        routes.add("DELETE /associations/resources/{id}", AssociationRoutes::delete);
    }

    private static Associations associations(Request request) {
        return new Associations(request.store(), request.access());
    }

    private static String resourceId(Request request) {
        return request.path().getOrDefault("id", "");
    }

    private static Object byName(Request request) {
        var name = request.path().getOrDefault("name", ANY);
        var namespace = request.path().getOrDefault("namespace", ANY);
        var found =
                name.equals(ANY)
                        ? associations(request).all()
                        : associations(request).ofTopic(name);
        var matching = namespace.equals(ANY) ? found : inNamespace(namespace, found);
        if (matching.isEmpty()) {
            // A serializer may have the ID of the former primary in its settings.
            matching = inNamespace(request.store().localNamespace(namespace), found);
        }
        var json = list(request, matching);
        return name.equals(ANY) ? json : new RouteTable.Lagging(json);
    }

    private static List<TopicAssociation> inNamespace(
            String namespace, List<TopicAssociation> all) {
        return all.stream()
                .filter(each -> namespace.equals(each.proto().getResourceNamespace()))
                .toList();
    }

    private static List<Map<String, Object>> list(Request request, List<TopicAssociation> found) {
        return request.page(withLifecycle(request, found));
    }

    /// Returns true if a list of schemas has those of the subject. The lifecycle `NONE` selects the
    /// subjects without an association.
    static boolean selects(Request request, String subject) {
        if (!filters(request)) {
            return true;
        }
        var found = associations(request).ofSubject(subject);
        return selected(request, found).findAny().isPresent()
                ? withLifecycle(request, found).findAny().isPresent()
                : request.query().all("lifecycle").contains("NONE");
    }

    /// Returns the associations by which a list of schemas has selected its subjects.
    static Map<String, List<Map<String, Object>>> bySubject(
            Request request, Stream<String> subjects) {
        return !filters(request)
                ? Map.of()
                : subjects.distinct()
                        .collect(
                                Collectors.toMap(
                                        subject -> subject,
                                        subject ->
                                                withLifecycle(
                                                                request,
                                                                associations(request)
                                                                        .ofSubject(subject))
                                                        .toList()));
    }

    private static boolean filters(Request request) {
        return request.query().has("resourceType")
                || request.query().has("associationType")
                || request.query().has("lifecycle");
    }

    private static Stream<Map<String, Object>> withLifecycle(
            Request request, List<TopicAssociation> found) {
        var wanted = request.query().all("lifecycle");
        return selected(request, found)
                .filter(each ->
                        !request.query().has("lifecycle")
                                || wanted.stream().anyMatch(lifecycleOf(each)::equalsIgnoreCase))
                .map(AssociationRoutes::json);
    }

    private static Stream<TopicAssociation> selected(
            Request request, List<TopicAssociation> found) {
        var parts = request.query().all("associationType");
        return request.query().getOrDefault("resourceType", TOPIC).equals(TOPIC)
                ? found.stream().filter(each -> parts.isEmpty() || parts.contains(each.part()))
                : Stream.of();
    }

    private static Object put(Request request, boolean isPost) {
        var body = new JsonFields(request.json(FIELDS));
        var id = body.has("resourceId") ? body.text("resourceId") : resourceId(request);
        if ((id.isEmpty() && !request.flag("dryRun"))
                || id.length() > NAME_CHARS_MAX
                || !(isPost || id.equals(resourceId(request)))) {
            throw invalid(
                    "It needs one resourceId of up to %s characters.".formatted(NAME_CHARS_MAX));
        }
        if (!Set.of("", TOPIC).contains(body.text("resourceType"))) {
            throw invalid("The resourceType must be topic.");
        }
        var requests =
                body.list("associations").stream()
                        .map(each -> parse(request, body, id, JsonFields.of(each, "associations")))
                        .toList();
        if (requests.isEmpty()
                || requests.stream().map(AssociationRequest::part).distinct().count()
                        < requests.size()) {
            throw invalid(
                    "The field associations needs an entry for key, for value, or one for each.");
        }
        var applied = associations(request).put(requests, isPost, request.flag("dryRun"));
        var json = resource(requests.getFirst().topic(), requests.getFirst().namespace(), id);
        if (!applied.isEmpty()) {
            json.put("associations", applied.stream().map(each -> json(request, each)).toList());
        }
        return json;
    }

    private static AssociationRequest parse(
            Request request, JsonFields body, String id, JsonFields entry) {
        var part = entry.text("associationType");
        var lifecycle = entry.text("lifecycle");
        if (!Set.of("", "key", "value").contains(part) || !lifecycle.matches("(?i)|STRONG|WEAK")) {
            throw invalid(
                    "The associationType must be key or value, and the lifecycle STRONG or WEAK.");
        }
        var context = SubjectNames.parseContext(request.query().getOrDefault("context", ""));
        var schema =
                entry.has("schema")
                        ? SchemaBody.parse(
                                request,
                                entry.object("schema").json(),
                                entry.flag("normalize"),
                                true)
                        : null;
        return new AssociationRequest(
                name(body, "resourceName"),
                part.isEmpty() ? "value" : part,
                name(body, "resourceNamespace"),
                id,
                entry.has("subject")
                        ? SubjectNames.parse(Contexts.qualify(context, entry.text("subject")))
                        : null,
                lifecycle.isEmpty() ? null : lifecycle.equalsIgnoreCase("STRONG"),
                entry.has("frozen") ? entry.flag("frozen") : null,
                schema);
    }

    private static String name(JsonFields body, String field) {
        var name = body.text(field);
        if (name.length() > NAME_CHARS_MAX || !name.matches("[\\p{L}\\p{Nd}._-]+")) {
            throw invalid(
                    "The %s needs 1 to %s letters, digits, dots, hyphens or underscores."
                            .formatted(field, NAME_CHARS_MAX));
        }
        return name;
    }

    private static Object delete(Request request) {
        var found =
                selected(request, associations(request).ofResource(resourceId(request))).toList();
        if (found.isEmpty()) {
            throw RegistryError.ASSOCIATION_NOT_FOUND.with(
                    "The resource %s has no such association."
                            .formatted(quote(resourceId(request))));
        }
        associations(request)
                .delete(found, request.flag("cascadeLifecycle"), request.flag("dryRun"));
        return "";
    }

    private static Map<String, Object> json(TopicAssociation association) {
        var proto = association.proto();
        var json =
                resource(association.topic(), proto.getResourceNamespace(), proto.getResourceId());
        json.putAll(entry(association));
        var identity =
                association.holder() + " " + proto.getCreateTimeMs() + " " + proto.getResourceId();
        json.put("guid", UUID.nameUUIDFromBytes(identity.getBytes(UTF_8)).toString());
        json.put("createTs", proto.getCreateTimeMs());
        json.put("updateTs", proto.getUpdateTimeMs());
        return json;
    }

    private static Map<String, Object> json(Request request, Associations.Applied applied) {
        var json = entry(applied.association());
        var registered = applied.registered();
        if (registered != null) {
            var subject = applied.association().subject();
            json.put(
                    "schema",
                    new SchemaJson(request)
                            .of(
                                    SchemaReader.find(
                                            request.store().current(),
                                            subject,
                                            registered.version(),
                                            false)));
        }
        return json;
    }

    private static Map<String, Object> resource(String topic, String namespace, String id) {
        var json = new LinkedHashMap<String, Object>();
        json.put("resourceName", topic);
        json.put("resourceNamespace", namespace);
        if (!id.isEmpty()) {
            json.put("resourceId", id);
        }
        json.put("resourceType", TOPIC);
        return json;
    }

    private static Map<String, Object> entry(TopicAssociation association) {
        var json = new LinkedHashMap<String, Object>();
        json.put("subject", association.subject());
        json.put("associationType", association.part());
        json.put("lifecycle", lifecycleOf(association));
        json.put("frozen", association.proto().getFrozen());
        return json;
    }

    private static String lifecycleOf(TopicAssociation association) {
        return association.proto().getStrong() ? "STRONG" : "WEAK";
    }
}
