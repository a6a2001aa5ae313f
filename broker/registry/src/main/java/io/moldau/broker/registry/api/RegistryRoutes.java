package io.moldau.broker.registry.api;

import io.moldau.env.BuildInfo;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/// The routes of Confluent's API: those that are served, and those that are rejected by name.
@NullMarked
final class RegistryRoutes {
    private RegistryRoutes() {}

    static RouteTable of(String clusterId) {
        var routes = new RouteTable();
        SchemaRoutes.addTo(routes);
        SubjectRoutes.addTo(routes);
        SettingRoutes.addTo(routes);
        ContextRoutes.addTo(routes);
        AssociationRoutes.addTo(routes);
        ImportRoutes.addTo(routes);
        routes.add("GET /", _ -> Map.of());
        routes.add("POST /", _ -> Map.of());
        var clusters =
                new TreeMap<>(
                        Map.of(
                                "kafka-cluster",
                                clusterId,
                                "schema-registry-cluster",
                                "schema-registry"));
        routes.add(
                "GET /v1/metadata/id",
                _ ->
                        Map.of(
                                "scope",
                                new TreeMap<>(Map.of("path", List.of(), "clusters", clusters))));
        routes.add(
                "GET /v1/metadata/version",
                _ ->
                        new TreeMap<>(
                                Map.of(
                                        "version",
                                        BuildInfo.version(),
                                        "commitId",
                                        BuildInfo.commit())));
        routes.add("GET /v1/metadata/deployment", _ -> Map.of("attributes", List.of()));
        routes.reject(
                "batches of associations",
                "POST /associations:batchGet",
                "POST /associations:batchMutate");
        routes.reject(
                "editing the tags in a schema's text",
                "POST /subjects/{subject}/versions/{version}/tags");
        routes.reject("exporters", "* /exporters");
        routes.reject("field encryption", "* /dek-registry");
        return routes;
    }
}
