package io.moldau.broker.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.config.definition.SettingTable;
import io.moldau.broker.setting.InvalidSettingException;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataCommand.AlterConfigs;
import io.moldau.metadata.MetadataCommand.RegisterNode;
import io.moldau.metadata.machine.MetadataMachine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigData;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.provider.ConfigProvider;
import org.apache.kafka.common.config.provider.DirectoryConfigProvider;
import org.apache.kafka.common.config.provider.EnvVarConfigProvider;
import org.apache.kafka.common.config.provider.FileConfigProvider;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ConfigProvidersTest {
    private static final String JAAS = "listener.name.plaintext.plain.sasl.jaas.config";

    @TempDir Path directory;
    private final Map<String, String> file = new HashMap<>();
    private final Map<String, String> environment = Map.of("PW", "p$1\\w", "ID", "7");

    /// A third-party provider.
    public static final class Vault implements ConfigProvider {
        private String suffix = "";

        @Override
        public void configure(Map<String, ?> parameters) {
            suffix = (String) parameters.get("suffix");
        }

        @Override
        public ConfigData get(String path) {
            throw new UnsupportedOperationException();
        }

        @Override
        public ConfigData get(String path, Set<String> keys) {
            if (path.equals("sealed")) {
                throw new IllegalStateException("the vault is sealed");
            }
            return new ConfigData(Map.of(keys.iterator().next(), path + suffix));
        }

        @Override
        public void close() {}
    }

    @BeforeEach
    void declareProviders() {
        file.put("config.providers", "env,file,dir,vault");
        file.put("config.providers.env.class", EnvVarConfigProvider.class.getName());
        file.put("config.providers.file.class", FileConfigProvider.class.getName());
        file.put("config.providers.dir.class", DirectoryConfigProvider.class.getName());
        file.put("config.providers.vault.class", Vault.class.getName());
        file.put("config.providers.vault.param.suffix", "!");
    }

    private BrokerConfig load() {
        return BrokerConfig.load(new SettingSources(file, environment, Map.of()));
    }

    @Test
    void resolvesEveryKindOfSetting() throws IOException {
        Files.writeString(directory.resolve("secrets"), "store=from-file\n");
        Files.writeString(directory.resolve("key"), "from-directory");
        file.put(JAAS, "Module required user_admin=\"${env:PW}\" user_b=\"${vault:b:password}\";");
        file.put("ssl.keystore.password", "${file:" + directory.resolve("secrets") + ":store}");
        file.put("ssl.key.password", "${dir:" + directory + ":key}");
        file.put("node.id", "${env:ID}");

        var config = load();

        assertThat(config.originals())
                .containsEntry(JAAS, "Module required user_admin=\"p$1\\w\" user_b=\"b!\";");
        assertThat(config.findPassword(SettingTable.require("ssl.keystore.password")))
                .contains("from-file");
        assertThat(config.findPassword(SettingTable.require("ssl.key.password")))
                .contains("from-directory");
        assertThat(config.nodeId()).isEqualTo(7);
        assertThat(config.warnings()).isEmpty();
    }

    @Test
    void rejectsAReferenceWithoutAValue() {
        file.put(JAAS, "Module required user_admin=\"${env:UNSET}\";");

        assertThatThrownBy(this::load)
                .isInstanceOf(InvalidSettingException.class)
                .hasMessageContainingAll(JAAS, "${env:UNSET}", "has no value");
    }

    @Test
    void appliesTheAllowListOfTheEnvironmentProvider() {
        file.put("config.providers.env.param.allowlist.pattern", "ID");
        file.put("ssl.key.password", "${env:PW}");

        assertThatThrownBy(this::load).hasMessageContaining("has no value");
    }

    @Test
    void failsToStartIfAProviderThrows() {
        file.put("ssl.key.password", "${vault:sealed:password}");

        assertThatThrownBy(this::load)
                .isInstanceOf(InvalidSettingException.class)
                .hasMessageContainingAll("ssl.key.password", "the vault is sealed");
    }

    @Test
    void rejectsAMissingProviderClass() {
        file.put("config.providers.vault.class", "com.example.Missing");

        assertThatThrownBy(this::load)
                .isInstanceOf(InvalidSettingException.class)
                .hasMessageContainingAll("config.providers.vault.class", "was not found");
    }

    @Test
    void rejectsAReferenceToAnUndeclaredProviderUnlessProvidersAreIgnored() {
        file.clear();
        file.put("ssl.key.password", "${env:PW}");

        assertThatThrownBy(this::load).hasMessageContaining("add env to config.providers");
        file.put("ignored.settings", "config.providers");
        assertThat(load().findPassword(SettingTable.require("ssl.key.password")))
                .contains("${env:PW}");
    }

    @Test
    void resolvesAPasswordInADynamicChange() {
        var changed =
                load().withPerBrokerConfig(Map.of("ssl.key.password", "${vault:new:password}"));

        assertThat(changed.findPassword(SettingTable.require("ssl.key.password"))).contains("new!");
    }

    @Test
    void keepsThePreviousPasswordIfAChangeCannotBeResolvedAndDoesNotRestartWithIt() {
        file.put("node.id", "1");
        var service = new ConfigService(load());
        var first = withKeyPassword(ClusterImage.empty(), "${vault:new:password}");
        var second = withKeyPassword(first, "${vault:sealed:password}");
        service.start(first);

        service.onImageChanged(first, second);

        assertThat(service.current().findPassword(SettingTable.require("ssl.key.password")))
                .contains("new!");
        assertThatThrownBy(() -> new ConfigService(load()).start(second))
                .isInstanceOf(InvalidSettingException.class)
                .hasMessageContaining("sealed");
    }

    private static ClusterImage withKeyPassword(ClusterImage image, String text) {
        var node = new ConfigResource(ConfigResource.Type.BROKER, "1");
        var change = MetadataCommand.ConfigChange.set("ssl.key.password", text);
        var registration =
                RegisterNode.standalone(1, new Uuid(1, 1), Uuid.randomUuid(), List.of(), null, -1);
        return MetadataMachine.decide(
                        new AlterConfigs(node, List.of(change), false),
                        MetadataMachine.decide(registration, image).image())
                .image();
    }

    @Test
    void doesNotLetADynamicChangeExposeAProvidersValue() {
        var config = load();

        assertThatThrownBy(() -> config.withPerBrokerConfig(Map.of("ssl.provider", "${env:PW}")))
                .isInstanceOf(InvalidSettingException.class)
                .hasMessageContaining("only passwords");
    }
}
