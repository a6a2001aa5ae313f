package io.moldau.broker.registry.api;

import io.moldau.broker.registry.subject.RegistryError;
import io.moldau.broker.registry.subject.RegistryException;
import io.moldau.broker.registry.subject.SchemaReader.Found;
import io.moldau.broker.registry.subject.SubjectNames;
import io.moldau.metadata.schema.SubjectImage;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// The routes under `/subjects` and `/compatibility`.
@NullMarked
final class SubjectRoutes {
    private SubjectRoutes() {}

    static void addTo(RouteTable routes) {
        routes.add("GET /subjects", SubjectRoutes::subjects);
        routes.add(
                "POST /subjects/{subject}",
                request ->
                        new SchemaJson(request)
                                .of(
                                        SchemaBody.registrar(request, false)
                                                .lookUp(request.flag("deleted"))));
        routes.add(
                "DELETE /subjects/{subject}",
                request ->
                        request.changes(request.subject())
                                .deleteSubject(request.flag("permanent")));
        routes.add("GET /subjects/{subject}/metadata", SubjectRoutes::withMetadata);
        routes.add("GET /subjects/{subject}/versions", SubjectRoutes::versions);
        routes.add("POST /subjects/{subject}/versions", SubjectRoutes::register);
        routes.add(
                "GET /subjects/{subject}/versions/{version}",
                request -> new SchemaJson(request).of(version(request)));
        routes.add(
                "DELETE /subjects/{subject}/versions/{version}",
                request ->
                        request.changes(request.subject())
                                .deleteVersion(request.version(), request.flag("permanent")));
        routes.add(
                "GET /subjects/{subject}/versions/{version}/schema",
                request -> {
                    var found = version(request);
                    return new SchemaJson(request).text(found.schema(), found.registry());
                });
        routes.add(
                "GET /subjects/{subject}/versions/{version}/referencedby",
                request ->
                        request.page(
                                request
                                        .reader()
                                        .referrers(
                                                request.subject(),
                                                request.version(),
                                                request.flag("deleted"))
                                        .stream()));
        routes.add(
                "POST /compatibility/subjects/{subject}/versions", request -> check(request, null));
        routes.add(
                "POST /compatibility/subjects/{subject}/versions/{version}",
                request -> check(request, request.version()));
    }

    private static Found version(Request request) {
        return request.reader()
                .version(request.subject(), request.version(), request.flag("deleted"));
    }

    private static Object withMetadata(Request request) {
        var names = request.query().all("key");
        var values = request.query().all("value");
        var properties = new HashMap<String, String>();
        for (int i = 0; i < Math.min(names.size(), values.size()); i++) {
            properties.put(names.get(i), values.get(i));
        }
        return new SchemaJson(request)
                .of(
                        request.reader()
                                .withMetadata(
                                        request.subject(), properties, request.flag("deleted")));
    }

    /// Only Moldau has `withSettings`, with which an export finds the subjects without versions.
    private static Object subjects(Request request) {
        var subjects =
                request.reader()
                        .subjects(
                                request.store().current(),
                                request.subjectPrefix(SubjectNames.ALL_CONTEXTS),
                                request.flag("withSettings"));
        return request.page(
                subjects.stream()
                        .filter(each ->
                                request.flag("deletedOnly")
                                        ? each.latest() == null
                                        : each.latest() != null || request.flag("deleted"))
                        .map(SubjectImage::name));
    }

    private static Object versions(Request request) {
        boolean onlyDeleted = request.flag("deletedOnly");
        boolean negates = request.flag("deletedAsNegative");
        var versions =
                request.reader()
                        .versions(
                                request.subject(),
                                request.flag("deleted") || onlyDeleted || negates);
        return request.page(
                versions.stream()
                        .filter(each -> each.deleted() || !onlyDeleted)
                        .map(each -> each.deleted() && negates ? -each.number() : each.number()));
    }

    private static Object register(Request request) {
        var registrar = SchemaBody.registrar(request, true);
        var registered = registrar.register(request.flag("force"));
        var json = new LinkedHashMap<String, Object>();
        json.put("id", registered.schema().id());
        if (request.acceptsNewFields()) {
            json.put("version", registered.version());
            json.putAll(
                    new SchemaJson(request)
                            .ofRegistered(
                                    registered.schema(),
                                    registered.registry(),
                                    registrar.request().text()));
        }
        return json;
    }

    private static Object check(Request request, @Nullable Integer version) {
        List<String> problems;
        try {
            problems = SchemaBody.registrar(request, false).check(version);
        } catch (RegistryException rejection) {
            if (!request.flag("verbose")
                    || !RegistryError.INVALID_SCHEMA.matches(rejection)
                    || request.store().mayLag()) {
                throw rejection;
            }
            problems = List.of(String.valueOf(rejection.getMessage()));
        }
        var json = new LinkedHashMap<String, Object>();
        json.put("is_compatible", problems.isEmpty());
        if (request.flag("verbose")) {
            json.put("messages", problems);
        }
        return json;
    }
}
