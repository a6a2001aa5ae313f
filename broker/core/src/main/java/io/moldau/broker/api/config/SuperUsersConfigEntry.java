package io.moldau.broker.api.config;

import io.moldau.broker.config.ConfigEntry;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.UserImage;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Adds the cluster's admin users to the value of `super.users` that DescribeConfigs returns, since
/// both bypass all ACLs.
final class SuperUsersConfigEntry {
    private static final String SETTING = "super.users";

    private SuperUsersConfigEntry() {}

    static ConfigEntry withAdmins(ConfigEntry entry, ClusterImage image) {
        if (!entry.name().equals(SETTING)) {
            return entry;
        }
        var admins =
                image.users().values().stream()
                        .filter(UserImage::admin)
                        .map(user -> "User:" + user.name())
                        .sorted();
        var configured = entry.value().stream().filter(value -> !value.isBlank());
        var all = Stream.concat(configured, admins).collect(Collectors.joining(";"));
        return new ConfigEntry(
                entry.name(),
                all.isEmpty() ? entry.value() : Optional.of(all),
                entry.source(),
                entry.type(),
                entry.synonyms(),
                entry.documentation(),
                entry.readOnly(),
                entry.sensitive());
    }
}
