package io.moldau.broker.config;

import io.moldau.broker.config.definition.ClusterSettingParser;
import io.moldau.broker.config.definition.NodeSettings;
import io.moldau.broker.setting.InvalidSettingException;
import io.moldau.env.HostPort;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/// The controllers that Kafka's KRaft settings name.
///
/// @param setting [#VOTERS] if it is set, otherwise [#BOOTSTRAP_SERVERS]
/// @param addresses not empty, without duplicates
/// @param voters by node id; empty for [#BOOTSTRAP_SERVERS], which may name any subset of the
///   controllers
record ControllerAddresses(
        String setting, List<HostPort> addresses, Map<Integer, HostPort> voters) {
    static final String VOTERS = "controller.quorum.voters";
    static final String BOOTSTRAP_SERVERS = "controller.quorum.bootstrap.servers";

    private static final int NO_PORT = -1;
    private static final Pattern VOTER = Pattern.compile("(\\d{1,9})@(.+)");
    private static final Pattern SCHEME = Pattern.compile("^[\\w%.-]*://");

    /// @return empty if neither setting is set
    /// @throws InvalidSettingException if an entry is malformed
    static Optional<ControllerAddresses> of(SettingValues settings) {
        var voters = voters(settings.getList(NodeSettings.CONTROLLER_QUORUM_VOTERS));
        if (!voters.isEmpty()) {
            var addresses = voters.values().stream().distinct().toList();
            return Optional.of(new ControllerAddresses(VOTERS, addresses, voters));
        }
        var servers =
                settings.getList(NodeSettings.CONTROLLER_QUORUM_BOOTSTRAP_SERVERS).stream()
                        .filter(entry -> !entry.isBlank())
                        .map(ControllerAddresses::bootstrapServer)
                        .distinct()
                        .toList();
        return servers.isEmpty()
                ? Optional.empty()
                : Optional.of(new ControllerAddresses(BOOTSTRAP_SERVERS, servers, Map.of()));
    }

    private static Map<Integer, HostPort> voters(List<String> entries) {
        Map<Integer, HostPort> voters = new LinkedHashMap<>();
        for (String entry : entries) {
            if (entry.isBlank()) {
                continue;
            }
            var parts = VOTER.matcher(entry);
            var address =
                    (parts.matches() ? address(parts.group(2)) : Optional.<HostPort>empty())
                            .orElseThrow(() -> malformed(VOTERS, entry, "ID@HOST:PORT"));
            if (voters.put(Integer.parseInt(parts.group(1)), address) != null) {
                throw new InvalidSettingException(
                        "%s names node %s twice; give each voter its own id."
                                .formatted(VOTERS, parts.group(1)));
            }
        }
        return voters;
    }

    private static HostPort bootstrapServer(String entry) {
        return address(entry).orElseThrow(() -> malformed(BOOTSTRAP_SERVERS, entry, "HOST:PORT"));
    }

    private static Optional<HostPort> address(String text) {
        return ClusterSettingParser.parse(SCHEME.matcher(text).replaceFirst(""), NO_PORT)
                .filter(address -> address.port() != NO_PORT && !address.host().isEmpty());
    }

    private static InvalidSettingException malformed(String setting, String entry, String form) {
        return new InvalidSettingException(
                "%s has the invalid entry '%s'; write each entry as %s."
                        .formatted(setting, entry, form));
    }

    /// Returns the entry for this node, if the settings alone identify it. No name is resolved.
    Optional<HostPort> localAddress(ConfiguredNode node) {
        if (node.role() == NodeRole.BROKER) {
            return Optional.empty();
        }
        if (!voters.isEmpty() && node.nodeId() >= 0) {
            return Optional.ofNullable(voters.get(node.nodeId()));
        }
        return node.controllerListeners().stream()
                .limit(1)
                .flatMap(listener -> addresses.stream().filter(at -> reaches(at, listener, node)))
                .findFirst();
    }

    /// Returns true if this node is the only listed controller.
    boolean namesOnlySelf(ConfiguredNode node) {
        return addresses.size() == 1 && voters.size() <= 1 && localAddress(node).isPresent();
    }

    private static boolean reaches(HostPort address, ListenerSpec listener, ConfiguredNode node) {
        if (address.port() != listener.port()) {
            return false;
        }
        if (address.host().equalsIgnoreCase(listener.host()) || advertises(listener, address)) {
            return true;
        }
        return HostPort.isWildcard(listener.host())
                && (isLocalOnly(address.host())
                        || node.listeners().stream().anyMatch(other -> advertises(other, address)));
    }

    private static boolean advertises(ListenerSpec listener, HostPort address) {
        return listener.advertised()
                .filter(advertised -> advertised.host().equalsIgnoreCase(address.host()))
                .isPresent();
    }

    /// Returns true if `host` always refers to the local machine.
    static boolean isLocalOnly(String host) {
        return HostPort.isWildcard(host) || HostPort.isLoopback(host);
    }
}
