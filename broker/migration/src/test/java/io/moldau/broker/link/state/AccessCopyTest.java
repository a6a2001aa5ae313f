package io.moldau.broker.link.state;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.moldau.broker.api.security.SaltedPasswords;
import io.moldau.broker.link.common.LinkException;
import io.moldau.broker.link.common.LinkFixture;
import io.moldau.metadata.MetadataCommand.CreateAcl;
import io.moldau.metadata.MetadataCommand.EnsureUser;
import io.moldau.metadata.SaltedCredential;
import io.moldau.metadata.UserImage;
import io.moldau.proto.link.PeerLogin;
import io.moldau.proto.link.ReadStateRequest;
import io.moldau.proto.link.ReadStateResponse;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/// The users of a primary, as its [StateService] sends them and a standby applies them.
class AccessCopyTest {
    private static final PeerConnection TLS = new PeerConnection("User:link", true);
    private static final PeerConnection PLAINTEXT = new PeerConnection("User:link", false);

    @AutoClose private final LinkFixture primary = new LinkFixture();
    @AutoClose private final LinkFixture standby = new LinkFixture();
    private final StateService service = new StateService();

    private static UserImage user(String name, String password, boolean isAdmin) {
        var mechanism = ScramMechanism.SCRAM_SHA_256;
        var credential =
                SaltedPasswords.credential(
                        mechanism,
                        SaltedCredential.ITERATIONS_MIN,
                        password.getBytes(StandardCharsets.UTF_8));
        return new UserImage(name, Map.of(mechanism, credential), isAdmin);
    }

    private ReadStateResponse read(PeerConnection connection, List<ByteString> known)
            throws LinkException {
        var request = ReadStateRequest.newBuilder().setWithKeys(true).addAllKnownDigests(known);
        return service.read(primary.link, request.build(), connection);
    }

    private AccessCopy copy(PeerConnection connection) throws LinkException {
        return copy(connection, read(connection, List.of()).getLogin());
    }

    private AccessCopy copy(PeerConnection connection, PeerLogin login) throws LinkException {
        var response = read(connection, List.of());
        var state =
                ClusterState.decode(
                        response.getPartsList().stream()
                                .map(ReadStateResponse.Part::getState)
                                .toList());
        var copy =
                new AccessCopy(
                        standby.controller(),
                        new ReceivedState(state, response.getKeysProblem(), 0, login));
        copy.run();
        return copy;
    }

    @Test
    void standbyGetsThePasswordsAndTheAdministratorsOfThePrimary() throws Exception {
        for (var user :
                List.of(
                        user("new", "a", true),
                        user("promoted", "b", true),
                        user("demoted", "c", false),
                        user("changed", "d", false))) {
            primary.store.apply(new EnsureUser(user));
        }
        for (var user :
                List.of(
                        user("removed", "e", true),
                        user("promoted", "f", false),
                        user("demoted", "g", true),
                        user("changed", "h", false))) {
            standby.store.apply(new EnsureUser(user));
        }

        assertThat(copy(TLS).userProblems).isEmpty();

        assertThat(standby.link.image().users()).isEqualTo(primary.link.image().users());
    }

    @Test
    void withoutTlsNoKeyIsSentButARemovedUserIsRemoved() throws Exception {
        var ann = user("ann", "secret", false);
        primary.store.apply(new EnsureUser(ann));
        standby.store.apply(new EnsureUser(user("removed", "secret", false)));

        assertThat(copy(PLAINTEXT).userProblems).singleElement().asString().contains("TLS");

        assertThat(standby.link.image().users()).isEmpty();
        var credential = ann.credentials().get(ScramMechanism.SCRAM_SHA_256);
        assertThat(read(PLAINTEXT, List.of()).toByteString().toString(StandardCharsets.ISO_8859_1))
                .doesNotContain(
                        credential.storedKey().toString(StandardCharsets.ISO_8859_1),
                        credential.serverKey().toString(StandardCharsets.ISO_8859_1));
    }

    @Test
    void withoutKeysAChangedPasswordStopsWorkingAndAnUnchangedOneStays() throws Exception {
        var unchanged = user("unchanged", "secret", false);
        primary.store.apply(new EnsureUser(unchanged));
        primary.store.apply(new EnsureUser(user("changed", "new", false)));
        standby.store.apply(new EnsureUser(unchanged));
        standby.store.apply(new EnsureUser(user("changed", "old", false)));

        copy(PLAINTEXT);

        assertThat(standby.link.image().users()).isEqualTo(Map.of("unchanged", unchanged));
    }

    @Test
    void onlyTheLinksUserKeepsTheRightsThatThePrimaryHasRevokedForAllUsers() throws Exception {
        enableAuthorizer();
        standby.store.apply(new CreateAcl(allowOnCluster("User:*", AclOperation.ALL)));
        standby.store.apply(new CreateAcl(allowOnCluster("User:link", AclOperation.ALTER_CONFIGS)));

        for (int pass = 0; pass < 2; pass++) {
            assertThat(copy(TLS).aclProblems).singleElement().asString().contains("User:link");

            assertThat(standby.link.image().acls().sorted())
                    .containsExactlyInAnyOrder(
                            allowOnCluster("User:link", AclOperation.CLUSTER_ACTION),
                            allowOnCluster("User:link", AclOperation.ALTER));
        }
    }

    @Test
    void linksUserThatStaysAnAdministratorGetsItsNewPassword() throws Exception {
        enableAuthorizer();
        var demoted = user("link", "new", false);
        primary.store.apply(new EnsureUser(demoted));
        standby.store.apply(new EnsureUser(user("link", "old", true)));

        copy(
                TLS,
                PeerLogin.newBuilder()
                        .setPrincipal("User:link")
                        .setScramUser("link")
                        .setHasCurrentPassword(true)
                        .build());

        assertThat(standby.link.image().user("link"))
                .isEqualTo(new UserImage("link", demoted.credentials(), true));
    }

    private void enableAuthorizer() {
        standby.settings.put(
                "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer");
    }

    private static AclBinding allowOnCluster(String principal, AclOperation operation) {
        return new AclBinding(
                new ResourcePattern(ResourceType.CLUSTER, "kafka-cluster", PatternType.LITERAL),
                new AccessControlEntry(principal, "*", operation, AclPermissionType.ALLOW));
    }

    @Test
    void onlyTheChangedPartIsSentAgain() throws Exception {
        var known =
                read(TLS, List.of()).getPartsList().stream()
                        .map(ReadStateResponse.Part::getDigest)
                        .toList();
        assertThat(read(TLS, known).getPartsList()).noneMatch(ReadStateResponse.Part::hasState);

        primary.store.apply(new EnsureUser(user("ann", "secret", false)));

        assertThat(read(TLS, known).getPartsList())
                .filteredOn(ReadStateResponse.Part::hasState)
                .singleElement()
                .matches(ReadStateResponse.Part::getHasKeys);
    }
}
