package io.moldau.broker.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.acl.AuthorizationRequest;
import io.moldau.broker.acl.AuthorizationResult;
import io.moldau.broker.acl.Resource;
import io.moldau.metadata.Acls;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class BuiltInAuthorizerTest {
    private final AtomicReference<Acls> acls = new AtomicReference<>(Acls.EMPTY);

    private BuiltInAuthorizer authorizer(boolean allowIfNoAclFound) {
        return new BuiltInAuthorizer(acls::get, "User:root"::equals, allowIfNoAclFound);
    }

    private AclBinding addAcl(
            AclPermissionType permission,
            String principal,
            AclOperation operation,
            PatternType pattern,
            String topic) {
        var acl =
                new AclBinding(
                        new ResourcePattern(ResourceType.TOPIC, topic, pattern),
                        new AccessControlEntry(principal, "*", operation, permission));
        acls.updateAndGet(all -> all.plus(acl));
        return acl;
    }

    private static AuthorizationRequest request(
            String principal, AclOperation operation, String topic) {
        return new AuthorizationRequest(principal, "127.0.0.1", operation, Resource.topic(topic));
    }

    @Test
    void returnsTheAclThatDecided() {
        var allow =
                addAcl(
                        AclPermissionType.ALLOW,
                        "User:edu",
                        AclOperation.ALL,
                        PatternType.PREFIXED,
                        "orders");
        var deny =
                addAcl(
                        AclPermissionType.DENY,
                        "User:*",
                        AclOperation.WRITE,
                        PatternType.LITERAL,
                        "orders-old");
        var authorizer = authorizer(false);

        assertThat(authorizer.authorize(request("User:edu", AclOperation.READ, "orders-old")))
                .isEqualTo(new AuthorizationResult.Allowed(allow));
        assertThat(authorizer.authorize(request("User:edu", AclOperation.WRITE, "orders-old")))
                .isEqualTo(new AuthorizationResult.Denied(deny));
        assertThat(authorizer.authorize(request("User:eve", AclOperation.READ, "orders-old")))
                .isEqualTo(new AuthorizationResult.NoMatchingAllow());
        assertThat(authorizer.authorize(request("User:edu", AclOperation.READ, "other")))
                .isEqualTo(new AuthorizationResult.NoAcls(false));
        assertThat(authorizer.authorize(request("User:root", AclOperation.WRITE, "orders-old")))
                .isEqualTo(new AuthorizationResult.SuperUser());
    }

    @Test
    void aNewAclInvalidatesCachedResults() {
        var authorizer = authorizer(false);
        var request = request("User:edu", AclOperation.READ, "orders");
        assertThat(authorizer.allows(request)).isFalse();

        addAcl(
                AclPermissionType.ALLOW,
                "User:edu",
                AclOperation.READ,
                PatternType.LITERAL,
                "orders");

        assertThat(authorizer.allows(request)).isTrue();
    }

    @Test
    void allowEveryoneAppliesOnlyToResourcesWithoutAcls() {
        var authorizer = authorizer(true);
        addAcl(
                AclPermissionType.ALLOW,
                "User:edu",
                AclOperation.READ,
                PatternType.LITERAL,
                "orders");

        assertThat(authorizer.allows(request("User:eve", AclOperation.READ, "orders"))).isFalse();
        assertThat(authorizer.allows(request("User:eve", AclOperation.READ, "other"))).isTrue();
    }

    @Test
    void aResourceTypeIsAllowedUnlessEveryAllowAclIsOverridden() {
        var authorizer = authorizer(false);
        var write = request("User:edu", AclOperation.WRITE, "");
        assertThat(authorizer.allowsAnyResource(write)).isFalse();

        addAcl(
                AclPermissionType.ALLOW,
                "User:edu",
                AclOperation.WRITE,
                PatternType.LITERAL,
                "orders");
        assertThat(authorizer.allowsAnyResource(write)).isTrue();

        addAcl(AclPermissionType.DENY, "User:*", AclOperation.WRITE, PatternType.PREFIXED, "ord");
        assertThat(authorizer.allowsAnyResource(write)).isFalse();
    }

    @ParameterizedTest
    @EnumSource(names = {"TOPIC", "GROUP", "TRANSACTIONAL_ID", "DELEGATION_TOKEN", "USER"})
    void anEmptyNameWithoutAclsFollowsTheDefault(ResourceType type) {
        var request =
                new AuthorizationRequest(
                        "User:edu", "10.0.0.1", AclOperation.DESCRIBE, new Resource(type, ""));

        assertThat(new BuiltInAuthorizer(() -> Acls.EMPTY, _ -> false, true).allows(request))
                .isTrue();
        assertThat(new BuiltInAuthorizer(() -> Acls.EMPTY, _ -> false, false).allows(request))
                .isFalse();
    }
}
