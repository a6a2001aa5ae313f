package io.moldau.cli.link;

import static io.moldau.cli.link.LinkNode.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.proto.link.Contact;
import io.moldau.testing.Tier;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag(Tier.FULL)
class PairContactTest {
    @TempDir Path directory;
    @AutoClose private ProxiedCluster primary;
    @AutoClose private LinkNode standby;

    private Contact contact() {
        return standby.image().links().pairLink().getPair().getContact();
    }

    @Test
    void contactContinuesWithoutTheOnlyBootstrapServer() throws Exception {
        primary = new ProxiedCluster(directory.resolve("primary"), 3, Map.of());
        standby = new LinkNode(directory.resolve("standby"));
        standby.standByFor(primary.node);
        eventually().until(() -> contact().getTimeMs() > 0);
        var settings = standby.image().links().pairLink().getSettings();
        assertThat(settings.getBootstrapServers()).doesNotContain(",");

        primary.nodes.stop(1);

        long stoppedMs = System.currentTimeMillis();
        eventually().until(() -> contact().getTimeMs() > stoppedMs + 1_000);
    }
}
