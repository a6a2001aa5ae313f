package io.moldau.broker.api.security;

import static io.moldau.broker.api.HandlerFixture.call;
import static io.moldau.broker.api.HandlerFixture.error;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.api.HandlerFixture;
import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.MetadataCommand.RaiseFeatureLevel;
import java.util.List;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.CreateAclsRequestData.AclCreation;
import org.apache.kafka.common.message.CreateAclsResponseData.AclCreationResult;
import org.apache.kafka.common.message.DeleteAclsRequestData;
import org.apache.kafka.common.message.DeleteAclsRequestData.DeleteAclsFilter;
import org.apache.kafka.common.message.DescribeAclsRequestData;
import org.apache.kafka.common.message.DescribeAclsResponseData.DescribeAclsResource;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class AclHandlersTest {
    private final HandlerFixture fixture = new HandlerFixture();
    private final MetadataAclStore aclStore = new MetadataAclStore(fixture.metadata, true);

    private void enableSecurityFeatureLevel() {
        var _ =
                fixture.store.submit(
                        new RaiseFeatureLevel(
                                fixture.image().clusterId(), FeatureLevel.SECURITY.number()));
    }

    /// Matches Kafka 4.3.1 without an authorizer.
    @Test
    void aclRequestsReturnSecurityDisabledWithoutAnAuthorizer() {
        var withoutAuthorizer = new MetadataAclStore(fixture.metadata, false);
        for (int version = 1; version <= 3; version++) {
            var described =
                    call(
                            new DescribeAclsHandler(withoutAuthorizer),
                            version,
                            new DescribeAclsRequestData());
            var created =
                    call(
                            new CreateAclsHandler(withoutAuthorizer),
                            version,
                            creations(acl("a"), acl("b")));
            var deleted =
                    call(
                            new DeleteAclsHandler(withoutAuthorizer),
                            version,
                            filters(new DeleteAclsFilter()));

            assertThat(error(described.errorCode())).isEqualTo(Errors.SECURITY_DISABLED);
            assertThat(described.errorMessage()).startsWith("No Authorizer is configured");
            assertThat(created.results())
                    .hasSize(2)
                    .allMatch(result -> error(result.errorCode()) == Errors.SECURITY_DISABLED);
            assertThat(deleted.filterResults())
                    .singleElement()
                    .matches(result -> error(result.errorCode()) == Errors.SECURITY_DISABLED);
        }
    }

    @Test
    void createsAclsAndDeletesThoseThatMatchAFilter() {
        enableSecurityFeatureLevel();
        var invalid = acl("c").setPrincipal("c");

        var created =
                call(new CreateAclsHandler(aclStore), 3, creations(acl("a"), invalid, acl("b")));
        var deleted =
                call(
                        new DeleteAclsHandler(aclStore),
                        3,
                        filters(anyTopic().setPrincipalFilter("User:a")));

        assertThat(created.results().stream().map(result -> error(result.errorCode())))
                .containsExactly(Errors.NONE, Errors.INVALID_REQUEST, Errors.NONE);
        assertThat(created.results().getFirst().errorMessage()).isEmpty();
        assertThat(deleted.filterResults().getFirst().errorMessage()).isNull();
        assertThat(deleted.filterResults().getFirst().matchingAcls())
                .singleElement()
                .matches(acl -> acl.principal().equals("User:a") && acl.errorCode() == 0);
        assertThat(describeAll())
                .singleElement()
                .matches(topic -> topic.resourceName().equals("orders"))
                .matches(topic -> topic.acls().getFirst().principal().equals("User:b"));
    }

    @ParameterizedTest
    @CsvSource({
        "User:a, localhost, LITERAL, orders, matches no client",
        "User:a, '', LITERAL, orders, matches no client",
        "User:a, 10.0.0.0/33, LITERAL, orders, matches no client",
        "Group:*, *, LITERAL, orders, not a wildcard",
        "*:*, *, LITERAL, orders, matches no client",
        ":a, *, LITERAL, orders, matches no client",
        "' User:a', *, LITERAL, orders, matches no client",
        "User:a, *, PREFIXED, *, not a wildcard",
        "User:a, *, LITERAL, orders-*, matches no topic"
    })
    void anAclThatCannotMatchIsRejected(
            String principal, String host, PatternType type, String topic, String cause) {
        enableSecurityFeatureLevel();

        var result =
                create(
                        acl("a").setPrincipal(principal)
                                .setHost(host)
                                .setResourcePatternType(type.code())
                                .setResourceName(topic));

        assertThat(error(result.errorCode())).isEqualTo(Errors.INVALID_REQUEST);
        assertThat(result.errorMessage()).contains(cause);
        assertThat(describeAll()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"User:*", "Group:ops", "User:CN=a b,O=c", "User:arn:aws:iam::1:role/x"})
    void everyFormOfPrincipalIsAccepted(String principal) {
        enableSecurityFeatureLevel();

        assertThat(error(create(acl("a").setPrincipal(principal)).errorCode()))
                .isEqualTo(Errors.NONE);
    }

    @ParameterizedTest
    @ValueSource(strings = {"10.0.0.1", "10.0.0.0/8", "::1"})
    void everyFormOfHostIsAccepted(String host) {
        enableSecurityFeatureLevel();

        assertThat(error(create(acl("a").setHost(host)).errorCode())).isEqualTo(Errors.NONE);
    }

    private AclCreationResult create(AclCreation acl) {
        return call(new CreateAclsHandler(aclStore), 3, creations(acl)).results().getFirst();
    }

    @Test
    void theErrorBelowTheRequiredFeatureLevelNamesTheFinalizeCommand() {
        var created = call(new CreateAclsHandler(aclStore), 3, creations(acl("a")));

        assertThat(created.results().getFirst().errorMessage())
                .contains("moldau cluster upgrade finalize");
    }

    private List<DescribeAclsResource> describeAll() {
        var all =
                new DescribeAclsRequestData()
                        .setResourceTypeFilter(ResourceType.ANY.code())
                        .setPatternTypeFilter(PatternType.ANY.code())
                        .setOperation(AclOperation.ANY.code())
                        .setPermissionType(AclPermissionType.ANY.code())
                        .setResourceNameFilter(null)
                        .setPrincipalFilter(null)
                        .setHostFilter(null);
        return call(new DescribeAclsHandler(aclStore), 3, all).resources();
    }

    private static DeleteAclsFilter anyTopic() {
        return new DeleteAclsFilter()
                .setResourceTypeFilter(ResourceType.TOPIC.code())
                .setPatternTypeFilter(PatternType.ANY.code())
                .setOperation(AclOperation.ANY.code())
                .setPermissionType(AclPermissionType.ANY.code())
                .setResourceNameFilter(null)
                .setHostFilter(null);
    }

    private static DeleteAclsRequestData filters(DeleteAclsFilter... filters) {
        return new DeleteAclsRequestData().setFilters(List.of(filters));
    }

    private static CreateAclsRequestData creations(AclCreation... creations) {
        return new CreateAclsRequestData().setCreations(List.of(creations));
    }

    private static AclCreation acl(String user) {
        return new AclCreation()
                .setResourceType(ResourceType.TOPIC.code())
                .setResourceName("orders")
                .setResourcePatternType(PatternType.LITERAL.code())
                .setPrincipal("User:" + user)
                .setHost("*")
                .setOperation(AclOperation.READ.code())
                .setPermissionType(AclPermissionType.ALLOW.code());
    }
}
