package io.moldau.chaos.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.chaos.run.ExternalCluster.Action;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ExternalClusterTest {
    @Test
    void substitutesTheNodeIdInACommand(@TempDir Path directory) {
        // given
        var nodes = nodes(Map.of(Action.KILL, "echo {id} > " + directory.resolve("killed-{id}")));

        // when
        nodes.kill(2);

        // then
        assertThat(directory.resolve("killed-2")).hasContent("2");
        assertThat(nodes.supports(Action.KILL)).isTrue();
        assertThat(nodes.supports(Action.PAUSE)).isFalse();
    }

    @Test
    void errorIncludesTheFailedCommand() {
        var nodes = nodes(Map.of(Action.STOP, "exit 3"));

        assertThatThrownBy(() -> nodes.stop(1)).hasMessage("'exit 3' exited with status 3");
    }

    private static ExternalCluster nodes(Map<Action, String> commands) {
        return new ExternalCluster("127.0.0.1:1", List.of(3, 1, 2), commands);
    }
}
