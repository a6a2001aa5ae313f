package io.moldau.broker.link.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class SourceConfigTest {
    @Test
    void linkCannotUseTheStoresOrConfigProvidersOfANode() {
        assertThat(List.of("ssl.keystore.location", "ssl.truststore.location", "config.providers"))
                .noneMatch(SourceConfig::isSupported);
        assertThat(List.of("ssl.keystore.key", "ssl.truststore.certificates"))
                .allMatch(SourceConfig::isSupported);
    }
}
