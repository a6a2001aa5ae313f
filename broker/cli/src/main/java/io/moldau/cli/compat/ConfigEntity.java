package io.moldau.cli.compat;

import io.moldau.cli.common.CliException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// An entity that the options of `kafka-configs` select.
///
/// @param type a value of `--entity-type`, such as `topics`
/// @param name empty for the default entity, null for all entities of the type
record ConfigEntity(String type, @Nullable String name) {
    private static final Map<String, String> TYPES_BY_FLAG =
            Map.of(
                    "--topic", "topics",
                    "--broker", "brokers",
                    "--broker-logger", "broker-loggers",
                    "--group", "groups",
                    "--client-metrics", "client-metrics",
                    "--user", "users",
                    "--client", "clients",
                    "--ip", "ips");

    /// The n-th `--entity-name` or `--entity-default` belongs to the n-th `--entity-type`.
    static List<ConfigEntity> of(KafkaToolArgs args) {
        var entities = new ArrayList<ConfigEntity>();
        var names = args.values("--entity-name", "--entity-default").iterator();
        for (var type : args.values("--entity-type")) {
            if (!TYPES_BY_FLAG.containsValue(type)) {
                throw CliException.usage("%s is not a valid entity type.".formatted(type));
            }
            entities.add(new ConfigEntity(type, names.hasNext() ? orDefault(names.next()) : null));
        }
        if (names.hasNext()) {
            entities.add(new ConfigEntity("topics", orDefault(names.next())));
        }
        for (var flag : args.flags()) {
            var type = TYPES_BY_FLAG.get(flag.name().replaceFirst("-defaults$", ""));
            if (type != null) {
                var name = flag.name().endsWith("-defaults") ? "" : args.required(flag.name());
                entities.add(new ConfigEntity(type, name));
            }
        }
        if (entities.isEmpty()
                || (entities.size() > 1 && !entities.stream().allMatch(ConfigEntity::hasQuotas))) {
            throw CliException.usage(
                    "kafka-configs needs one --entity-type, or users and clients together.");
        }
        return entities;
    }

    private static String orDefault(@Nullable String name) {
        return name == null ? "" : name;
    }

    boolean hasQuotas() {
        return type.equals("users") || type.equals("clients") || type.equals("ips");
    }

    boolean isDefault() {
        return "".equals(name);
    }

    String singularType() {
        return type.substring(0, type.length() - 1);
    }
}
