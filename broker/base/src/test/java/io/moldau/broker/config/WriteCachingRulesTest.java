package io.moldau.broker.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.group.InMemoryMetadataStore;
import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.MetadataCommand.RaiseFeatureLevel;
import io.moldau.metadata.MetadataCommand.RegisterNode;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class WriteCachingRulesTest {
    private final InMemoryMetadataStore store = new InMemoryMetadataStore();

    @BeforeEach
    void raiseToTheLevelOfTheLastRelease() {
        store.apply(new RaiseFeatureLevel("", FeatureLevel.DURABLE_WRITES.number() - 1));
    }

    @Test
    void aNewClusterThatOnlyWaitsForAMemberSyncs() {
        assertThat(WriteCachingRules.staticDefaults(store.image())).isEmpty();
    }

    @Test
    void aClusterWithANodeOfTheLastReleaseCaches() {
        store.apply(
                new RegisterNode(
                        2,
                        new Uuid(1, 2),
                        new Uuid(2, 2),
                        List.of(),
                        null,
                        null,
                        store.image().featureLevel(),
                        -1,
                        true));

        assertThat(WriteCachingRules.staticDefaults(store.image()))
                .containsEntry("log.write.caching", "true");
    }
}
