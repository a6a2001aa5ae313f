package io.moldau.cli.link;

import static io.moldau.broker.app.RegistryTestClient.record;
import static io.moldau.cli.link.LinkNode.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.testing.Tier;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The standby's own broker settings also apply to what it copies.
@Tag(Tier.FULL)
class StandbySettingsTest {
    private static LinkNode primary;
    private static LinkNode standby;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        primary = new LinkNode(directory.resolve("primary"), "schema.registry.listen=127.0.0.1:0");
        standby =
                new LinkNode(
                        directory.resolve("standby"),
                        "topic.trash.retention.ms=0",
                        "max.schema.versions=1");
        primary.createTopic("orders", Map.of());
        primary.registry().add("orders-value", record("a"), "");
        standby.standByFor(primary);
    }

    @AfterAll
    static void stop() {
        standby.close();
        primary.close();
    }

    @Test
    void deletedTopicIsNotKeptIfTheTrashIsTurnedOff() throws Exception {
        primary.admin().deleteTopics(List.of("orders")).all().get();

        eventually().until(() -> standby.image().topic("orders") == null);

        assertThat(standby.image().trash().all())
                .allMatch(topic -> topic.expiresAtMs() <= System.currentTimeMillis());
        eventually().until(() -> standby.image().trash().all().isEmpty());
    }

    @Test
    void schemaBeyondTheLimitIsCopiedWhenTheLimitIsRaised() {
        int id = primary.registry().add("orders-value", record("a", "b?"), "");

        eventually()
                .until(() ->
                        standby.image().schemas().schema("", id) != null
                                || standby.run("link status dr").contains("max.schema.versions"));

        assertThat(standby.image().schemas().schema("", id)).isNull();
        standby.run("configs set brokers max.schema.versions=2");
        eventually().until(() -> standby.image().schemas().schema("", id) != null);
    }
}
