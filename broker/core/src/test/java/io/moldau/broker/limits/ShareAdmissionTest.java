package io.moldau.broker.limits;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.config.SettingSources;
import io.moldau.broker.group.GroupUsage;
import io.moldau.broker.group.InMemoryMetadataStore;
import io.moldau.env.Clock;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ShareAdmissionTest {
    @ParameterizedTest
    @CsvSource({
        "0, 10, NONE",
        "0, 200, POLICY_VIOLATION",
        "2, 10, NONE",
        "2, 200, POLICY_VIOLATION",
        "-1, 200, NONE"
    })
    void subscriptionCountsAsMemberMetadata(int epoch, int nameLength, Errors expected)
            throws Exception {
        var config =
                BrokerConfig.load(
                        SettingSources.of(Map.of("max.group.member.bytes.per.node", "1000")));
        var admission =
                new RequestAdmission(
                        new InMemoryMetadataStore(),
                        () -> CompletableFuture.completedFuture(new GroupUsage(1, 800)),
                        () -> config,
                        TestMemory.unlimited(),
                        Clock.system());
        var heartbeat =
                new ShareGroupHeartbeatRequestData()
                        .setGroupId("workers")
                        .setMemberId("a")
                        .setMemberEpoch(epoch)
                        .setSubscribedTopicNames(List.of("x".repeat(nameLength)));

        var rejection = admission.check(heartbeat).join();

        assertThat(rejection == null ? Errors.NONE : rejection.error()).isEqualTo(expected);
    }
}
