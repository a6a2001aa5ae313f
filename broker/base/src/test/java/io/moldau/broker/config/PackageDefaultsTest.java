package io.moldau.broker.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.config.definition.NetworkSettings;
import io.moldau.broker.setting.InvalidSettingException;
import io.moldau.env.HostPort;
import io.moldau.env.Mount;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class PackageDefaultsTest {
    private static final Path DISK = Path.of("/srv/disk");

    @TempDir Path packaged;
    @TempDir Path volume;
    private final Map<String, String> environment = new HashMap<>();

    @BeforeEach
    void runInAPackage() {
        environment.put("MOLDAU_PACKAGE", "systemd");
        environment.put("MOLDAU_PACKAGE_DATA", packaged.toString());
    }

    private BrokerConfig load(Map<String, String> file) {
        return BrokerConfig.load(new SettingSources(file, environment, Map.of()));
    }

    private static void createNodeIn(Path directory) throws IOException {
        Files.createDirectory(directory.resolve("quorum"));
        Files.createFile(directory.resolve("meta.properties"));
    }

    private MergedSettings selectAmong(Path... volumes) {
        var merged = new MergedSettings(Set.of());
        new PackageDataDirectory(packaged, merged)
                .select(() -> new ContainerVolumes(List.of(volumes)));
        return merged;
    }

    @Test
    void thePackagesDirectoryIsTheDefault() {
        var config = load(Map.of());

        assertThat(config.logDirs()).containsExactly(packaged);
        assertThat(config.warnings()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"log.dirs", "log.dir"})
    void theFileOverridesThePackage(String name) {
        var config = load(Map.of(name, DISK.toString()));

        assertThat(config.logDirs()).containsExactly(DISK);
        assertThat(config.warnings()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"log.dirs", "log.dir"})
    void aNodeInThePackagesDirectoryStaysThereWithAWarning(String name) throws IOException {
        createNodeIn(packaged);

        var config = load(Map.of(name, DISK.toString()));

        assertThat(config.logDirs()).containsExactly(packaged);
        assertThat(config.warnings()).singleElement().asString().contains(name + "=" + DISK);
    }

    @Test
    void theCheckShowsTheDirectoryThatStaysInUse() throws IOException {
        createNodeIn(packaged);
        var sources =
                new SettingSources(Map.of("log.dirs", DISK.toString()), environment, Map.of());

        assertThat(BrokerConfig.classify(sources))
                .filteredOn(setting -> setting.name().equals("log.dirs"))
                .singleElement()
                .satisfies(setting -> assertThat(setting.value()).contains(packaged.toString()));
    }

    @Test
    void aNodeWithAMetadataDirectoryAlsoStays() throws IOException {
        Files.createFile(packaged.resolve("meta.properties"));

        var config = load(Map.of("log.dirs", DISK.toString(), "metadata.log.dir", "/srv/meta"));

        assertThat(config.logDirs()).containsExactly(packaged);
    }

    @Test
    void theFileCanAddADirectoryButNotMoveTheMetadata() throws IOException {
        createNodeIn(packaged);

        assertThat(load(Map.of("log.dirs", packaged + "/," + DISK)).logDirs())
                .containsExactly(packaged, DISK);
        assertThat(load(Map.of("log.dirs", DISK + "," + packaged)).logDirs())
                .containsExactly(packaged);
    }

    @Test
    void aVariableAlwaysSelectsTheDirectory() throws IOException {
        createNodeIn(packaged);
        environment.put("KAFKA_LOG_DIRS", DISK.toString());

        assertThat(load(Map.of()).logDirs()).containsExactly(DISK);
    }

    @ParameterizedTest
    @ValueSource(strings = {"/tmp/kraft-combined-logs", "/srv/disk,/var/tmp/kafka"})
    void aServiceRejectsADirectoryThatSystemdDeletes(String directories) {
        assertThatThrownBy(() -> load(Map.of("log.dirs", directories)))
                .isInstanceOf(InvalidSettingException.class)
                .hasMessageContaining("systemd deletes");
    }

    @Test
    void aVolumeOverridesThePackage() {
        assertThat(selectAmong(volume).text("log.dirs")).isEqualTo(volume.toString());
    }

    @Test
    void aNodeInThePackagesDirectoryDoesNotMoveToAVolume() throws IOException {
        createNodeIn(packaged);

        var merged = selectAmong(volume);

        assertThat(merged.text("log.dirs")).isEqualTo(packaged.toString());
        assertThat(merged.reported()).singleElement().asString().contains("stays in use");
    }

    @Test
    void severalVolumesAreRejectedUnlessOneHoldsANode() throws IOException {
        assertThatThrownBy(() -> selectAmong(DISK, volume)).hasMessageContaining("KAFKA_LOG_DIRS");

        createNodeIn(volume);

        assertThat(selectAmong(DISK, volume).text("log.dirs")).isEqualTo(volume.toString());
    }

    @ParameterizedTest
    @CsvSource({
        "/var/lib/kafka/data, rw, /var/lib/kafka/data",
        "/bitnami, rw, /bitnami/kafka/data",
        "/bitnami/kafka, ro, ''",
        "/bitnami/kafka/config, rw, ''",
        "/tmp, rw, ''"
    })
    void findsTheDataDirectoryOfAMount(String mountPoint, String mode, String directory) {
        var line = "61 52 8:1 /v %s %s,relatime - ext4 /dev/sda1 rw".formatted(mountPoint, mode);

        assertThat(ContainerVolumes.in(List.of(Mount.parse(line))).dataDirectories())
                .isEqualTo(directory.isEmpty() ? List.of() : List.of(Path.of(directory)));
    }

    @Test
    void onlyAContainerOutsideKubernetesAdvertisesLocalhost() {
        var setting = NetworkSettings.ADVERTISED_PUBLISHED_HOST;
        environment.put("KAFKA_LOG_DIRS", DISK.toString());
        assertThat(load(Map.of()).find(setting)).isEmpty();

        environment.put("MOLDAU_PACKAGE", "container");
        assertThat(load(Map.of()).find(setting)).contains("localhost");
        assertThat(load(Map.of(setting.name(), "laptop")).find(setting)).contains("laptop");

        environment.put("KUBERNETES_SERVICE_HOST", "kubernetes");
        assertThat(load(Map.of()).find(setting)).isEmpty();
    }

    @Test
    void onlyTheInsecureOptionMovesTheAdminEndpointFromLoopback() {
        assertThat(load(Map.of()).cluster().admin()).hasValue(new HostPort("127.0.0.1", 9644));

        environment.put("MOLDAU_ADMIN_REMOTE_INSECURE", "true");

        assertThat(load(Map.of()).cluster().admin()).hasValue(new HostPort("", 9644));
        assertThat(load(Map.of("admin.listen", "none")).cluster().admin()).isEmpty();
    }

    @Test
    void aVariableThatChangesASettingOfTheFileIsReportedWithoutValues() {
        environment.put("KAFKA_SSL_KEY_PASSWORD", "new");
        environment.put("KAFKA_NUM_PARTITIONS", "3");
        environment.put("KAFKA_LOG_DIRS", DISK.toString());

        var config =
                load(Map.of("ssl.key.password", "old", "num.partitions", "3", "log.dir", "/srv/a"));

        assertThat(config.warnings())
                .containsExactly(
                        "log.dir in the settings file has no effect: the variable KAFKA_LOG_DIRS overrides it.",
                        "ssl.key.password in the settings file has no effect: the variable KAFKA_SSL_KEY_PASSWORD overrides it.");
    }

    @Test
    void aListenersVariableThatTheFileOverridesIsReported() {
        environment.put("KAFKA_LISTENER_NAME_MY_NET_MAX_CONNECTIONS", "5");

        var config =
                load(
                        Map.of(
                                "listeners", "MY_NET://:9092",
                                "listener.security.protocol.map", "MY_NET:PLAINTEXT",
                                "listener.name.my_net.max.connections", "7"));

        assertThat(config.warnings())
                .singleElement()
                .asString()
                .startsWith("KAFKA_LISTENER_NAME_MY_NET_MAX_CONNECTIONS has no effect");
    }

    @ParameterizedTest
    @ValueSource(strings = {"KAFKA_LOG_DIRS", "KAFKA_METADATA_LOG_DIR"})
    void aServiceAlsoRejectsSuchADirectoryInAVariable(String variable) {
        environment.put(variable, "/tmp/kafka");

        assertThatThrownBy(() -> load(Map.of())).hasMessageContaining("systemd deletes");
    }

    @Test
    void theWarningDoesNotAdviseToOverwriteAnotherNode() throws IOException {
        createNodeIn(packaged);
        createNodeIn(volume);

        assertThat(load(Map.of("log.dirs", volume.toString())).warnings())
                .singleElement()
                .asString()
                .contains(volume + " holds another node")
                .doesNotContain("move all");
    }
}
