package io.moldau.broker.registry.api;

import static io.moldau.broker.records.value.CodecException.quote;

import io.moldau.broker.registry.subject.RegistryError;
import io.moldau.metadata.schema.SchemasImage;
import io.moldau.proto.registry.Compatibility;
import io.moldau.proto.registry.Mode;
import io.moldau.proto.registry.Settings;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/// The routes under `/config` and `/mode`.
@NullMarked
final class SettingRoutes {
    private SettingRoutes() {}

    static void addTo(RouteTable routes) {
        for (var suffix : List.of("", "/{subject}")) {
            routes.add("GET /config" + suffix, request -> config(read(request), request));
            routes.add("PUT /config" + suffix, SettingRoutes::setConfig);
            routes.add("DELETE /config" + suffix, SettingRoutes::deleteConfig);
            routes.add("GET /mode" + suffix, request -> mode(read(request), request));
            routes.add("PUT /mode" + suffix, SettingRoutes::setMode);
            routes.add(
                    "DELETE /mode" + suffix,
                    request ->
                            mode(
                                    request.changes(request.subjectOrGlobal())
                                            .alterMode(null, false),
                                    request));
        }
    }

    private static Settings read(Request request) {
        return request.changes(request.subjectOrGlobal()).settings(request.flag("defaultToGlobal"));
    }

    private static Object config(Settings settings, Request request) {
        boolean isGlobal = request.subjectOrGlobal().equals(SchemasImage.GLOBAL);
        if (!isGlobal && !settings.hasCompatibility() && !settings.hasNormalize()) {
            throw RegistryError.NO_SUBJECT_CONFIG.with(
                    "Subject '%s' has no compatibility level of its own."
                            .formatted(request.subject()));
        }
        var json = new LinkedHashMap<String, Object>();
        if (isGlobal || settings.hasCompatibility()) {
            json.put("compatibilityLevel", settings.getCompatibility().name());
        }
        if (settings.getNormalize()
                || (settings.hasNormalize() && !request.flag("defaultToGlobal"))) {
            json.put("normalize", settings.getNormalize());
        }
        return json;
    }

    /// Some clients send back the name that they have read.
    private static Object setConfig(Request request) {
        var json =
                request.json(Set.of("compatibility", "compatibilityLevel", "normalize", "alias"));
        Request.rejectUnlessEmpty(json, "alias");
        var changed = Settings.newBuilder();
        var response = new LinkedHashMap<String, Object>();
        var level =
                json.path(json.hasNonNull("compatibility") ? "compatibility" : "compatibilityLevel")
                        .asText("");
        if (!level.isEmpty() || !json.path("normalize").isBoolean()) {
            changed.setCompatibility(
                    parse(level, Compatibility.class, RegistryError.INVALID_COMPATIBILITY));
            response.put("compatibility", changed.getCompatibility().name());
        }
        if (json.path("normalize").isBoolean()) {
            changed.setNormalize(json.get("normalize").asBoolean());
            response.put("normalize", changed.getNormalize());
        }
        var _ =
                request.changes(request.subjectOrGlobal())
                        .alterConfig(settings -> settings.mergeFrom(changed.build()));
        return response;
    }

    private static Object deleteConfig(Request request) {
        var subject = request.subjectOrGlobal();
        var former =
                request.changes(subject)
                        .alterConfig(settings -> settings.clearCompatibility().clearNormalize());
        if (!subject.equals(SchemasImage.GLOBAL)
                && !former.hasCompatibility()
                && !former.hasNormalize()) {
            throw RegistryError.SUBJECT_NOT_FOUND.with(
                    "Subject '%s' has no configuration of its own.".formatted(subject));
        }
        return config(former, request);
    }

    private static Object mode(Settings settings, Request request) {
        if (!settings.hasMode() && !request.subjectOrGlobal().equals(SchemasImage.GLOBAL)) {
            throw RegistryError.NO_SUBJECT_MODE.with(
                    "Subject '%s' has no mode of its own.".formatted(request.subject()));
        }
        return Map.of("mode", settings.getMode().name());
    }

    private static Object setMode(Request request) {
        var mode =
                parse(
                        request.json(Set.of("mode")).path("mode").asText(""),
                        Mode.class,
                        RegistryError.INVALID_MODE);
        var _ = request.changes(request.subjectOrGlobal()).alterMode(mode, request.flag("force"));
        return Map.of("mode", mode.name());
    }

    private static <E extends Enum<E>> E parse(String text, Class<E> type, RegistryError error) {
        var known =
                Stream.of(type.getEnumConstants())
                        .filter(each -> !each.name().equals("UNRECOGNIZED"))
                        .toList();
        return known.stream()
                .filter(each -> each.name().equalsIgnoreCase(text))
                .findAny()
                .orElseThrow(() ->
                        error.with(
                                "%s is not one of %s."
                                        .formatted(
                                                quote(text),
                                                known.stream()
                                                        .map(Enum::name)
                                                        .collect(Collectors.joining(", ")))));
    }
}
