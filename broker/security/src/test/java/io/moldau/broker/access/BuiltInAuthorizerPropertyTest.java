package io.moldau.broker.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.acl.AuthorizationRequest;
import io.moldau.broker.acl.Resource;
import io.moldau.metadata.Acls;
import java.util.List;
import java.util.Set;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.Tuple;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourcePatternFilter;
import org.apache.kafka.common.resource.ResourceType;

/// Uses few names, users and hosts, so that the generated ACLs overlap.
class BuiltInAuthorizerPropertyTest {
    private static final List<String> NAMES = List.of("", "a", "ab", "abc", "b");
    private static final List<AclOperation> OPERATIONS =
            List.of(
                    AclOperation.READ,
                    AclOperation.WRITE,
                    AclOperation.DESCRIBE,
                    AclOperation.ALTER_CONFIGS,
                    AclOperation.DESCRIBE_CONFIGS);

    @Provide
    Arbitrary<List<AclBinding>> acls() {
        var entry =
                Combinators.combine(
                                Arbitraries.of("User:x", "User:y", "User:*"),
                                Arbitraries.of("*", "10.0.0.1", "10.0.0.2"),
                                Arbitraries.oneOf(
                                        Arbitraries.of(OPERATIONS),
                                        Arbitraries.just(AclOperation.ALL)),
                                Arbitraries.frequency(
                                        Tuple.of(4, AclPermissionType.ALLOW),
                                        Tuple.of(1, AclPermissionType.DENY)))
                        .as(AccessControlEntry::new);
        var pattern =
                Combinators.combine(
                                Arbitraries.of(ResourceType.TOPIC, ResourceType.GROUP),
                                Arbitraries.of("a", "ab", "abc", "b", "*"),
                                Arbitraries.of(PatternType.LITERAL, PatternType.PREFIXED))
                        .as(ResourcePattern::new);
        return Combinators.combine(pattern, entry).as(AclBinding::new).list().ofMaxSize(12);
    }

    @Provide
    Arbitrary<AuthorizationRequest> requests() {
        return Combinators.combine(
                        Arbitraries.of("User:x", "User:y"),
                        Arbitraries.of("10.0.0.1", "10.0.0.2"),
                        Arbitraries.of(OPERATIONS),
                        Combinators.combine(
                                        Arbitraries.of(ResourceType.TOPIC, ResourceType.GROUP),
                                        Arbitraries.of(NAMES))
                                .as(Resource::new))
                .as(AuthorizationRequest::new);
    }

    /// Compares with a reference that scans every ACL and matches names with Kafka's own filter.
    @Property(tries = 200)
    void agreesWithAFullScanOfTheAcls(
            @ForAll("acls") List<AclBinding> acls,
            @ForAll("requests") AuthorizationRequest request,
            @ForAll boolean allowIfNoAclFound) {
        var all = Acls.EMPTY;
        for (var acl : acls) {
            all = all.plus(acl);
        }
        var allAcls = all;

        var allowed =
                new BuiltInAuthorizer(() -> allAcls, _ -> false, allowIfNoAclFound).allows(request);

        assertThat(allowed).isEqualTo(allowsByFullScan(acls, request, allowIfNoAclFound));
    }

    private static boolean allowsByFullScan(
            List<AclBinding> all, AuthorizationRequest request, boolean allowIfNoAclFound) {
        var names =
                new ResourcePatternFilter(
                        request.resource().type(), request.resource().name(), PatternType.MATCH);
        var acls = all.stream().filter(acl -> names.matches(acl.pattern())).toList();
        if (acls.isEmpty()) {
            return allowIfNoAclFound;
        }
        var matchingEntries =
                acls.stream()
                        .map(AclBinding::entry)
                        .filter(entry ->
                                Set.of(request.principal(), "User:*").contains(entry.principal()))
                        .filter(entry -> Set.of(request.host(), "*").contains(entry.host()))
                        .toList();
        boolean denied =
                matchingEntries.stream()
                        .filter(entry -> entry.permissionType() == AclPermissionType.DENY)
                        .anyMatch(entry ->
                                Set.of(request.operation(), AclOperation.ALL)
                                        .contains(entry.operation()));
        return !denied
                && matchingEntries.stream()
                        .filter(entry -> entry.permissionType() == AclPermissionType.ALLOW)
                        .anyMatch(entry ->
                                implyingOperations(request.operation())
                                        .contains(entry.operation()));
    }

    /// Returns the operations that each imply `operation`.
    private static Set<AclOperation> implyingOperations(AclOperation operation) {
        return switch (operation) {
            case DESCRIBE ->
                    Set.of(
                            AclOperation.ALL,
                            AclOperation.DESCRIBE,
                            AclOperation.READ,
                            AclOperation.WRITE,
                            AclOperation.DELETE,
                            AclOperation.ALTER);
            case DESCRIBE_CONFIGS ->
                    Set.of(
                            AclOperation.ALL,
                            AclOperation.DESCRIBE_CONFIGS,
                            AclOperation.ALTER_CONFIGS);
            default -> Set.of(AclOperation.ALL, operation);
        };
    }
}
