package io.moldau.broker.link.common;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TopicAclsTest {
    private static AclBinding allow(
            String user, ResourceType type, PatternType pattern, String name) {
        return new AclBinding(
                new ResourcePattern(type, name, pattern),
                new AccessControlEntry(
                        "User:" + user, "*", AclOperation.READ, AclPermissionType.ALLOW));
    }

    @ParameterizedTest
    @CsvSource({
        "bob, TOPIC, LITERAL, shop.orders, true",
        "bob, TOPIC, LITERAL, shop., false",
        "bob, TOPIC, LITERAL, *, true",
        "bob, TOPIC, PREFIXED, shop., true",
        "bob, TOPIC, PREFIXED, shop.a, false",
        "bob, GROUP, LITERAL, shop.orders, false",
        "ann, GROUP, LITERAL, any, true",
        "ann, TOPIC, LITERAL, other, false",
        "*, TRANSACTIONAL_ID, PREFIXED, any, true"
    })
    void containsTheAclsOfTheTopicsAndOfTheirClients(
            String user, ResourceType type, PatternType pattern, String name, boolean expected) {
        var acls =
                new TopicAcls(
                        List.of("shop.orders"),
                        List.of(allow("ann", ResourceType.TOPIC, PatternType.PREFIXED, "shop")));

        assertThat(acls.contains(allow(user, type, pattern, name))).isEqualTo(expected);
    }
}
