package io.moldau.broker.registry.api;

import io.moldau.broker.registry.subject.RegistryError;
import io.moldau.metadata.schema.Contexts;
import io.moldau.proto.registry.Mode;
import io.moldau.proto.registry.Settings;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/// The routes under `/config` and `/mode`.
@NullMarked
final class SettingRoutes {
    private SettingRoutes() {}

    static void addTo(RouteTable routes) {
        for (var suffix : List.of("", "/{subject}")) {
            routes.add("GET /config" + suffix, SettingRoutes::config);
            routes.add("PUT /config" + suffix, SettingRoutes::setConfig);
            routes.add("DELETE /config" + suffix, SettingRoutes::deleteConfig);
            routes.add("GET /mode" + suffix, SettingRoutes::mode);
            routes.add("PUT /mode" + suffix, SettingRoutes::setMode);
            routes.add("DELETE /mode" + suffix, SettingRoutes::deleteMode);
        }
    }

    private static Settings read(Request request) {
        return request.changes(request.scope()).settings(request.flag("defaultToGlobal"));
    }

    /// These two always have a level and a mode: without their own, the inherited ones.
    private static boolean isGlobal(Request request) {
        return request.scope().equals(Contexts.DEFAULT) || request.scope().equals(Contexts.ROOT);
    }

    private static Settings effective(Request request) {
        return request.changes(request.scope()).settings(true);
    }

    private static Object config(Request request) {
        var settings = read(request).toBuilder();
        if (request.flag("defaultToGlobal") && !settings.getNormalize()) {
            settings.clearNormalize();
        }
        return config(settings, request, RegistryError.NO_SUBJECT_CONFIG);
    }

    private static Object config(
            Settings.Builder settings, Request request, RegistryError absence) {
        if (isGlobal(request) && !settings.hasCompatibility()) {
            settings.setCompatibility(effective(request).getCompatibility());
        }
        var json = ConfigJson.of(settings.build(), ConfigJson.READ_LEVEL);
        if (json.isEmpty()) {
            throw absence.with(
                    "Subject '%s' has no configuration of its own.".formatted(request.scope()));
        }
        return json;
    }

    private static Object setConfig(Request request) {
        var change = ConfigJson.parse(request.json(ConfigJson.FIELDS));
        var former = request.changes(request.scope()).alterConfig(change);
        return ConfigJson.of(change.apply(former.toBuilder()).build(), ConfigJson.LEVEL);
    }

    private static Object deleteConfig(Request request) {
        var former =
                request.changes(request.scope())
                        .alterConfig(settings -> {
                            var kept =
                                    Settings.newBuilder()
                                            .addAllAssociations(settings.getAssociationsList());
                            return settings.hasMode() ? kept.setMode(settings.getMode()) : kept;
                        });
        return config(former.toBuilder(), request, RegistryError.SUBJECT_NOT_FOUND);
    }

    private static Object mode(Request request) {
        return mode(read(request), request, RegistryError.NO_SUBJECT_MODE);
    }

    private static Object mode(Settings settings, Request request, RegistryError absence) {
        if (!settings.hasMode() && !isGlobal(request)) {
            throw absence.with("Subject '%s' has no mode of its own.".formatted(request.scope()));
        }
        return Map.of(
                "mode", (settings.hasMode() ? settings : effective(request)).getMode().name());
    }

    /// A mode that is null removes the mode.
    private static Object setMode(Request request) {
        var json = request.json(Set.of("mode")).path("mode");
        var mode =
                json.isNull()
                        ? null
                        : ConfigJson.parse(json.asText(), Mode.class, RegistryError.INVALID_MODE);
        var _ = request.changes(request.scope()).alterMode(mode, request.flag("force"));
        return mode == null ? Map.of() : Map.of("mode", mode.name());
    }

    private static Object deleteMode(Request request) {
        var changes = request.changes(request.scope());
        boolean isRecursive = request.flag("recursive");
        if (isRecursive) {
            changes.clearModesOfSubjects();
        }
        var former = changes.alterMode(null, false);
        return isRecursive && !former.hasMode() && !isGlobal(request)
                ? Map.of()
                : mode(former, request, RegistryError.SUBJECT_NOT_FOUND);
    }
}
