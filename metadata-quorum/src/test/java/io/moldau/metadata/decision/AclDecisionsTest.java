package io.moldau.metadata.decision;

import static io.moldau.metadata.Images.after;
import static io.moldau.metadata.Images.rejection;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.Images;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataCommand.CreateAcl;
import io.moldau.metadata.MetadataCommand.DeleteAcl;
import io.moldau.metadata.MetadataCommand.RaiseFeatureLevel;
import io.moldau.metadata.codec.CommandCodec;
import io.moldau.metadata.codec.SnapshotCodec;
import io.moldau.metadata.machine.MetadataState;
import io.moldau.proto.metadata.Command;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Test;

class AclDecisionsTest {
    private static final ClusterImage CLUSTER =
            after(new RaiseFeatureLevel("", FeatureLevel.SECURITY.number()), Images.cluster(1));

    private static AclBinding acl(ResourceType type, String name, String principal) {
        return acl(type, name, PatternType.LITERAL, principal);
    }

    private static AclBinding acl(
            ResourceType type, String name, PatternType pattern, String principal) {
        return new AclBinding(
                new ResourcePattern(type, name, pattern),
                new AccessControlEntry(principal, "*", AclOperation.READ, AclPermissionType.ALLOW));
    }

    @Test
    void keepsAnAclUntilItIsDeleted() {
        var orders = acl(ResourceType.TOPIC, "orders", "User:edu");
        var logs = acl(ResourceType.TOPIC, "logs-", PatternType.PREFIXED, "User:edu");
        var both = after(new CreateAcl(logs), after(new CreateAcl(orders), CLUSTER));

        assertThat(both.acls().sorted()).containsExactly(logs, orders);
        assertThat(after(new DeleteAcl(orders), both).acls().sorted()).containsExactly(logs);
    }

    @Test
    void creatingAnExistingAclHasNoEffect() {
        var add = new CreateAcl(acl(ResourceType.GROUP, "g", "User:edu"));
        var image = after(add, CLUSTER);

        assertThat(after(add, image)).isSameAs(image);
    }

    @Test
    void rejectsAclsThatCouldNeverMatch() {
        assertThat(errorMessageOf(acl(ResourceType.TOPIC, "", "User:edu")))
                .isEqualTo("The ACL's resource name must not be empty.");
        assertThat(errorMessageOf(acl(ResourceType.CLUSTER, "mine", "User:edu")))
                .isEqualTo("The only valid name for a CLUSTER resource is kafka-cluster.");
        assertThat(errorMessageOf(acl(ResourceType.TOPIC, "orders", "edu")))
                .isEqualTo(
                        "A principal must have the form type:name, such as User:alice, but is"
                                + " 'edu'.");
        assertThat(errorMessageOf(acl(ResourceType.UNKNOWN, "orders", "User:edu")))
                .startsWith("The ACL contains an unknown or unsupported element");
    }

    private static String errorMessageOf(AclBinding acl) {
        var rejected = rejection(new CreateAcl(acl), CLUSTER);
        assertThat(rejected.error()).isEqualTo(Errors.INVALID_REQUEST);
        return rejected.message();
    }

    @Test
    void rejectionBelowTheSecurityLevelNamesTheUpgradeCommand() {
        var add = new CreateAcl(acl(ResourceType.TOPIC, "orders", "User:edu"));

        assertThat(rejection(add, Images.cluster(1)).message())
                .contains("moldau cluster upgrade finalize");
    }

    @Test
    void aclsRoundTripThroughTheLogAndSnapshots() throws IOException {
        var state = new MetadataState();
        state.apply(Images.node(1, 1, null));
        state.apply(new RaiseFeatureLevel("", FeatureLevel.SECURITY.number()));
        var acl = acl(ResourceType.TRANSACTIONAL_ID, "tx-", PatternType.PREFIXED, "User:a:b");
        for (MetadataCommand command :
                new MetadataCommand[] {new CreateAcl(acl), new DeleteAcl(acl)}) {
            var bytes = CommandCodec.encode(command).toByteArray();
            assertThat(CommandCodec.decode(Command.parseFrom(bytes))).isEqualTo(command);
        }
        state.apply(new CreateAcl(acl));

        var snapshot = new ByteArrayOutputStream();
        SnapshotCodec.write(state, snapshot);
        var restored = new MetadataState();
        SnapshotCodec.read(restored, new ByteArrayInputStream(snapshot.toByteArray()));

        assertThat(restored.image().acls().sorted()).containsExactly(acl);
    }
}
