package io.moldau.broker.registry.api;

import io.moldau.broker.registry.subject.RegistryException;
import io.moldau.broker.registry.subject.SchemaReader;
import io.moldau.broker.registry.subject.SchemaReader.Found;
import io.moldau.metadata.schema.SubjectVersion;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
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
        routes.add("PUT /schemas/max-id", SchemaRoutes::reserveIds);
        routes.add("GET /schemas/types", _ -> List.of("JSON", "PROTOBUF", "AVRO"));
        routes.add(
                "GET /schemas/ids/{id}",
                request -> render(request, request.reader().byId(request.id())));
        routes.add(
                "GET /schemas/ids/{id}/schema",
                request -> {
                    var found = request.reader().byId(request.id());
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
                request -> render(request, request.reader().byGuid(request.guid())));
        routes.add(
                "GET /schemas/guids/{guid}/ids",
                request ->
                        request.reader().idsOf(request.guid()).stream()
                                .map(id -> new TreeMap<>(Map.of("context", ".", "id", id)))
                                .toList());
    }

    /// Not a route of Confluent's API. An import reserves the IDs that it does not copy.
    private static Object reserveIds(Request request) {
        var id = request.json(Set.of("maxId")).path("maxId");
        if (!id.isInt()) {
            throw new RegistryException(
                    400, "The body needs the field maxId, with a number of 32 bits.");
        }
        request.store().reserveIds(id.asInt(), request.access());
        return Map.of("maxId", request.store().current().nextId() - 1);
    }

    private static Stream<SubjectVersion> uses(Request request) {
        return request.reader().uses(request.id(), request.flag("deleted")).stream();
    }

    private static Object render(Request request, SchemaReader.Identified found) {
        var json = new SchemaJson(request).of(found.schema(), found.registry());
        if (request.flag("fetchMaxId")) {
            json.put("maxId", request.store().current().nextId() - 1);
        }
        return json;
    }

    private static Object list(Request request) {
        var registry = request.store().current();
        var all =
                request.reader().subjects(registry, request.subjectPrefix()).stream()
                        .flatMap(subject -> {
                            var versions = subject.versions(request.flag("deleted"));
                            return versions.stream()
                                    .skip(
                                            request.flag("latestOnly")
                                                    ? Math.max(0, versions.size() - 1)
                                                    : 0)
                                    .map(version -> new Found(registry, subject.name(), version));
                        });
        return request.page(all, LISTED_MAX).stream().map(new SchemaJson(request)::of).toList();
    }
}
