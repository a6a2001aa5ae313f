package io.moldau.broker.api.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.api.HandlerFixture;
import io.moldau.broker.api.security.SaltedPasswords;
import io.moldau.broker.config.ConfigEntry;
import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.MetadataCommand.EnsureUser;
import io.moldau.metadata.MetadataCommand.RaiseFeatureLevel;
import io.moldau.metadata.UserImage;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigSource;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigType;
import org.junit.jupiter.api.Test;

class SuperUsersConfigEntryTest {
    private final HandlerFixture fixture = new HandlerFixture();

    private void createUser(String name, boolean admin) {
        var mechanism = ScramMechanism.SCRAM_SHA_512;
        var secret = "secret".getBytes(StandardCharsets.UTF_8);
        var credential = SaltedPasswords.credential(mechanism, 4096, secret);
        fixture.metadata
                .submit(new EnsureUser(new UserImage(name, Map.of(mechanism, credential), admin)))
                .join();
    }

    private static ConfigEntry entry(String value) {
        return new ConfigEntry(
                "super.users",
                Optional.of(value),
                ConfigSource.STATIC_BROKER_CONFIG,
                ConfigType.STRING,
                List.of(),
                "",
                true,
                false);
    }

    @Test
    void adminsAreAppendedToTheConfiguredSuperUsers() {
        var level =
                new RaiseFeatureLevel(fixture.image().clusterId(), FeatureLevel.SECURITY.number());
        fixture.metadata.submit(level).join();
        createUser("root", true);
        createUser("edu", false);

        assertThat(SuperUsersConfigEntry.withAdmins(entry("User:ops"), fixture.image()).value())
                .contains("User:ops;User:root");
        assertThat(SuperUsersConfigEntry.withAdmins(entry(""), fixture.image()).value())
                .contains("User:root");
    }
}
