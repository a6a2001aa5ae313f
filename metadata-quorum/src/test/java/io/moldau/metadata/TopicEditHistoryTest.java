package io.moldau.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class TopicEditHistoryTest {
    private final TopicEditHistory earlier = TopicEditHistory.EMPTY.plus("a");

    @Test
    void returnsOnlyTheTopicsEditedSinceAnAncestor() {
        assertThat(earlier.plus("b").plus("c").plus("b").topicsSince(earlier))
                .containsExactlyInAnyOrder("b", "c");
    }

    @Test
    void anotherBranchOrALaterHistoryIsUnknown() {
        assertThat(earlier.plus("b").topicsSince(earlier.plus("c"))).isNull();
        assertThat(earlier.topicsSince(earlier.plus("c"))).isNull();
    }

    @Test
    void oldEditsAreDropped() {
        var history = earlier;
        for (int i = 0; i < 2000; i++) {
            history = history.plus("b");
        }

        assertThat(history.topicsSince(earlier)).isNull();
    }
}
