package io.moldau.broker.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.cli.Main;
import io.moldau.cli.TestCommands;
import io.moldau.cli.common.CliSession;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.ConfigEntry.ConfigSynonym;
import org.apache.kafka.clients.admin.DescribeConfigsOptions;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A login or a token in the URL of a setting is never shown.
class UrlLoginTest {
    private static final String ENDPOINT = "otel.exporter.otlp.endpoint";

    @TempDir Path data;

    private String check(String setting, String format) {
        var output = new ByteArrayOutputStream();
        var session =
                new CliSession(
                        InputStream.nullInputStream(),
                        TestCommands.printingTo(output),
                        TestCommands.printingTo(output),
                        false);
        Main.run(
                session, "check", "--values-only", "--data=" + data, "--override", setting, format);
        session.out().flush();
        session.err().flush();
        return output.toString(StandardCharsets.UTF_8);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                ENDPOINT + "=http://ann:hunter2@127.0.0.1:4318",
                ENDPOINT + "=http://ann:1/a hunter2@127.0.0.1:4318",
                ENDPOINT + "=ann:hunter2@127.0.0.1:4318",
                "otel.exporter.otlp.metrics.endpoint=http://127.0.0.1/v1?token=hunter2",
                "sasl.oauthbearer.jwks.endpoint.url=https://ann:hunter2@127.0.0.1/keys",
                "schema.registry.url=http://127.0.0.1,http://ann:hunter2@127.0.0.2",
                "schema.registry.url=http://127.0.0.1?key=hunter2",
                "remote.storage.url=s3://key:a/hunter2@bucket",
                "remote.storage.s3.endpoint=http://key:hunter2@127.0.0.1"
            })
    void checkHidesIt(String setting) {
        for (var format : List.of("--format=table", "--format=json")) {
            assertThat(check(setting, format))
                    .contains(setting.substring(0, setting.indexOf('=')))
                    .doesNotContain("hunter2");
        }
    }

    @Test
    void describeConfigsHidesItInTheValueAndItsSynonyms() throws Exception {
        var settings =
                Map.of(
                        ENDPOINT,
                        "http://ann:hunter2@127.0.0.1:4318",
                        "otel.metrics.exporter",
                        "none");
        try (var node = DataFixture.start(settings, data);
                var admin = DataFixture.admin(node)) {
            var broker = new ConfigResource(ConfigResource.Type.BROKER, "" + node.nodeId());
            var options = new DescribeConfigsOptions().includeSynonyms(true);

            var entry =
                    admin.describeConfigs(List.of(broker), options)
                            .all()
                            .get()
                            .get(broker)
                            .get(ENDPOINT);

            assertThat(entry.value()).isEqualTo("http://[hidden]@127.0.0.1:4318");
            assertThat(entry.synonyms())
                    .extracting(ConfigSynonym::value)
                    .containsExactly(entry.value());
        }
    }
}
