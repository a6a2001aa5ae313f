package io.moldau.broker.admin.route;

import io.moldau.broker.admin.json.JsonSchemas;
import io.moldau.broker.admin.json.JsonType;
import io.moldau.broker.admin.model.ApiError;
import io.moldau.broker.text.Json;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/// Describes the route table as an OpenAPI 3.1 document.
public final class OpenApi {
    private final JsonSchemas schemas = new JsonSchemas();

    private OpenApi() {}

    public static String document() {
        return Json.of(new OpenApi().build());
    }

    private Map<String, Object> build() {
        var paths = new LinkedHashMap<String, Map<String, Object>>();
        for (var route : ApiRoutes.all()) {
            paths.computeIfAbsent(route.path(), _ -> new LinkedHashMap<>())
                    .put(route.method().toLowerCase(Locale.ROOT), operation(route));
        }
        var schemes =
                object(
                        "password", object("type", "http", "scheme", "basic"),
                        "token", object("type", "http", "scheme", "bearer"),
                        "kerberos", object("type", "http", "scheme", "negotiate"),
                        "certificate", object("type", "mutualTLS"));
        return object(
                "openapi", "3.1.0",
                "info", object("title", "Moldau admin API", "version", "1"),
                // Relative to this document, so that it is also valid under a path prefix.
                "servers", List.of(Map.of("url", ".")),
                "security", schemes.keySet().stream().map(name -> Map.of(name, List.of())).toList(),
                "paths", paths,
                "components", object("securitySchemes", schemes, "schemas", schemas.components()));
    }

    private Map<String, Object> operation(ApiRoute<?, ?> route) {
        var parameters = new ArrayList<>();
        addParameters(route, route.request(), parameters);
        var content =
                route.response() == null
                        ? Map.of("*/*", Map.of())
                        : json(schemas.of(route.response()));
        var operation =
                object(
                        "summary",
                        route.summary(),
                        "description",
                        "Permission: " + route.permission().description() + ".",
                        "parameters",
                        parameters,
                        "responses",
                        object(
                                "200", object("description", "Success", "content", content),
                                "default",
                                        object(
                                                "description",
                                                "Error",
                                                "content",
                                                json(schemas.of(JsonType.of(ApiError.class))))));
        if (route.hasBody()) {
            var fields =
                    route.request().fields().stream()
                            .filter(field -> !route.isInPath(field.name()))
                            .toList();
            operation.put(
                    "requestBody",
                    Map.of("content", json(schemas.object(fields, JsonType.Field::isRequired))));
        }
        if (route.permission() instanceof Permission.None) {
            operation.put("security", List.of());
        }
        return operation;
    }

    private void addParameters(
            ApiRoute<?, ?> route, JsonType.Struct type, List<Object> parameters) {
        for (var field : type.fields()) {
            boolean isInPath = route.isInPath(field.name());
            if (route.hasBody() && !isInPath) {
                continue;
            }
            if (field.type() instanceof JsonType.Struct nested) {
                addParameters(route, nested, parameters);
            } else {
                parameters.add(
                        object(
                                "name",
                                field.name(),
                                "in",
                                isInPath ? "path" : "query",
                                "required",
                                field.isRequired(),
                                "schema",
                                schemas.of(field.type())));
            }
        }
    }

    private static Map<String, Object> json(Map<String, Object> schema) {
        return Map.of("application/json", Map.of("schema", schema));
    }

    private static Map<String, Object> object(Object... keysAndValues) {
        var object = new LinkedHashMap<String, Object>();
        for (int i = 0; i < keysAndValues.length; i += 2) {
            object.put((String) keysAndValues[i], keysAndValues[i + 1]);
        }
        return object;
    }
}
