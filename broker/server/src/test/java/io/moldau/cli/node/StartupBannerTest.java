package io.moldau.cli.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.app.TestNodes;
import io.moldau.cli.common.CliSession;
import java.io.InputStream;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StartupBannerTest {
    @Test
    void describesTheDurabilityThatTheClusterHasSet(@TempDir Path data) {
        try (var nodes = TestNodes.standalone(data)) {
            nodes.commands().run("configs set brokers log.write.caching=true");
            var banner = new StartupBanner(nodes.node(1).config(), nodes.node(1));
            var session =
                    new CliSession(InputStream.nullInputStream(), System.out, System.err, false);

            assertThat(banner.text(session)).contains("acknowledged when in the page cache");
        }
    }
}
