package io.moldau.cli.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.config.SettingSources;
import io.moldau.broker.net.BoundListener;
import java.util.HashMap;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The connection options in the example commands of the startup banner.
class ExampleClientArgsTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "SASL_SSL://:1,PLAINTEXT://:2 | x=y | -b localhost:2",
                "SSL://:1                     | x=y | -b localhost:1 --trust ca.pem",
                "SSL://:1 | ssl.client.auth=required | -b localhost:1 --command-config"
                        + " client.properties",
                "SASL_SSL://:1 | x=y | -b localhost:1 --trust ca.pem --user NAME",
                "SASL_SSL://:1 | sasl.enabled.mechanisms=SCRAM-SHA-512 | -b localhost:1 --trust"
                        + " ca.pem --user NAME",
                "SASL_PLAINTEXT://:1 | sasl.enabled.mechanisms=PLAIN | -b localhost:1 --user NAME"
                        + " -X sasl.mechanism=PLAIN",
            })
    void usesTheOptionsOfTheSimplestListener(String listeners, String setting, String options) {
        // given
        var settings = new HashMap<String, String>();
        settings.put("listeners", listeners);
        settings.put(setting.split("=", -1)[0], setting.split("=", -1)[1]);
        var config = BrokerConfig.load(SettingSources.of(settings));
        List<BoundListener> bound =
                config.listeners().stream()
                        .map(spec -> new BoundListener(spec.name(), "", spec.port()))
                        .toList();

        // when
        var line = ExampleClientArgs.options(config, bound);

        // then
        assertThat(line).isEqualTo(options);
    }
}
