package io.moldau.metadata.decision;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.Images;
import io.moldau.metadata.MetadataCommand.IssueToken;
import io.moldau.metadata.MetadataCommand.RaiseFeatureLevel;
import io.moldau.metadata.MetadataCommand.RemoveExpiredTokens;
import io.moldau.metadata.MetadataCommand.SetTokenExpiry;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.TokenImage;
import io.moldau.metadata.codec.CommandCodec;
import io.moldau.metadata.codec.SnapshotCodec;
import io.moldau.metadata.machine.MetadataState;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class TokenDecisionsTest {
    private final MetadataState state = new MetadataState();

    @BeforeEach
    void finalizeSecurityLevel() {
        state.apply(Images.node(1, 7, null));
        state.apply(new RaiseFeatureLevel("", FeatureLevel.SECURITY.number()));
    }

    private static KafkaPrincipal user(String name) {
        return new KafkaPrincipal(KafkaPrincipal.USER_TYPE, name);
    }

    private static TokenImage token(String id, long expiryTimestampMs) {
        return new TokenImage(
                id, user("ann"), user("root"), List.of(user("bob")), 10, 900, expiryTimestampMs);
    }

    @Test
    void removesOnlyExpiredTokens() {
        state.apply(new IssueToken(token("short", 100)));
        state.apply(new IssueToken(token("long", 200)));
        state.apply(new IssueToken(token("renewed", 50)));
        state.apply(new SetTokenExpiry("renewed", 300L));

        state.apply(new RemoveExpiredTokens(200));

        assertThat(state.image().tokens()).containsOnlyKeys("long", "renewed");
    }

    @Test
    void aRemovedTokenCannotBeRenewed() {
        state.apply(new IssueToken(token("gone", 100)));
        state.apply(new SetTokenExpiry("gone", null));

        var outcome = state.apply(new SetTokenExpiry("gone", 500L));

        assertThat(outcome)
                .isInstanceOfSatisfying(
                        Outcome.Rejected.class,
                        rejected ->
                                assertThat(rejected.error())
                                        .isEqualTo(Errors.DELEGATION_TOKEN_NOT_FOUND));
        assertThat(state.image().tokens()).isEmpty();
    }

    @Test
    void tokensRoundTripThroughTheLogAndSnapshots() throws IOException {
        for (var command :
                List.of(
                        new IssueToken(token("one", 100)),
                        new IssueToken(token("other", 100)),
                        new SetTokenExpiry("one", 0L),
                        new SetTokenExpiry("other", null),
                        new RemoveExpiredTokens(0))) {
            assertThat(CommandCodec.decode(CommandCodec.encode(command))).isEqualTo(command);
            state.apply(command);
        }

        var out = new ByteArrayOutputStream();
        SnapshotCodec.write(state, out);
        var restored = new MetadataState();
        SnapshotCodec.read(restored, new ByteArrayInputStream(out.toByteArray()));

        assertThat(restored.image().tokens()).hasSize(1).isEqualTo(state.image().tokens());
    }
}
