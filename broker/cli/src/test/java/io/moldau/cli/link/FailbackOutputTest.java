package io.moldau.cli.link;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.proto.link.Failback;
import java.util.List;
import org.junit.jupiter.api.Test;

class FailbackOutputTest {
    @Test
    void exportCommandQuotesAnAddressThatAShellWouldExpand() {
        var failback = Failback.newBuilder().setPhase(Failback.Phase.SAVED);
        failback.getPlanBuilder().addPartitionsBuilder().setTopic("orders").setRecords(1);

        var object = new FailbackOutput(failback.build(), "[::1]:9092").asObject("dr", "complete");

        assertThat(object)
                .containsEntry(
                        "exportCommands", List.of("moldau strays export orders -b '[::1]:9092'"));
    }
}
