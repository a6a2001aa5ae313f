package io.moldau.broker.admin.resource;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.admin.model.ClusterModel.LinkState;
import io.moldau.broker.admin.model.ClusterModel.LinkSummary;
import io.moldau.broker.link.report.LinkCondition;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.ImageEdit;
import io.moldau.metadata.link.Links;
import io.moldau.proto.link.Link;
import io.moldau.proto.link.LinkedTopic;
import io.moldau.proto.link.Progress;
import org.junit.jupiter.api.Test;

class LinkResourceTest {
    private static LinkSummary summaryWith(LinkedTopic.Builder topic) {
        var links =
                Links.EMPTY
                        .with(Link.newBuilder().setName("old").build())
                        .with(topic.setName("orders").setLink("old").build());
        return LinkResource.links(new ImageEdit(ClusterImage.empty()).links(links).build(), 0)
                .getFirst();
    }

    @Test
    void aLinkWithAFailedTopicHasFailedAndKeepsItsState() {
        var summary =
                summaryWith(
                        LinkedTopic.newBuilder()
                                .setState(LinkedTopic.State.FAILED)
                                .setFailure("the source has truncated"));

        assertThat(summary.condition()).isEqualTo(LinkCondition.FAILED);
        assertThat(summary.problem()).isEqualTo("the source has truncated");
        assertThat(summary.state()).isEqualTo(LinkState.COPYING);
    }

    @Test
    void aLinkWhosePartitionHasAProblemIsStalled() {
        var summary =
                summaryWith(
                        LinkedTopic.newBuilder()
                                .setState(LinkedTopic.State.COPYING)
                                .addProgress(Progress.newBuilder().setProblem("cannot connect")));

        assertThat(summary.condition()).isEqualTo(LinkCondition.STALLED);
        assertThat(summary.lagSeconds()).isNull();
    }
}
