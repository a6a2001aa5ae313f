package io.moldau.metadata.link;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.proto.link.Link;
import io.moldau.proto.link.LinkedTopic;
import io.moldau.proto.link.Pair;
import io.moldau.proto.link.PairRole;
import io.moldau.proto.link.PairState;
import org.junit.jupiter.api.Test;

class LinksTest {
    private static Links pair(PairRole role, LinkedTopic.State state) {
        var link =
                Link.newBuilder()
                        .setName("dr")
                        .setPromoted(state == LinkedTopic.State.PROMOTED)
                        .setPair(Pair.newBuilder().setOwn(PairState.newBuilder().setRole(role)));
        var topic = LinkedTopic.newBuilder().setName("orders").setLink("dr").setState(state);
        return Links.EMPTY.with(link.build()).with(topic.build());
    }

    @Test
    void clusterThatIsRestoredFromAFormerPrimaryHasNoLinkAndAcceptsWrites() {
        var restored = pair(PairRole.FENCED, LinkedTopic.State.PROMOTED).withoutPair();

        assertThat(restored.links()).isEmpty();
        assertThat(restored.acceptsWrites()).isTrue();
    }

    @Test
    void clusterThatIsRestoredFromAStandbyKeepsItsCopiesInAPlainLink() {
        var restored = pair(PairRole.STANDBY, LinkedTopic.State.COPYING).withoutPair();

        assertThat(restored.pairLink()).isNull();
        assertThat(restored.link("dr")).isNotNull();
        assertThat(restored.isCopy("orders")).isTrue();
    }
}
