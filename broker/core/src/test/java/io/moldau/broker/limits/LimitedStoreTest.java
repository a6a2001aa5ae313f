package io.moldau.broker.limits;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.api.HandlerFixture;
import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.MetadataCommand.CreateTopic;
import io.moldau.metadata.MetadataCommand.IssueToken;
import io.moldau.metadata.MetadataCommand.RaiseFeatureLevel;
import io.moldau.metadata.MetadataCommand.SetTokenExpiry;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.TokenImage;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.junit.jupiter.api.Test;

class LimitedStoreTest {
    private static final KafkaPrincipal ANN = new KafkaPrincipal(KafkaPrincipal.USER_TYPE, "ann");

    private final HandlerFixture fixture =
            new HandlerFixture("max.delegation.tokens", "2", "max.topics", "1");
    private final LimitedStore store =
            new LimitedStore(fixture.store, fixture::config, TestMemory.unlimited());

    private Outcome issue(String id) {
        return store.submit(new IssueToken(new TokenImage(id, ANN, ANN, List.of(), 0, 2, 1)))
                .join();
    }

    @Test
    void aDelegationTokenBeyondTheLimitIsRejectedUntilAnotherIsRemoved() {
        store.submit(new RaiseFeatureLevel(fixture.image().clusterId(), FeatureLevel.NEWEST))
                .join();
        assertThat(List.of(issue("a"), issue("b"))).allMatch(Outcome.Accepted.class::isInstance);

        assertThat(issue("c"))
                .isEqualTo(
                        new Outcome.Rejected(
                                Errors.POLICY_VIOLATION,
                                "The request would exceed the limit max.delegation.tokens=2."));

        store.submit(new SetTokenExpiry("a", null)).join();
        assertThat(issue("c")).isInstanceOf(Outcome.Accepted.class);
        assertThat(fixture.image().tokens().keySet()).containsExactlyInAnyOrder("b", "c");
    }

    @Test
    void internalTopicsDoNotCountAgainstTheLimitOfTopics() {
        fixture.store.withTopic("__consumer_offsets", 1);

        assertThat(create("a")).isInstanceOf(Outcome.TopicPlaced.class);
        assertThat(create("b"))
                .isEqualTo(
                        new Outcome.Rejected(
                                Errors.POLICY_VIOLATION,
                                "The request would exceed the limit max.topics=1."));
    }

    private Outcome create(String topic) {
        return store.submit(
                        CreateTopic.withAutomaticPlacement(
                                topic, Uuid.randomUuid(), 1, 1, Map.of(), 0))
                .join();
    }
}
