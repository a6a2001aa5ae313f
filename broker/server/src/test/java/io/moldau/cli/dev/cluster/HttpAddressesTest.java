package io.moldau.cli.dev.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

class HttpAddressesTest {
    @Test
    void eachNodeHasTheNextAdminPort() {
        var admin = HttpAddresses.ofAdmin(Map.of("admin.listen", ":7000"), 3, port -> port);

        assertThat(admin.settingsOf(3)).containsEntry("admin.listen", ":7002");
        assertThat(admin.firstUrl()).contains("http://localhost:7000");
    }

    @Test
    void aDisabledEndpointHasNoUrl() {
        var admin = HttpAddresses.ofAdmin(Map.of("admin.listen", "none"), 3, port -> port);

        assertThat(admin.settingsOf(1)).isEmpty();
        assertThat(admin.firstUrl()).isEmpty();
    }
}
