package io.moldau.broker.config;

import io.moldau.broker.config.definition.NetworkSettings;
import io.moldau.broker.config.definition.NodeSettings;
import io.moldau.broker.setting.InvalidSettingException;
import io.moldau.env.HostPort;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.security.auth.SecurityProtocol;

/// Parses and validates `listeners`, `advertised.listeners` and `listener.security.protocol.map`,
/// which depend on each other.
final class ListenerParser {
    private static final Pattern ENDPOINT =
            Pattern.compile("([^:/\\s]+)://((?:\\[[:.%\\w]*\\]|[^:\\[\\]\\s/]*):\\d+)");

    /// One `NAME://host:port` entry of a listener list.
    record Entry(String name, String host, int port) {}

    private ListenerParser() {}

    static List<ListenerSpec> read(SettingValues config) {
        var listeners = config.getList(NetworkSettings.LISTENERS);
        var advertised = config.getList(NetworkSettings.ADVERTISED_LISTENERS);
        var protocolMap = config.getString(NetworkSettings.LISTENER_SECURITY_PROTOCOL_MAP);
        var controllerNames = config.getList(NetworkSettings.CONTROLLER_LISTENER_NAMES);
        var role = NodeRole.of(config.getList(NodeSettings.PROCESS_ROLES));
        Set<String> controllers = new HashSet<>();
        controllerNames.forEach(name -> controllers.add(upperCase(name)));
        Map<String, Entry> bound = boundByName(listeners);
        checkPorts(bound);
        if (role == NodeRole.CONTROLLER
                && !bound.isEmpty()
                && controllers.containsAll(bound.keySet())) {
            return List.of();
        }
        Map<String, Entry> advertisedEntries = advertisedByName(advertised, bound, controllers);
        Map<String, SecurityProtocol> protocols = protocols(protocolMap);

        List<ListenerSpec> specs = new ArrayList<>();
        for (Entry entry : bound.values()) {
            if (!controllers.contains(entry.name())) {
                specs.add(spec(entry, protocolOf(entry.name(), protocols), advertisedEntries));
            }
        }
        if (specs.isEmpty()) {
            throw new InvalidSettingException(
                    "There is no client listener: listeners=%s is empty or has only controller listeners; add one such as PLAINTEXT://:9092, or set process.roles=controller."
                            .formatted(String.join(",", listeners)));
        }
        return List.copyOf(specs);
    }

    /// Returns the controller listeners that this node binds, in the configured order.
    static List<ListenerSpec> readControllers(SettingValues config) {
        var listeners = config.getList(NetworkSettings.LISTENERS);
        var advertised = config.getList(NetworkSettings.ADVERTISED_LISTENERS);
        var protocolMap = config.getString(NetworkSettings.LISTENER_SECURITY_PROTOCOL_MAP);
        var controllerNames = config.getList(NetworkSettings.CONTROLLER_LISTENER_NAMES);
        List<String> names = controllerNames.stream().map(ListenerParser::upperCase).toList();
        Map<String, Entry> bound = boundByName(listeners);
        // A controller may share advertised.listeners with the brokers.
        List<String> controllerAdvertised =
                advertised.stream()
                        .filter(text -> names.contains(parse("advertised.listeners", text).name()))
                        .toList();
        Map<String, Entry> advertisedEntries =
                advertisedByName(controllerAdvertised, bound, Set.copyOf(names));
        return names.stream()
                .filter(bound::containsKey)
                .map(name ->
                        spec(
                                bound.get(name),
                                controllerProtocol(name, protocolMap),
                                advertisedEntries))
                .toList();
    }

    /// As in Kafka, a controller listener that is not in the map uses `PLAINTEXT`.
    static SecurityProtocol controllerProtocol(String listener, String protocolMap) {
        String name = upperCase(listener);
        Map<String, SecurityProtocol> protocols = protocols(protocolMap);
        return protocols.containsKey(name) || SecurityProtocol.names().contains(name)
                ? protocolOf(name, protocols)
                : SecurityProtocol.PLAINTEXT;
    }

    private static ListenerSpec spec(
            Entry entry, SecurityProtocol protocol, Map<String, Entry> advertisedEntries) {
        Optional<HostPort> advertised =
                Optional.ofNullable(advertisedEntries.get(entry.name()))
                        .map(advertisedEntry ->
                                new HostPort(advertisedEntry.host(), advertisedEntry.port()));
        return new ListenerSpec(entry.name(), protocol, entry.host(), entry.port(), advertised);
    }

    private static Map<String, Entry> boundByName(List<String> listeners) {
        Map<String, Entry> byName = new LinkedHashMap<>();
        for (String text : listeners) {
            Entry entry = parse("listeners", text);
            if (byName.putIfAbsent(entry.name(), entry) != null) {
                throw new InvalidSettingException(
                        "listeners names %s twice; each listener needs a unique name."
                                .formatted(entry.name()));
            }
        }
        return byName;
    }

    private static void checkPorts(Map<String, Entry> bound) {
        var ports = new PortConflicts();
        for (Entry entry : bound.values()) {
            var other = ports.register(entry.name(), new HostPort(entry.host(), entry.port()));
            if (other.isPresent()) {
                throw new InvalidSettingException(
                        "listeners assigns port %s to both %s and %s; each listener needs its own port."
                                .formatted(entry.port(), other.get(), entry.name()));
            }
        }
    }

    private static Map<String, Entry> advertisedByName(
            List<String> advertised, Map<String, Entry> bound, Set<String> controllers) {
        Map<String, Entry> byName = new LinkedHashMap<>();
        for (String text : advertised) {
            Entry entry = parse("advertised.listeners", text);
            if (HostPort.isWildcard(entry.host()) && !entry.host().isEmpty()) {
                throw new InvalidSettingException(
                        "advertised.listeners cannot be %s: clients cannot connect to a wildcard address; use a host name or address that they can reach."
                                .formatted(text));
            }
            if (byName.putIfAbsent(entry.name(), entry) != null) {
                throw new InvalidSettingException(
                        "advertised.listeners names " + entry.name() + " twice.");
            }
            if (!bound.containsKey(entry.name()) && !controllers.contains(entry.name())) {
                throw new InvalidSettingException(
                        "advertised.listeners names %s, which is not in listeners; listeners has %s."
                                .formatted(entry.name(), String.join(", ", bound.keySet())));
            }
        }
        // An empty host is equivalent to having no advertised address.
        byName.values().removeIf(entry -> entry.host().isEmpty());
        return byName;
    }

    private static Map<String, SecurityProtocol> protocols(String map) {
        Map<String, SecurityProtocol> protocols = new HashMap<>();
        for (String pair : map.split(",", -1)) {
            if (pair.isBlank()) {
                continue;
            }
            int colon = pair.lastIndexOf(':');
            String protocol = pair.substring(colon + 1).strip();
            if (colon < 1 || !SecurityProtocol.names().contains(upperCase(protocol))) {
                throw new InvalidSettingException(
                        "listener.security.protocol.map has the invalid entry %s: an entry is NAME:PROTOCOL, and the protocols are %s."
                                .formatted(
                                        pair.strip(), String.join(", ", SecurityProtocol.names())));
            }
            protocols.put(
                    upperCase(pair.substring(0, colon).strip()),
                    SecurityProtocol.forName(upperCase(protocol)));
        }
        return protocols;
    }

    private static SecurityProtocol protocolOf(
            String name, Map<String, SecurityProtocol> protocols) {
        SecurityProtocol mapped = protocols.get(name);
        if (mapped != null) {
            return mapped;
        }
        if (SecurityProtocol.names().contains(name)) {
            return SecurityProtocol.forName(name);
        }
        throw new InvalidSettingException(
                "Listener %s has no security protocol: add %s:PLAINTEXT to listener.security.protocol.map."
                        .formatted(name, name));
    }

    static Entry parse(String setting, String text) {
        Matcher parts = ENDPOINT.matcher(text.strip());
        if (!parts.matches()) {
            throw invalidEntry(setting, text);
        }
        try {
            var address = HostPort.parse(parts.group(2));
            return new Entry(upperCase(parts.group(1)), address.host(), address.port());
        } catch (IllegalArgumentException _) {
            throw invalidEntry(setting, text);
        }
    }

    private static InvalidSettingException invalidEntry(String setting, String text) {
        return new InvalidSettingException(
                "%s has the invalid entry '%s': the format is NAME://host:port, such as PLAINTEXT://:9092."
                        .formatted(setting, text));
    }

    private static String upperCase(String name) {
        return name.toUpperCase(Locale.ROOT);
    }
}
