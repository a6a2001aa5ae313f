package io.moldau.broker.limits;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.config.SettingSources;
import io.moldau.broker.group.GroupUsage;
import io.moldau.broker.group.InMemoryMetadataStore;
import io.moldau.env.Clock;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

class GroupAdmissionTest {
    private long nowNanos;
    private GroupUsage usage = new GroupUsage(0, 0);

    private GroupAdmission admission(String limit, int value) throws Exception {
        var config = BrokerConfig.load(SettingSources.of(Map.of(limit, String.valueOf(value))));
        var clock =
                new Clock() {
                    @Override
                    public long wallMs() {
                        return 0;
                    }

                    @Override
                    public long monotonicNanos() {
                        return nowNanos;
                    }
                };
        return new GroupAdmission(
                new InMemoryMetadataStore(),
                () -> CompletableFuture.completedFuture(usage),
                () -> config,
                TestMemory.unlimited(),
                clock);
    }

    private static Errors join(GroupAdmission admission, long bytes) {
        var rejection = admission.admitMember("g", bytes).join();
        return rejection == null ? Errors.NONE : rejection.error();
    }

    @Test
    void aRetriedJoinIsNotRejectedForItsOwnFirstAttempt() throws Exception {
        var admission = admission("max.group.members.per.node", 1);
        assertThat(join(admission, 0)).isEqualTo(Errors.NONE);

        var retried = join(admission, 0);

        assertThat(retried).isEqualTo(Errors.COORDINATOR_LOAD_IN_PROGRESS);
        nowNanos += TimeUnit.SECONDS.toNanos(1);
        assertThat(join(admission, 0)).isEqualTo(Errors.NONE);
    }

    @Test
    void aRetriedJoinIsNotRejectedForItsOwnGroup() throws Exception {
        var admission = admission("max.groups", 1);
        assertThat(join(admission, 0)).isEqualTo(Errors.NONE);

        var retried = join(admission, 0);

        assertThat(retried).isEqualTo(Errors.COORDINATOR_LOAD_IN_PROGRESS);
    }

    @Test
    void aStreamsHeartbeatIsRejectedAtTheLimitOnlyIfItAddsMetadata() throws Exception {
        var config =
                BrokerConfig.load(
                        SettingSources.of(Map.of("max.group.member.bytes.per.node", "1000")));
        var admission =
                new RequestAdmission(
                        new InMemoryMetadataStore(),
                        () -> CompletableFuture.completedFuture(new GroupUsage(1, 1_000)),
                        () -> config,
                        TestMemory.unlimited(),
                        Clock.system());
        var heartbeat =
                new StreamsGroupHeartbeatRequestData()
                        .setGroupId("g")
                        .setMemberId("m")
                        .setMemberEpoch(1);
        assertThat(admission.check(heartbeat).join()).isNull();

        var rejection = admission.check(heartbeat.setRackId("rack")).join();

        assertThat(rejection.error()).isEqualTo(Errors.POLICY_VIOLATION);
    }

    @Test
    void aJoinBeyondTheCountedMetadataIsRejected() throws Exception {
        var admission = admission("max.group.member.bytes.per.node", 1_000);
        usage = new GroupUsage(1, 900);

        assertThat(join(admission, 101)).isEqualTo(Errors.POLICY_VIOLATION);
        assertThat(join(admission, 100)).isEqualTo(Errors.NONE);
    }
}
