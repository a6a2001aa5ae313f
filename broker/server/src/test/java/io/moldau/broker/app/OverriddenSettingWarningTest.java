package io.moldau.broker.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OverriddenSettingWarningTest {
    @TempDir Path data;

    @Test
    void aNodeWarnsOnlyIfItsMinIsrDoesNotApply() {
        assertThat(warningsOfStart(2)).as("the first start sets the cluster's value").isEmpty();
        assertThat(warningsOfStart(3))
                .singleElement()
                .asString()
                .contains("clusterValue=\"min.insync.replicas=2\"");
    }

    private List<String> warningsOfStart(int minIsr) {
        var settings =
                Map.of("log.dir", data.toString(), "min.insync.replicas", Integer.toString(minIsr));
        return CapturedLog.linesWith(
                "static setting overridden", () -> InProcessNodes.startNode(settings).close());
    }
}
