package io.moldau.broker.records.registry;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import org.junit.jupiter.api.Test;

class RegistryConfigTest {
    @Test
    void doesNotQuoteAPasswordThatContainsAComma() {
        assertThatThrownBy(() ->
                        RegistryConfig.of(
                                Map.of(RegistryConfig.URL, "https://user:secret,1@127.0.0.1")))
                .hasMessageContaining("must not contain a login")
                .hasMessageNotContaining("secret");
    }
}
