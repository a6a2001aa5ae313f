package io.moldau.broker.jmx;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Properties;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RemoteJmxTest {
    @ParameterizedTest
    @CsvSource({
        "authenticate=false, false",
        "port=1, false",
        "port=1 authenticate=false, true",
        "port=1 authenticate=false host=0.0.0.0, true",
        "port=1 authenticate=false host=127.0.0.1, false",
        "port=1 authenticate=false ssl.need.client.auth=true, false",
        "port=1 authenticate=false ssl.need.client.auth=true ssl=false, true"
    })
    void warnsOfAnUnauthenticatedPortBeyondLoopback(String options, boolean warns) {
        var properties = new Properties();
        for (var option : options.split(" ", -1)) {
            var pair = option.split("=", 2);
            properties.setProperty("com.sun.management.jmxremote." + pair[0], pair[1]);
        }

        assertThat(RemoteJmx.warning(properties).isPresent()).isEqualTo(warns);
    }
}
