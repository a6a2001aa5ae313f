package io.moldau.broker.app;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.api.security.SaltedPasswords;
import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.MetadataCommand.RaiseFeatureLevel;
import io.moldau.metadata.MetadataCommand.RegisterNode;
import io.moldau.metadata.UserImage;
import io.moldau.quorum.MetadataQuorum;
import io.moldau.quorum.common.QuorumConfig;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class InitialUserCreatorTest {
    @TempDir Path directory;
    private MetadataQuorum quorum;

    @BeforeEach
    void startQuorum() {
        quorum = MetadataQuorum.start(QuorumConfig.of(directory, 1));
        var node =
                new RegisterNode(
                        1,
                        Uuid.randomUuid(),
                        Uuid.randomUuid(),
                        List.of(),
                        null,
                        null,
                        FeatureLevel.NEWEST,
                        -1,
                        /* clean= */ true);
        quorum.submit(node).join();
        var clusterId = quorum.image().clusterId();
        quorum.submit(new RaiseFeatureLevel(clusterId, FeatureLevel.NEWEST)).join();
    }

    @AfterEach
    void closeQuorum() {
        quorum.close();
    }

    private void ensure(String name, boolean admin) {
        var mechanism = ScramMechanism.SCRAM_SHA_512;
        var credential = SaltedPasswords.credential(mechanism, 4096, "secret".getBytes(UTF_8));
        var user = new UserImage(name, Map.of(mechanism, credential), admin);
        InitialUserCreator.ensure(quorum, List.of(user));
    }

    @Test
    void anExistingUserNeedsNoCommand() {
        ensure("ann", /* admin= */ true);
        long index = quorum.readBarrier().join();

        ensure("ann", /* admin= */ true);

        assertThat(quorum.readBarrier().join()).as("only the barrier").isEqualTo(index + 1);
    }

    @Test
    void anExistingUserIsMadeAnAdministrator() {
        ensure("ann", /* admin= */ false);
        assertThat(quorum.image().user("ann").admin()).isFalse();

        ensure("ann", /* admin= */ true);

        assertThat(quorum.image().user("ann").admin()).isTrue();
    }
}
