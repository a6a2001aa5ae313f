package io.moldau.broker.api;

import io.moldau.broker.config.ConfigEntry;
import io.moldau.broker.security.CertificateTerm;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigSource;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigType;

/// Reports the remaining validity of a node's certificates as read-only config entries.
/// DescribeConfigs is the only API with which any client can query a node about itself.
final class CertificateEntries {
    private static final String NAME = "certificate.days.left";

    private CertificateEntries() {}

    static List<ConfigEntry> of(List<CertificateTerm> terms) {
        return terms.stream().map(CertificateEntries::entry).toList();
    }

    private static ConfigEntry entry(CertificateTerm term) {
        var name =
                term.port().equals(CertificateTerm.BETWEEN_NODES)
                        ? "cluster.tls." + NAME
                        : "listener.name.%s.ssl.%s"
                                .formatted(term.port().toLowerCase(Locale.ROOT), NAME);
        return new ConfigEntry(
                name,
                Optional.of(Long.toString(term.daysLeft())),
                ConfigSource.DEFAULT_CONFIG,
                ConfigType.LONG,
                List.of(),
                "The number of days until the certificate presented on this port expires.",
                true,
                false);
    }
}
