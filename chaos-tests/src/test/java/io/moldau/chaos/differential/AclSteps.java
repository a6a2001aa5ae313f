package io.moldau.chaos.differential;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.CreateAclsRequestData.AclCreation;
import org.apache.kafka.common.message.DeleteAclsRequestData;
import org.apache.kafka.common.message.DeleteAclsRequestData.DeleteAclsFilter;
import org.apache.kafka.common.message.DescribeAclsRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourceType;

/// Requests that create, describe and delete ACLs.
///
/// Every ACL and filter names a principal or a resource of its own sequence, so that concurrent
/// sequences do not affect each other. For the same reason these requests are never mutated.
final class AclSteps {
    private static final String ANY = "*";

    private final StepGenerator generator;

    /// The ACLs generated so far; filters are derived from them.
    private final List<Acl> generated = new ArrayList<>();

    private record Acl(
            ResourceType type,
            String name,
            PatternType pattern,
            String user,
            String host,
            AclOperation operation,
            AclPermissionType permission) {
        String resourceName(SequenceState state) {
            if (type == ResourceType.CLUSTER || name.equals(ANY)) {
                return name;
            }
            return (type == ResourceType.USER ? "User:" : "") + state.onWire(name);
        }

        String principal(SequenceState state) {
            return "User:" + (user.equals(ANY) ? ANY : state.onWire(user));
        }

        AclCreation creation(SequenceState state) {
            return new AclCreation()
                    .setResourceType(type.code())
                    .setResourceName(resourceName(state))
                    .setResourcePatternType(pattern.code())
                    .setPrincipal(principal(state))
                    .setHost(host)
                    .setOperation(operation.code())
                    .setPermissionType(permission.code());
        }
    }

    AclSteps(StepGenerator generator) {
        this.generator = generator;
    }

    /// Gives `ann` most permissions and `bob` the group, the transactional ids and one topic.
    RequestStep createInitial() {
        var acls = new ArrayList<Acl>();
        for (var type :
                List.of(ResourceType.TOPIC, ResourceType.GROUP, ResourceType.TRANSACTIONAL_ID)) {
            acls.add(allowAll(type, "", PatternType.PREFIXED, "ann"));
            if (type == ResourceType.TOPIC) {
                acls.add(allowAll(type, generator.any("a", "b"), PatternType.LITERAL, "bob"));
            } else if (generator.chance(0.8)) {
                acls.add(allowAll(type, ANY, PatternType.LITERAL, "bob"));
            }
        }
        return create(acls);
    }

    RequestStep createSeveral() {
        return create(IntStream.range(0, 2 + generator.below(4)).mapToObj(_ -> acl()).toList());
    }

    private static Acl allowAll(ResourceType type, String name, PatternType pattern, String user) {
        return new Acl(type, name, pattern, user, ANY, AclOperation.ALL, AclPermissionType.ALLOW);
    }

    RequestStep create() {
        if (generator.chance(0.1)) {
            var invalid =
                    generator.any(
                            new Acl(
                                    ResourceType.CLUSTER,
                                    "other",
                                    PatternType.LITERAL,
                                    "ann",
                                    ANY,
                                    AclOperation.ALTER,
                                    AclPermissionType.ALLOW),
                            allowAll(ResourceType.TOPIC, "a", PatternType.MATCH, "ann"),
                            new Acl(
                                    ResourceType.TOPIC,
                                    "a",
                                    PatternType.LITERAL,
                                    "ann",
                                    ANY,
                                    AclOperation.ANY,
                                    AclPermissionType.ALLOW));
            // Kafka fails the whole request for the two invalid topic ACLs, so they are sent alone.
            return request(
                    invalid.type() == ResourceType.CLUSTER
                            ? List.of(acl(), invalid)
                            : List.of(invalid));
        }
        return create(generator.chance(0.7) ? List.of(acl()) : List.of(acl(), acl()));
    }

    private RequestStep create(List<Acl> acls) {
        generated.addAll(acls);
        return request(acls);
    }

    private RequestStep request(List<Acl> acls) {
        return generator.exactStep(
                "admin",
                ApiKeys.CREATE_ACLS,
                (state, _) ->
                        new CreateAclsRequestData()
                                .setCreations(
                                        acls.stream().map(acl -> acl.creation(state)).toList()));
    }

    private Acl acl() {
        var type =
                generator.any(
                        ResourceType.TOPIC,
                        ResourceType.TOPIC,
                        ResourceType.TOPIC,
                        ResourceType.GROUP,
                        ResourceType.TRANSACTIONAL_ID,
                        ResourceType.CLUSTER,
                        ResourceType.USER);
        var name =
                switch (type) {
                    case TOPIC -> generator.any("a", "b", "c", "", ANY);
                    case GROUP -> generator.any("g", "h", "", ANY);
                    case TRANSACTIONAL_ID -> generator.any("x", "y", "", ANY);
                    case USER -> generator.any(UserSteps.USERS);
                    default -> "kafka-cluster";
                };
        var operation =
                switch (type) {
                    case USER ->
                            generator.any(
                                    AclOperation.CREATE_TOKENS,
                                    AclOperation.DESCRIBE_TOKENS,
                                    AclOperation.ALL);
                    case CLUSTER ->
                            generator.any(
                                    AclOperation.CREATE,
                                    AclOperation.ALTER,
                                    AclOperation.DESCRIBE,
                                    AclOperation.ALTER_CONFIGS,
                                    AclOperation.DESCRIBE_CONFIGS,
                                    AclOperation.IDEMPOTENT_WRITE);
                    default ->
                            generator.any(
                                    AclOperation.READ,
                                    AclOperation.READ,
                                    AclOperation.WRITE,
                                    AclOperation.DESCRIBE,
                                    AclOperation.ALL,
                                    AclOperation.CREATE,
                                    AclOperation.DELETE,
                                    AclOperation.ALTER,
                                    AclOperation.ALTER_CONFIGS,
                                    AclOperation.DESCRIBE_CONFIGS);
                };
        // InitProducerId needs WRITE on any topic, so that ACL for all users would affect other
        // sequences.
        boolean mayNameAllUsers =
                type != ResourceType.CLUSTER
                        && !name.equals(ANY)
                        && !(type == ResourceType.TOPIC
                                && (operation == AclOperation.WRITE
                                        || operation == AclOperation.ALL));
        var user = mayNameAllUsers && generator.chance(0.15) ? ANY : generator.any(UserSteps.USERS);
        return new Acl(
                type,
                name,
                name.isEmpty() ? PatternType.PREFIXED : PatternType.LITERAL,
                user,
                generator.any(ANY, ANY, ANY, "127.0.0.1", "127.0.0.2"),
                operation,
                generator.chance(
                                user.equals("ann")
                                                && type != ResourceType.CLUSTER
                                                && type != ResourceType.USER
                                        ? 0.7
                                        : 0.2)
                        ? AclPermissionType.DENY
                        : AclPermissionType.ALLOW);
    }

    /// Returns a filter that matches an ACL generated earlier, and possibly others.
    private Function<SequenceState, DeleteAclsFilter> filter() {
        var acl = generator.any(generated);
        boolean byPrincipal = !acl.user().equals(ANY);
        boolean anyResource = byPrincipal && generator.chance(0.2);
        var pattern = generator.any(acl.pattern(), PatternType.ANY, PatternType.MATCH);
        boolean anyEntry = generator.chance(0.4);
        return state ->
                new DeleteAclsFilter()
                        .setResourceTypeFilter((anyResource ? ResourceType.ANY : acl.type()).code())
                        .setResourceNameFilter(anyResource ? null : acl.resourceName(state))
                        .setPatternTypeFilter(pattern.code())
                        .setPrincipalFilter(acl.principal(state))
                        .setHostFilter(anyEntry ? null : acl.host())
                        .setOperation((anyEntry ? AclOperation.ANY : acl.operation()).code())
                        .setPermissionType(
                                (anyEntry ? AclPermissionType.ANY : acl.permission()).code());
    }

    RequestStep delete() {
        var filter = filter();
        return generator.exactStep(
                "admin",
                ApiKeys.DELETE_ACLS,
                (state, _) -> new DeleteAclsRequestData().setFilters(List.of(filter.apply(state))));
    }

    RequestStep describe() {
        var generatedFilter = filter();
        return generator.exactStep(
                "admin",
                ApiKeys.DESCRIBE_ACLS,
                (state, _) -> {
                    var filter = generatedFilter.apply(state);
                    return new DescribeAclsRequestData()
                            .setResourceTypeFilter(filter.resourceTypeFilter())
                            .setResourceNameFilter(filter.resourceNameFilter())
                            .setPatternTypeFilter(filter.patternTypeFilter())
                            .setPrincipalFilter(filter.principalFilter())
                            .setHostFilter(filter.hostFilter())
                            .setOperation(filter.operation())
                            .setPermissionType(filter.permissionType());
                });
    }

    /// Deletes the ACLs of a sequence's users.
    static DeleteAclsRequestData deleteAll(SequenceState state) {
        return new DeleteAclsRequestData()
                .setFilters(
                        UserSteps.USERS.stream()
                                .map(user ->
                                        new DeleteAclsFilter()
                                                .setResourceTypeFilter(ResourceType.ANY.code())
                                                .setResourceNameFilter(null)
                                                .setPatternTypeFilter(PatternType.ANY.code())
                                                .setPrincipalFilter("User:" + state.onWire(user))
                                                .setHostFilter(null)
                                                .setOperation(AclOperation.ANY.code())
                                                .setPermissionType(AclPermissionType.ANY.code()))
                                .toList());
    }
}
