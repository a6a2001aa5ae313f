package io.moldau.broker.link.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.proto.link.CopiedState;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class TopicOverridesTest {
    private static final Map<String, String> TIERED =
            Map.of("remote.storage.enable", "true", "local.retention.ms", "1000");

    private static CopiedState.Brokers brokers(boolean hasStore, Map<String, String> defaults) {
        return CopiedState.Brokers.newBuilder()
                .setHasStore(hasStore)
                .putAllTopicDefaults(defaults)
                .build();
    }

    private static CopiedState.Topic.Builder topic(Map<String, String> overrides) {
        return CopiedState.Topic.newBuilder().putAllOverrides(overrides).setDefaultMinIsr(2);
    }

    private static Map<String, String> roundTrip(
            Map<String, String> overrides, CopiedState.Brokers first, CopiedState.Brokers second) {
        var copy = TopicOverrides.of(topic(overrides).build(), first, second, Map.of());
        var promoted = topic(copy.all()).addAllDefaultOverrides(copy.forDefaults().keySet());
        return TopicOverrides.of(promoted.build(), second, first, overrides).all();
    }

    @Test
    void originalIsUnchangedByASwitchoverWhateverTheDefaults() {
        var clusters =
                List.of(
                        brokers(true, Map.of("retention.ms", "1", "local.retention.ms", "-2")),
                        brokers(
                                true,
                                Map.of(
                                        "retention.ms",
                                        "2",
                                        "local.retention.ms",
                                        "1",
                                        "min.insync.replicas",
                                        "1")),
                        brokers(
                                false,
                                Map.of(
                                        "retention.ms",
                                        "2",
                                        "local.retention.ms",
                                        "1",
                                        "min.insync.replicas",
                                        "3")));
        var topics =
                List.<Map<String, String>>of(
                        Map.of(),
                        Map.of("retention.ms", "1"),
                        Map.of("min.insync.replicas", "2"),
                        Map.of("remote.storage.enable", "true"),
                        TIERED);

        for (var first : clusters) {
            for (var second : clusters) {
                assertThat(topics)
                        .allSatisfy(overrides ->
                                assertThat(roundTrip(overrides, first, second))
                                        .isEqualTo(overrides));
            }
        }
    }

    @Test
    void tieringFollowsOnlyWhereThereIsAStore() {
        var original = topic(TIERED).build();
        var withStore = brokers(true, Map.of());

        assertThat(TopicOverrides.of(original, withStore, withStore, Map.of()))
                .isEqualTo(new TopicOverrides(TIERED, Map.of(), false));
        assertThat(TopicOverrides.of(original, withStore, brokers(false, Map.of()), Map.of()))
                .isEqualTo(new TopicOverrides(Map.of(), Map.of(), true));
    }

    @Test
    void tieredCopyKeepsItsRemoteRecordsUnlessTheOriginalHasDeletedItsOwn() {
        var withStore = brokers(true, Map.of());
        var disabled =
                Map.of("remote.storage.enable", "false", "remote.log.delete.on.disable", "true");

        assertThat(TopicOverrides.of(topic(Map.of()).build(), withStore, withStore, TIERED).all())
                .isEqualTo(TIERED);
        assertThat(TopicOverrides.of(topic(disabled).build(), withStore, withStore, TIERED).all())
                .isEqualTo(disabled);
    }
}
