package io.moldau.broker.api.config;

import io.moldau.broker.config.ConfigEntry;
import io.moldau.broker.security.CertificateValidity;
import java.util.List;
import java.util.Locale;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigType;

/// Reports the remaining validity of a node's certificates as read-only config entries.
/// DescribeConfigs is the only API with which any client can query a node about itself.
final class CertificateConfigEntries {
    private static final String NAME = "certificate.days.left";

    private CertificateConfigEntries() {}

    static List<ConfigEntry> of(List<CertificateValidity> validities) {
        return validities.stream().map(CertificateConfigEntries::entry).toList();
    }

    private static ConfigEntry entry(CertificateValidity validity) {
        var name =
                validity.port().equals(CertificateValidity.INTER_NODE_PORT)
                        ? "cluster.tls." + NAME
                        : "listener.name.%s.ssl.%s"
                                .formatted(validity.port().toLowerCase(Locale.ROOT), NAME);
        return ConfigEntry.informational(
                name,
                Long.toString(validity.daysLeft()),
                ConfigType.LONG,
                "The number of days until the certificate presented on this port expires.");
    }
}
