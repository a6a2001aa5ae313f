package io.moldau.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.app.TestNodes;
import io.moldau.cli.CommandResult;
import io.moldau.cli.common.ExitStatus;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CheckClusterCommandTest {
    @Test
    void aSingleNodeIsNotReadyAndEveryCheckIsMade(@TempDir Path data) {
        try (var node = TestNodes.standalone(data)) {
            var result = CommandResult.of("cluster check -b " + node.bootstrap());

            assertThat(result.status()).as(result.text()).isEqualTo(ExitStatus.NOT_READY);
            assertThat(result.text())
                    .containsPattern("failed +voters .*one voter.*\n +Remedy: Run three nodes")
                    .containsPattern("ok +codecs +1 ")
                    .containsPattern("syncs +- +A sync takes [0-9.]+ ms on node 1")
                    .doesNotContain("unchecked");
        }
    }

    @Test
    void warnsOfANodeThatCachesWrites(@TempDir Path data) {
        try (var node = TestNodes.standalone(data)) {
            node.commands().run("configs set brokers log.write.caching=true");

            assertThat(CommandResult.of("cluster check -b " + node.bootstrap()).text())
                    .containsPattern("warning +syncs +1 +The node acknowledges records before");
        }
    }

    @Test
    void theUpgradeStatusMeasuresTheSyncsOfAnIdleNode(@TempDir Path data) {
        try (var node = TestNodes.standalone(data)) {
            var command = "cluster upgrade status -b " + node.bootstrap();

            assertThat(CommandResult.of(command).assertSuccess())
                    .containsPattern("SYNC-MS\n +1 +[0-9]+ +[0-9]+ +[0-9]+[.][0-9]+\n");
            assertThat(CommandResult.of(command + " --format json").assertSuccess())
                    .containsPattern("\"syncMs\": ?[0-9]+[.][0-9]+");
        }
    }
}
