package io.moldau.metadata;

import static io.moldau.metadata.Images.after;
import static io.moldau.metadata.Images.refusal;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.metadata.MetadataCommand.AddAccessRule;
import io.moldau.metadata.MetadataCommand.RaiseFeatureLevel;
import io.moldau.metadata.MetadataCommand.RemoveAccessRule;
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

class AccessDecisionsTest {
    private static final ClusterImage CLUSTER =
            after(new RaiseFeatureLevel("", ClusterImage.SECURITY_LEVEL), Images.cluster(1));

    private static AclBinding rule(ResourceType type, String name, String principal) {
        return rule(type, name, PatternType.LITERAL, principal);
    }

    private static AclBinding rule(
            ResourceType type, String name, PatternType pattern, String principal) {
        return new AclBinding(
                new ResourcePattern(type, name, pattern),
                new AccessControlEntry(principal, "*", AclOperation.READ, AclPermissionType.ALLOW));
    }

    @Test
    void keepsARuleUntilItIsRemoved() {
        var orders = rule(ResourceType.TOPIC, "orders", "User:edu");
        var logs = rule(ResourceType.TOPIC, "logs-", PatternType.PREFIXED, "User:edu");
        var both = after(new AddAccessRule(logs), after(new AddAccessRule(orders), CLUSTER));

        assertThat(both.accessRules().inOrder()).containsExactly(logs, orders);
        assertThat(after(new RemoveAccessRule(orders), both).accessRules().inOrder())
                .containsExactly(logs);
    }

    @Test
    void theSameRuleTwiceIsOneRule() {
        var add = new AddAccessRule(rule(ResourceType.GROUP, "g", "User:edu"));
        var image = after(add, CLUSTER);

        assertThat(after(add, image)).isSameAs(image);
    }

    @Test
    void refusesWhatCouldNeverMatch() {
        assertThat(mistakeOf(rule(ResourceType.TOPIC, "", "User:edu")))
                .isEqualTo("The ACL's resource name must not be empty.");
        assertThat(mistakeOf(rule(ResourceType.CLUSTER, "mine", "User:edu")))
                .isEqualTo("The only valid name for a CLUSTER resource is kafka-cluster.");
        assertThat(mistakeOf(rule(ResourceType.TOPIC, "orders", "edu")))
                .isEqualTo("A principal must have the form type:name, such as User:alice, but is 'edu'.");
        assertThat(mistakeOf(rule(ResourceType.UNKNOWN, "orders", "User:edu")))
                .startsWith("The ACL contains an unknown or unsupported element");
    }

    private static String mistakeOf(AclBinding rule) {
        var refused = refusal(new AddAccessRule(rule), CLUSTER);
        assertThat(refused.error()).isEqualTo(Errors.INVALID_REQUEST);
        return refused.message();
    }

    @Test
    void aClusterThatIsNotThereYetSaysHowToGetThere() {
        var add = new AddAccessRule(rule(ResourceType.TOPIC, "orders", "User:edu"));

        assertThat(refusal(add, Images.cluster(1)).message())
                .contains("moldau cluster upgrade finalize");
    }

    @Test
    void rulesSurviveTheLogAndTheSnapshot() throws IOException {
        var state = new MetadataState();
        state.apply(Images.node(1, 1, null));
        state.apply(new RaiseFeatureLevel("", ClusterImage.SECURITY_LEVEL));
        var rule = rule(ResourceType.TRANSACTIONAL_ID, "tx-", PatternType.PREFIXED, "User:a:b");
        for (MetadataCommand command :
                new MetadataCommand[] {new AddAccessRule(rule), new RemoveAccessRule(rule)}) {
            var bytes = CommandCodec.encode(command).toByteArray();
            assertThat(CommandCodec.decode(Command.parseFrom(bytes))).isEqualTo(command);
        }
        state.apply(new AddAccessRule(rule));

        var snapshot = new ByteArrayOutputStream();
        SnapshotCodec.write(state, snapshot);
        var restored = new MetadataState();
        SnapshotCodec.read(restored, new ByteArrayInputStream(snapshot.toByteArray()));

        assertThat(restored.image().accessRules().inOrder()).containsExactly(rule);
    }
}
