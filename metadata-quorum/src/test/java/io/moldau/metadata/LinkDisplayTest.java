package io.moldau.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.proto.link.FailbackPlan;
import io.moldau.proto.link.Link;
import org.junit.jupiter.api.Test;

class LinkDisplayTest {
    @Test
    void statusHasOnlyTheTotalsOfAFailback() {
        var link = Link.newBuilder();
        var plan = link.getPairBuilder().getFailbackBuilder().getPlanBuilder();
        plan.setTotalRecords(7).addReplaced("user ann").addPartitionsBuilder().setTopic("payroll");

        var shown = new LinkDisplay(link.build(), ClusterImage.empty(), 0).link();

        assertThat(shown.getPair().getFailback().getPlan())
                .isEqualTo(FailbackPlan.newBuilder().setTotalRecords(7).build());
    }
}
