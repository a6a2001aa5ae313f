package io.moldau.broker.admin.check;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.moldau.broker.admin.model.Finding;
import io.moldau.broker.admin.model.Finding.Status;
import io.moldau.broker.admin.model.NodeFindings;
import io.moldau.broker.admin.route.PageFormats;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class SyncCheckTest {
    private static NodeFindings node(double syncMs) {
        return new NodeFindings("machine", 0, syncMs, List.of());
    }

    @Test
    void listsTheSlowestNodeFirst() {
        assertThat(SyncCheck.compare(Map.of(1, node(0.25), 2, node(4.5))))
                .extracting(Finding::status, Finding::message)
                .containsExactly(
                        tuple(Status.OK, "A sync takes 4.5 ms on node 2, 0.25 ms on node 1."));
    }

    @Test
    void warnsIfAllDisksAreSlow() {
        assertThat(SyncCheck.compare(Map.of(1, node(50), 2, node(50))))
                .extracting(Finding::status)
                .containsExactly(Status.WARNING);
    }

    @Test
    void aNodeOfAnEarlierVersionIsUnchecked() {
        var page =
                List.of(
                        "machine\tnowMs\tstatus\tcheck\tmessage\tremedy",
                        "m\t1\tOK\tcodecs\tFine.\t");

        var findings =
                SyncCheck.compare(
                        Map.of(1, node(1), 2, PageFormats.NODE_CHECKS.read(page).getFirst()));

        assertThat(findings)
                .extracting(Finding::status, Finding::node)
                .containsExactly(tuple(Status.UNCHECKED, 2), tuple(Status.OK, null));
    }
}
