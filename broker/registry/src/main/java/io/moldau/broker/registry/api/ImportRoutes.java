package io.moldau.broker.registry.api;

import io.moldau.broker.registry.subject.ImportCheck;
import io.moldau.broker.registry.subject.RegistryException;
import io.moldau.metadata.schema.Contexts;
import io.moldau.proto.registry.Settings;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/// The routes that only Moldau has, for `moldau schemas import`.
@NullMarked
final class ImportRoutes {
    private ImportRoutes() {}

    static void addTo(RouteTable routes) {
        routes.add("PUT /schemas/max-id", ImportRoutes::reserveIds);
        routes.add("POST /import-check", ImportRoutes::checkLimits);
        routes.add("POST /import-check/{subject}", ImportRoutes::checkSubject);
        routes.add("POST /import-check/{subject}/versions", ImportRoutes::checkVersion);
    }

    /// An import reserves the IDs that it does not copy.
    private static Object reserveIds(Request request) {
        var id = request.json(Set.of("maxId")).path("maxId");
        if (!id.isInt()) {
            throw new RegistryException(
                    400, "The body needs the field maxId, with a number of 32 bits.");
        }
        var context = Contexts.of(request.scopeOfId());
        request.store().reserveIds(context, id.asInt(), request.access());
        return Map.of("maxId", request.store().current().nextId(context) - 1);
    }

    private static ImportCheck check(Request request) {
        return new ImportCheck(request.store(), request.access());
    }

    private static Object checkLimits(Request request) {
        var json = request.json(Set.of("entries", "chars"));
        check(request).checkLimits(json.path("entries").asInt(), json.path("chars").asLong());
        return Map.of();
    }

    private static Object checkSubject(Request request) {
        var config = ConfigJson.parse(request.json(ConfigJson.FIELDS)).apply(Settings.newBuilder());
        check(request)
                .checkSubject(
                        request.scope(),
                        config.build(),
                        request.number("added"),
                        request.flag("deletes"));
        return Map.of();
    }

    private static Object checkVersion(Request request) {
        var fields = new HashSet<>(SchemaBody.FIELDS);
        fields.add("referenced");
        var json = request.json(fields);
        var referenced = new LinkedHashMap<String, String>();
        json.path("referenced").forEachEntry((name, text) -> referenced.put(name, text.asText()));
        check(request)
                .checkVersion(
                        request.subject(),
                        SchemaBody.parse(request, json, true),
                        referenced,
                        request.flag("force"));
        return Map.of();
    }
}
