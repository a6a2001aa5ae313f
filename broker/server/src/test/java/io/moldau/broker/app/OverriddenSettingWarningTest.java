package io.moldau.broker.app;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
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
        var log = new ByteArrayOutputStream();
        var original = System.err;
        System.setErr(new PrintStream(log, true, UTF_8));
        try {
            InProcessNodes.startNode(settings).close();
        } finally {
            System.setErr(original);
        }
        return log.toString(UTF_8)
                .lines()
                .filter(line -> line.contains("static setting overridden"))
                .toList();
    }
}
