package io.moldau.broker.link.sync;

import static org.apache.kafka.common.acl.AclPermissionType.ALLOW;
import static org.apache.kafka.common.acl.AclPermissionType.DENY;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.metadata.Acls;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Test;

class RevokedAccessTest {
    private static AclBinding read(AclPermissionType type, String user, String host, String topic) {
        return new AclBinding(
                new ResourcePattern(ResourceType.TOPIC, topic, PatternType.LITERAL),
                new AccessControlEntry("User:" + user, host, AclOperation.READ, type));
    }

    private static RevokedAccess after(AclBinding revoked, AclBinding... remaining) {
        return RevokedAccess.of(
                List.of(revoked),
                List.of("orders", "news"),
                Set.of(remaining),
                Acls.EMPTY.plus(revoked),
                false);
    }

    @Test
    void deniesOnlyTheCopiesThatTheSourceNoLongerAllows() {
        var access = after(read(ALLOW, "ann", "*", "*"), read(ALLOW, "ann", "*", "news"));

        assertThat(access.denials()).containsExactly(read(DENY, "ann", "*", "orders"));
        assertThat(access.exposed()).isEmpty();
    }

    @Test
    void deniesOnlyTheFormerHostOfAClientThatHasMoved() {
        var access =
                after(
                        read(ALLOW, "ann", "127.0.0.2", "orders"),
                        read(ALLOW, "ann", "127.0.0.3", "orders"));

        assertThat(access.denials()).containsExactly(read(DENY, "ann", "127.0.0.2", "orders"));
        assertThat(access.exposed()).isEmpty();
    }

    @Test
    void stopsTheCopyIfADenialWouldLockOutAPermittedClient() {
        var remaining = read(ALLOW, "ann", "127.0.0.3", "orders");
        for (var user : List.of("ann", "*")) {
            var access = after(read(ALLOW, user, "*", "orders"), remaining);

            assertThat(access.denials()).isEmpty();
            assertThat(access.exposed()).containsOnlyKeys("orders");
        }
    }
}
