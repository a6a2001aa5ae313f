package io.moldau.broker.api.share;

import static io.moldau.broker.api.HandlerFixture.call;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.group.InMemoryMetadataStore;
import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.MetadataCommand.RaiseFeatureLevel;
import io.moldau.metadata.MetadataCommand.RegisterNode;
import io.moldau.metadata.MetadataCommand.SetClusterId;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

class ShareFeatureGateTest {
    private final InMemoryMetadataStore store = new InMemoryMetadataStore();

    /// The handler rejects the request before it uses a collaborator, because it has no member id.
    private Errors send() {
        var gate = new ShareFeatureGate<>(new ShareAcknowledgeHandler(null), store);
        return Errors.forCode(call(gate, 1, new ShareAcknowledgeRequestData()).errorCode());
    }

    @Test
    void requestIsRetriableInANewClusterUntilItHasTheFeatureLevel() {
        assertThat(send()).isEqualTo(Errors.COORDINATOR_LOAD_IN_PROGRESS);

        store.submit(new SetClusterId("cluster")).join();
        store.submit(new RaiseFeatureLevel("cluster", FeatureLevel.SHARE_GROUPS.number())).join();

        assertThat(send()).isEqualTo(Errors.INVALID_REQUEST);
    }

    @Test
    void requestIsRejectedWhileANodeRunsAnOlderVersion() {
        int olderLevel = FeatureLevel.SHARE_GROUPS.number() - 1;

        store.submit(
                        new RegisterNode(
                                2,
                                new Uuid(1, 2),
                                new Uuid(2, 2),
                                List.of(),
                                null,
                                null,
                                olderLevel,
                                -1,
                                true))
                .join();

        assertThat(send()).isEqualTo(Errors.UNSUPPORTED_VERSION);
    }
}
