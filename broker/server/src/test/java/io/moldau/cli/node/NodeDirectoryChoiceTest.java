package io.moldau.cli.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.config.BrokerConfig;
import io.moldau.cli.common.CliException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/// Tests the data directory that the options of `moldau start` lead to.
class NodeDirectoryChoiceTest {
    @TempDir Path root;
    private Path own;
    private Path kafka;

    @BeforeEach
    void resolveDirectories() {
        // Unlike HOME, this variable keeps the directory of the real account out of the choice.
        own = root.resolve("share/moldau");
        kafka = root.resolve("kafka-logs");
    }

    private List<Path> logDirs(Map<String, String> environment, String... arguments) {
        var options = CommandLine.populateCommand(new SettingsOptions(kafka), arguments);
        return BrokerConfig.load(options.sources(environment)).logDirs();
    }

    private List<Path> logDirs(String... arguments) {
        return logDirs(Map.of("XDG_DATA_HOME", root.resolve("share").toString()), arguments);
    }

    private String config(String text) throws IOException {
        return "--config=" + Files.writeString(root.resolve("server.properties"), text);
    }

    private static void createNode(Path directory) throws IOException {
        Files.createDirectories(directory.resolve("quorum"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"num.partitions=3", "log.dirs=", "metadata.log.dir=/srv/metadata"})
    void aSettingsFileDoesNotChangeTheDefault(String settings) throws IOException {
        createNode(own);
        Files.createDirectories(kafka);

        assertThat(logDirs(config(settings))).isEqualTo(logDirs()).containsExactly(own);
    }

    @Test
    void aNewNodeDoesNotUseKafkasDefault() throws IOException {
        assertThat(logDirs(config("num.partitions=3"))).containsExactly(own);
    }

    @Test
    void aNodeInKafkasDefaultStaysInUseWithAndWithoutAFile() throws IOException {
        createNode(kafka);

        assertThat(logDirs(config("num.partitions=3"))).isEqualTo(logDirs()).containsExactly(kafka);
    }

    @Test
    void kafkasDataBelongsOnlyToASettingsFile() throws IOException {
        Files.createFile(Files.createDirectories(kafka).resolve("meta.properties"));

        assertThat(logDirs(config("num.partitions=3"))).containsExactly(kafka);
        assertThat(logDirs()).containsExactly(own);
    }

    @Test
    void aSettingsFileMustNameOneOfTwoNodes() throws IOException {
        createNode(own);
        createNode(kafka);

        assertThatThrownBy(() -> logDirs(config("num.partitions=3")))
                .isInstanceOf(CliException.class)
                .hasMessageContainingAll(own.toString(), kafka.toString(), "--data");
        assertThat(logDirs(config("log.dir=" + kafka))).containsExactly(kafka);
        assertThat(logDirs(config(""), "--data=" + own)).containsExactly(own);
        assertThat(logDirs(config(""), "--override=log.dirs=" + own)).containsExactly(own);
        assertThat(logDirs()).containsExactly(own);
    }

    @Test
    void aPackageKeepsItsDefault() throws IOException {
        var environment = Map.of("MOLDAU_PACKAGE_DATA", kafka.toString());

        assertThat(logDirs(environment, config("num.partitions=3"))).containsExactly(kafka);
    }
}
