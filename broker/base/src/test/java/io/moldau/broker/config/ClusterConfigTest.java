package io.moldau.broker.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.config.definition.ClusterSettings;
import io.moldau.broker.setting.InvalidSettingException;
import io.moldau.env.HostPort;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClusterConfigTest {
    private static ClusterConfig cluster(String... keysAndValues) {
        return BrokerConfig.load(SettingSources.of(pairs(keysAndValues))).cluster();
    }

    private static ClusterConfig inContainer(String... keysAndValues) {
        return BrokerConfig.load(new SettingSources(Map.of(), pairs(keysAndValues), Map.of()))
                .cluster();
    }

    private static Map<String, String> pairs(String... keysAndValues) {
        var pairs = new HashMap<String, String>();
        for (int i = 0; i < keysAndValues.length; i += 2) {
            pairs.put(keysAndValues[i], keysAndValues[i + 1]);
        }
        return pairs;
    }

    @Test
    void nodeWithoutPeersBindsTheHostOfItsClientListener() {
        var cluster = cluster("listeners", "PLAINTEXT://10.1.2.3:9092");

        assertThat(cluster.listen()).isEqualTo(new HostPort("10.1.2.3", 9094));
        assertThat(cluster.listenRequired()).isFalse();
        assertThat(cluster.join()).isEmpty();
        assertThat(cluster.admin()).contains(new HostPort("127.0.0.1", 9644));
        assertThat(cluster.adminRequired()).isFalse();
    }

    @ParameterizedTest
    @CsvSource({
        "10.0.0.1:25000, 10.0.0.1, 25000",
        "kafka1, kafka1, 9094",
        ":25000, '', 25000",
        "'[::1]:25000', ::1, 25000",
    })
    void bindsTheConfiguredAddress(String text, String host, int port) {
        assertThat(cluster("cluster.listen", text).listen()).isEqualTo(new HostPort(host, port));
    }

    @Test
    void joinAddressesGetTheDefaultPortAndAreDeduplicated() {
        var cluster = cluster("cluster.join", "kafka1, kafka2:25001,kafka1:9094");

        assertThat(cluster.join())
                .containsExactly(new HostPort("kafka1", 9094), new HostPort("kafka2", 25001));
        assertThat(cluster.listenRequired()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({
        "cluster.listen, 10.0.0.1:99999",
        "cluster.listen, http://10.0.0.1:9094",
        "cluster.join, 0.0.0.0:9094",
        "cluster.join, :9094",
        "admin.listen, here:there",
        "broker.session.timeout.ms, 5",
        "quorum.voter.replace.after, soon",
    })
    void rejectsInvalidAddressesAndDurations(String name, String text) {
        assertThatThrownBy(() -> cluster(name, text))
                .isInstanceOf(InvalidSettingException.class)
                .hasMessageContaining(name)
                .hasMessageContaining(text);
    }

    @Test
    void readsClusterSettingsFromTheEnvironment() {
        var cluster =
                inContainer(
                        "MOLDAU_JOIN", "kafka1,kafka2,kafka3",
                        "MOLDAU_CLUSTER_LISTEN", "10.0.0.1:25000",
                        "MOLDAU_ADMIN_LISTEN", "none",
                        "MOLDAU_LOG_LEVEL", "debug",
                        "MOLDAU_JVM_OPTS", "-Xmx1g");

        assertThat(cluster.join()).extracting(HostPort::host).contains("kafka1", "kafka3");
        assertThat(cluster.listen()).isEqualTo(new HostPort("10.0.0.1", 25000));
        assertThat(cluster.admin()).isEmpty();
    }

    @Test
    void warnsAboutAMisspelledMoldauVariable() {
        var config =
                BrokerConfig.load(
                        new SettingSources(
                                Map.of(), Map.of("MOLDAU_CLUSTER_LISTN", "x:1"), Map.of()));

        assertThat(config.warnings()).singleElement().asString().contains("cluster.listen?");
    }

    @Test
    void launcherVariablesAreNotSettings() {
        var environment = Map.of("MOLDAU_LOG_LEVEL", "debug", "MOLDAU_BOOTSTRAP", "here:9092");

        assertThat(TestSettings.ofVariables(environment)).isEmpty();
    }

    /// A tutorial's compose file, which has two advertised listeners and no `listeners`.
    @Test
    void containerUsesItsAdvertisedHost() {
        var cluster =
                inContainer(
                        "KAFKA_ADVERTISED_LISTENERS",
                        "INSIDE://kafka1:19091,OUTSIDE://127.0.0.1:9091",
                        "KAFKA_LISTENER_SECURITY_PROTOCOL_MAP",
                        "INSIDE:PLAINTEXT,OUTSIDE:PLAINTEXT",
                        "KAFKA_INTER_BROKER_LISTENER_NAME",
                        "INSIDE",
                        "MOLDAU_JOIN",
                        "kafka1,kafka2,kafka3");

        assertThat(cluster.listen()).isEqualTo(new HostPort("", 9094));
        assertThat(cluster.host()).contains("kafka1");
    }

    @Test
    void bindsAnAdvertisedLocalAddressSoThatNodesCanShareAMachine() {
        var cluster = inContainer("KAFKA_ADVERTISED_LISTENERS", "PLAINTEXT://127.0.0.2:9091");

        assertThat(cluster.listen()).isEqualTo(new HostPort("127.0.0.2", 9094));
    }

    @Test
    void acceptsADurationWithAUnit() {
        var config =
                BrokerConfig.load(SettingSources.of(Map.of("quorum.voter.replace.after", "10m")));

        assertThat(config.getLong(ClusterSettings.QUORUM_VOTER_REPLACE_AFTER_MS))
                .isEqualTo(600_000);
        assertThat(config.warnings()).isEmpty();
    }

    @Test
    void requiresAllThreeTlsFiles() {
        assertThatThrownBy(
                        () -> cluster("cluster.tls.certificate", "a.pem", "cluster.tls.key", "k"))
                .isInstanceOf(InvalidSettingException.class)
                .hasMessageContaining("cluster.tls.trusted is missing");
        assertThat(
                        cluster(
                                        "cluster.tls.certificate", "a.pem",
                                        "cluster.tls.key", "k.pem",
                                        "cluster.tls.trusted", "ca.pem")
                                .tls())
                .isEqualTo(
                        Optional.of(
                                new ClusterConfig.Tls(
                                        Path.of("a.pem"),
                                        Path.of("k.pem"),
                                        Optional.empty(),
                                        Path.of("ca.pem"),
                                        true)));
    }

    @Test
    void theSecretComesFromASettingOrAFileAndIsNotPrinted(@TempDir Path directory)
            throws IOException {
        var file = Files.writeString(directory.resolve("secret"), "the river under the bridge\n");

        var fromFile = cluster("cluster.secret.file", file.toString()).secret().orElseThrow();
        var set = cluster("cluster.secret", "the river under the bridge").secret().orElseThrow();

        assertThat(fromFile.current().read())
                .isEqualTo("the river under the bridge")
                .isEqualTo(set.current().read());
        assertThat(set.toString()).doesNotContain("river");
        assertThatThrownBy(() ->
                        cluster("cluster.secret", "river").secret().orElseThrow().current().read())
                .hasMessageContaining("openssl rand -hex 32")
                .hasMessageNotContaining("river");
    }

    @Test
    void aPreviousSecretNeedsANewOne() {
        assertThatThrownBy(() -> cluster("cluster.secret.previous", "the river under the bridge"))
                .hasMessageContaining("without cluster.secret");
    }
}
