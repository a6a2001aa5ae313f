package io.moldau.broker.limits;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.config.SettingSources;
import io.moldau.broker.group.InMemoryMetadataStore;
import io.moldau.env.Clock;
import io.moldau.env.MemoryBudget;
import io.moldau.env.MemoryUse;
import io.moldau.metadata.MetadataCommand.CommitOffsets;
import io.moldau.metadata.MetadataCommand.ExpireOffsets;
import io.moldau.metadata.PartitionCommit;
import io.moldau.metadata.TopicCommits;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// The groups `idle-10`, `idle-20` and `idle-30` have expired, and made their last commits that
/// many days ago.
class ExpiredOffsetsEvictorTest {
    private static final long MB = 1 << 20;

    private final InMemoryMetadataStore store = new InMemoryMetadataStore();
    private final Uuid topicId = store.withTopic("t", 2);
    private final MemoryBudget budget = MemoryBudget.of(256 * MB, 128 * MB, 1024 * MB);
    private final MetadataMemory memory =
            new MetadataMemory(
                    store,
                    new ClusterMemory(1, budget, store::image),
                    Runnable::run,
                    Clock.system());

    @BeforeEach
    void expireGroups() {
        for (int days : List.of(10, 30, 20)) {
            commit("idle-" + days, 0, days);
            store.apply(new ExpireOffsets("idle-" + days, List.of(), true, -1));
        }
        memory.tick();
    }

    private void commit(String group, int partition, int daysAgo) {
        long commitMs = Clock.system().wallMs() - TimeUnit.DAYS.toMillis(daysAgo);
        var commits =
                new TopicCommits(topicId, "t", List.of(new PartitionCommit(partition, 1, -1, "")));
        store.apply(new CommitOffsets(group, commitMs, -1, List.of(commits), -1));
    }

    private void evict(Map<String, String> settings) {
        var config = BrokerConfig.load(SettingSources.of(settings));
        new ExpiredOffsetsEvictor(store, () -> config, memory, Runnable::run, Clock.system())
                .tick(store.controllerRole());
    }

    @Test
    void nothingIsDroppedBelowTheLimits() {
        evict(Map.of("max.groups", "3", "max.committed.offsets", "3"));

        assertThat(store.offsets().expired().groups()).hasSize(3);
    }

    @Test
    void fullMemoryAdmitsNewOffsetsAndDropsTheOldestExpiredOnes() {
        var account = budget.account(MemoryUse.METADATA);
        memory.tick();
        long roomBytes = store.offsets().expired().heapBytes() - 1;
        account.setLimitBytes(account.usedBytes() + roomBytes);
        memory.tick();
        assertThat(memory.admitOffsets(roomBytes)).isNull();

        evict(Map.of());

        assertThat(store.offsets().expired().groups()).containsOnly("idle-10", "idle-20");
    }

    @Test
    void aGroupThatHasReturnedLosesItsExpiredOffsetsLast() {
        commit("idle-30", 1, 0);

        evict(Map.of("max.committed.offsets", "2"));

        assertThat(store.offsets().expired().groups()).containsOnly("idle-30");
    }

    @Test
    void aRetentionPeriodThatIsSetLaterAppliesToExpiredOffsets() {
        evict(Map.of("offsets.retention.minutes", String.valueOf(TimeUnit.DAYS.toMinutes(15))));

        assertThat(store.offsets().expired().groups()).containsOnly("idle-10");
    }
}
