package io.moldau.broker.registry.api;

import io.moldau.broker.registry.subject.Contracts;
import io.moldau.broker.registry.subject.SchemaReader.Found;
import io.moldau.broker.registry.subject.SchemaReader.Identified;
import io.moldau.metadata.schema.Contexts;
import io.moldau.metadata.schema.SubjectVersion;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/// The routes under `/schemas`.
@NullMarked
final class SchemaRoutes {
    /// As in Confluent's registry; `offset` selects the next ones.
    private static final int LISTED_MAX = 1_000;

    private SchemaRoutes() {}

    static void addTo(RouteTable routes) {
        routes.add("GET /schemas", SchemaRoutes::list);
        routes.add("GET /schemas/types", _ -> List.of("JSON", "PROTOBUF", "AVRO"));
        routes.add("GET /schemas/ids/{id}", request -> render(request, byId(request), true));
        routes.add(
                "GET /schemas/ids/{id}/schema",
                request -> {
                    var found = byId(request);
                    return new SchemaJson(request).text(found.schema(), found.registry());
                });
        routes.add(
                "GET /schemas/ids/{id}/subjects",
                request -> request.page(uses(request).map(SubjectVersion::subject).distinct()));
        routes.add(
                "GET /schemas/ids/{id}/versions",
                request -> request.page(uses(request).map(SchemaJson::of)));
        routes.add(
                "GET /schemas/guids/{guid}",
                request -> render(request, request.reader().byGuid(request.guid()), false));
        routes.add(
                "GET /schemas/guids/{guid}/ids",
                request ->
                        request.reader().idsOf(request.guid()).stream()
                                .map(id ->
                                        new TreeMap<>(
                                                Map.of(
                                                        "context",
                                                        Contexts.name(id.context()),
                                                        "id",
                                                        id.id())))
                                .toList());
    }

    private static Identified byId(Request request) {
        return request.reader().byId(request.id(), request.scopeOfId());
    }

    private static Stream<SubjectVersion> uses(Request request) {
        return request
                .reader()
                .uses(request.id(), request.scopeOfId(), request.flag("deleted"))
                .stream();
    }

    /// A client resolves references in the context of the subject. Without a subject, they
    /// therefore name their contexts.
    private static Object render(Request request, Identified found, boolean namesSubject) {
        var schema = found.schema();
        var use =
                request.acceptsNewFields() || !schema.context().isEmpty()
                        ? request.reader().useOf(found, request.scopeOfId())
                        : Optional.<Found>empty();
        var renderer = new SchemaJson(request, !namesSubject || use.isEmpty());
        var json = renderer.of(schema, found.registry());
        if (use.isPresent()) {
            if (namesSubject) {
                json.putAll(SchemaJson.of(use.get().name()));
            }
            renderer.addState(use.get(), json);
        }
        if (request.flag("fetchMaxId")) {
            json.put("maxId", request.store().current().nextId(schema.context()) - 1);
        }
        return json;
    }

    private static Object list(Request request) {
        var registry = request.store().current();
        var prefix = request.subjectPrefix("");
        Map<String, List<String>> aliases =
                request.flag("aliases") ? request.reader().aliases(registry, prefix) : Map.of();
        var subjects = new TreeSet<>(aliases.keySet());
        request.reader().subjects(registry, prefix).forEach(each -> subjects.add(each.name()));
        var ruleType = request.query().getOrDefault("ruleType", "");
        var all =
                subjects.stream()
                        .flatMap(subject -> {
                            var versions =
                                    registry.subject(subject).versions(request.flag("deleted"));
                            return versions.stream()
                                    .skip(
                                            request.flag("latestOnly")
                                                    ? Math.max(0, versions.size() - 1)
                                                    : 0)
                                    .map(version -> new Found(registry, subject, version));
                        })
                        .filter(found ->
                                ruleType.isEmpty()
                                        || Contracts.rules(found.schema().contract().getRuleSet())
                                                .anyMatch(rule -> rule.getType().equals(ruleType)));
        var page =
                request.page(
                        all.filter(found -> AssociationRoutes.selects(request, found.subject())),
                        LISTED_MAX);
        var associations = AssociationRoutes.bySubject(request, page.stream().map(Found::subject));
        var renderer = new SchemaJson(request);
        var texts = page.stream().map(found -> renderer.text(found.schema(), registry)).toList();
        return new RenderedList(
                page.size(),
                index -> {
                    var found = page.get(index);
                    var json = renderer.of(found, texts.get(index));
                    if (aliases.containsKey(found.subject())) {
                        json.put("aliases", aliases.get(found.subject()));
                    }
                    if (!associations.getOrDefault(found.subject(), List.of()).isEmpty()) {
                        json.put("associations", associations.get(found.subject()));
                    }
                    return json;
                });
    }
}
