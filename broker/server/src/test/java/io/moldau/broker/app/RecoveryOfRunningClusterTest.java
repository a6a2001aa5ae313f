package io.moldau.broker.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.broker.internode.PeerProtectionHistory;
import io.moldau.cli.CommandResult;
import io.moldau.cli.common.ExitStatus;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RecoveryOfRunningClusterTest {
    @TempDir Path directory;

    @Test
    void aStoppedNodeIsNotRecoveredWhileItsQuorumHasALeader() throws Exception {
        try (var nodes = new InProcessNodes()) {
            nodes.startAll(
                    3,
                    id -> {
                        var settings = new HashMap<>(nodes.joinSettings(id, 3));
                        settings.put("node.id", Integer.toString(id));
                        return DataFixture.settings(settings, directory.resolve("data" + id));
                    });
            await().until(() -> nodes.areReady(3));
            nodes.stop(3);
            nodes.commands().run("topics create later -r 1");
            var identity = directory.resolve("data3/quorum/quorum.properties");
            var before = Files.readString(identity);
            var recover = "recover --yes --data " + directory.resolve("data3");

            var result = CommandResult.of(recover);

            assertThat(result.text()).contains("has a quorum leader", "nothing was changed");
            assertThat(result.status()).isOne();
            assertThat(identity).hasContent(before);
            nodes.kill(2);
            nodes.kill(1);
            CommandResult.of(recover).assertSuccess();
        }
    }

    @Test
    void aRecoveredNodeKnowsThatItsPortWasProtected() throws Exception {
        var secret = "0123456789abcdef0123456789abcdef";
        try (var nodes = new InProcessNodes()) {
            nodes.startAll(
                    2,
                    id -> {
                        var settings = new HashMap<>(nodes.joinSettings(id, 2));
                        settings.put("cluster.secret", secret);
                        return DataFixture.settings(settings, directory.resolve("data" + id));
                    });
            await().until(() -> nodes.areReady(2));
        }
        var data = directory.resolve("data1");

        CommandResult.of(
                        "recover --yes --data %s --override cluster.secret=%s"
                                .formatted(data, secret))
                .assertSuccess();

        assertThat(PeerProtectionHistory.read(data.resolve("quorum")))
                .isEqualTo(PeerProtectionHistory.AUTHENTICATED);
    }

    @Test
    void aRecoveryWithoutTheClusterSecretSaysHowToGoOn() throws Exception {
        try (var nodes = new InProcessNodes()) {
            nodes.startAll(
                    2,
                    id -> {
                        var settings = new HashMap<>(nodes.joinSettings(id, 2));
                        settings.put("cluster.secret", "0123456789abcdef0123456789abcdef");
                        return DataFixture.settings(settings, directory.resolve("data" + id));
                    });
            await().until(() -> nodes.areReady(2));
            nodes.kill(2);
            nodes.kill(1);
        }
        var recover = "recover --yes --data " + directory.resolve("data1");

        var result = CommandResult.of(recover);

        assertThat(result.text()).contains("nothing was changed", "MOLDAU_CLUSTER_SECRET");
        assertThat(result.status()).isEqualTo(ExitStatus.BAD_SETTING);
        CommandResult.of(recover + " --override cluster.protection=none").assertSuccess();
    }
}
