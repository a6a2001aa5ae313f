package io.moldau.metadata.decision;

import static org.apache.kafka.clients.admin.ScramMechanism.SCRAM_SHA_256;
import static org.apache.kafka.clients.admin.ScramMechanism.SCRAM_SHA_512;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.moldau.metadata.Administrator;
import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.Images;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataCommand.AlterUser;
import io.moldau.metadata.MetadataCommand.EnsureUser;
import io.moldau.metadata.MetadataCommand.KeepAdministrator;
import io.moldau.metadata.MetadataCommand.RaiseFeatureLevel;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.SaltedCredential;
import io.moldau.metadata.UserImage;
import io.moldau.metadata.codec.CommandCodec;
import io.moldau.metadata.codec.SnapshotCodec;
import io.moldau.metadata.machine.MetadataState;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class UserDecisionsTest {
    private final MetadataState state = new MetadataState();

    @BeforeEach
    void finalizeSecurityLevel() {
        state.apply(Images.node(1, 7, null));
        state.apply(new RaiseFeatureLevel("", FeatureLevel.SECURITY.number()));
    }

    private static SaltedCredential credential(int iterations, String key) {
        var bytes = ByteString.copyFromUtf8(key);
        return new SaltedCredential(iterations, bytes, bytes, bytes);
    }

    private static AlterUser upsert(String name, ScramMechanism mechanism, String key) {
        return new AlterUser(name, Map.of(mechanism, credential(4096, key)), Set.of());
    }

    private static EnsureUser ensure(String name, String key, boolean admin) {
        var credentials = Map.of(SCRAM_SHA_512, credential(4096, key));
        return new EnsureUser(new UserImage(name, credentials, admin));
    }

    private static Errors error(Outcome outcome) {
        return outcome instanceof Outcome.Rejected(var error, _) ? error : Errors.NONE;
    }

    @Test
    void aDeletionIsRejectedIfTheRemainingAdministratorIsGone() {
        state.apply(upsert("ann", SCRAM_SHA_512, "key"));
        state.apply(upsert("bob", SCRAM_SHA_512, "key"));
        assertThat(error(state.apply(deleteKeeping("ann", "bob"))))
                .isEqualTo(Errors.UNSUPPORTED_VERSION);
        state.apply(new RaiseFeatureLevel("", FeatureLevel.KEPT_ADMINISTRATOR.number()));

        state.apply(deleteKeeping("ann", "bob"));
        var second = state.apply(deleteKeeping("bob", "ann"));

        assertThat(error(second)).isEqualTo(KeepAdministrator.CONFLICT);
        assertThat(state.image().users()).containsOnlyKeys("bob");
    }

    private static MetadataCommand deleteKeeping(String deleted, String kept) {
        var deletion = new AlterUser(deleted, Map.of(), Set.of(SCRAM_SHA_512));
        return CommandCodec.decode(
                CommandCodec.encode(
                        new KeepAdministrator(
                                deletion, new Administrator(kept, SCRAM_SHA_512, null))));
    }

    @Test
    void aUserHasOneCredentialForEachMechanism() {
        state.apply(upsert("edu", SCRAM_SHA_256, "old"));
        state.apply(upsert("edu", SCRAM_SHA_512, "other"));

        state.apply(upsert("edu", SCRAM_SHA_256, "new"));

        assertThat(state.image().user("edu").credentials())
                .isEqualTo(
                        Map.of(
                                SCRAM_SHA_256, credential(4096, "new"),
                                SCRAM_SHA_512, credential(4096, "other")));
    }

    @Test
    void aUserWithoutCredentialsIsRemoved() {
        state.apply(upsert("edu", SCRAM_SHA_256, "key"));

        state.apply(new AlterUser("edu", Map.of(), Set.of(SCRAM_SHA_256)));

        assertThat(state.image().users()).isEmpty();
    }

    @Test
    void deletingAMissingCredentialRejectsTheWholeCommand() {
        state.apply(upsert("edu", SCRAM_SHA_256, "key"));

        var outcome =
                state.apply(
                        new AlterUser(
                                "edu",
                                Map.of(SCRAM_SHA_256, credential(4096, "new")),
                                Set.of(SCRAM_SHA_512)));

        assertThat(error(outcome)).isEqualTo(Errors.RESOURCE_NOT_FOUND);
        assertThat(state.image().user("edu").credentials())
                .isEqualTo(Map.of(SCRAM_SHA_256, credential(4096, "key")));
    }

    @Test
    void iterationsMustBeWithinKafkasLimits() {
        for (int iterations : new int[] {0, 4095, 16_385}) {
            var upsertions = Map.of(SCRAM_SHA_256, credential(iterations, "key"));
            assertThat(error(state.apply(new AlterUser("edu", upsertions, Set.of()))))
                    .isEqualTo(Errors.UNACCEPTABLE_CREDENTIAL);
        }
        var upsertions = Map.of(SCRAM_SHA_256, credential(16_384, "key"));
        assertThat(error(state.apply(new AlterUser("edu", upsertions, Set.of()))))
                .isEqualTo(Errors.NONE);
    }

    @Test
    void ensuringAnExistingUserKeepsItsCurrentPassword() {
        state.apply(ensure("root", "first", true));
        state.apply(upsert("root", SCRAM_SHA_512, "changed"));

        state.apply(ensure("root", "first", true));

        assertThat(state.image().user("root"))
                .isEqualTo(
                        new UserImage(
                                "root", Map.of(SCRAM_SHA_512, credential(4096, "changed")), true));
    }

    @Test
    void aRecreatedUserIsNotAnAdmin() {
        state.apply(ensure("root", "first", true));
        state.apply(new AlterUser("root", Map.of(), Set.of(SCRAM_SHA_512)));

        state.apply(upsert("root", SCRAM_SHA_512, "second"));

        assertThat(state.image().user("root").admin()).isFalse();
    }

    @Test
    void rejectionBelowTheSecurityLevelNamesTheUpgradeCommand() {
        var notUpgraded = new MetadataState();
        notUpgraded.apply(Images.node(1, 7, null));

        var outcome = notUpgraded.apply(upsert("edu", SCRAM_SHA_256, "key"));

        assertThat(outcome).isInstanceOf(Outcome.Rejected.class);
        assertThat(((Outcome.Rejected) outcome).message())
                .contains("moldau cluster upgrade finalize");
    }

    @Test
    void usersRoundTripThroughTheLogAndSnapshots() throws IOException {
        for (var command :
                new MetadataCommand[] {
                    upsert("edu", SCRAM_SHA_256, "key"),
                    ensure("root", "first", true),
                    new AlterUser("edu", Map.of(), Set.of(SCRAM_SHA_256)),
                    upsert("ada", SCRAM_SHA_512, "key")
                }) {
            assertThat(CommandCodec.decode(CommandCodec.encode(command))).isEqualTo(command);
            state.apply(command);
        }

        var out = new ByteArrayOutputStream();
        SnapshotCodec.write(state, out);
        var restored = new MetadataState();
        SnapshotCodec.read(restored, new ByteArrayInputStream(out.toByteArray()));

        assertThat(restored.image().users()).hasSize(2).isEqualTo(state.image().users());
    }

    @Test
    void keysAreNotPrinted() {
        assertThat(ensure("root", "secret-key", true).toString()).doesNotContain("secret-key");
    }
}
