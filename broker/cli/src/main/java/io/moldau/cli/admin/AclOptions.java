package io.moldau.cli.admin;

import io.moldau.broker.acl.NameSpelling;
import io.moldau.broker.acl.Resource;
import io.moldau.cli.common.CliException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AccessControlEntryFilter;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourcePatternFilter;
import org.apache.kafka.common.resource.ResourceType;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// The command-line options for ACLs, and their display names. Operations and resource types are
/// spelled as in Kafka's documentation, such as `DescribeConfigs`.
public final class AclOptions {
    private AclOptions() {}

    /// The options that select a resource.
    static final class ResourceOptions {
        @Option(
                names = "--topic",
                paramLabel = "NAME",
                description = "topic name, or '*' for all topics")
        private String topic;

        @Option(names = "--group", paramLabel = "ID", description = "consumer group id")
        private String group;

        @Option(names = "--transactional-id", paramLabel = "ID", description = "transactional id")
        private String transactionalId;

        @Option(
                names = "--delegation-token",
                paramLabel = "ID",
                description = "delegation token id")
        private String token;

        @Option(
                names = "--user-principal",
                paramLabel = "NAME",
                description = "token owner, for CreateTokens and DescribeTokens")
        private String user;

        @Option(names = "--cluster", description = "the cluster resource")
        private boolean cluster;

        @Option(names = "--prefixed", description = "treat the resource name as a prefix")
        private boolean prefixed;

        boolean isSpecified() {
            return !specified().isEmpty();
        }

        private List<Resource> specified() {
            var resources = new ArrayList<Resource>();
            add(resources, ResourceType.TOPIC, topic);
            add(resources, ResourceType.GROUP, group);
            add(resources, ResourceType.TRANSACTIONAL_ID, transactionalId);
            add(resources, ResourceType.DELEGATION_TOKEN, token);
            add(resources, ResourceType.USER, user == null ? null : principal(user));
            if (cluster) {
                resources.add(Resource.CLUSTER);
            }
            return resources;
        }

        private static void add(List<Resource> resources, ResourceType type, String name) {
            if (name != null) {
                resources.add(new Resource(type, name));
            }
        }

        Resource resource() {
            var resources = specified();
            if (resources.size() != 1) {
                throw CliException.usage(
                        "Specify exactly one resource: --topic, --group, --transactional-id,"
                                + " --delegation-token, --user-principal or --cluster.");
            }
            return resources.getFirst();
        }

        ResourcePattern pattern() {
            var resource = resource();
            return new ResourcePattern(
                    resource.type(),
                    resource.name(),
                    prefixed ? PatternType.PREFIXED : PatternType.LITERAL);
        }

        /// Returns a filter for all ACLs that apply to the resource.
        ResourcePatternFilter patternFilter() {
            var resource = resource();
            return new ResourcePatternFilter(
                    resource.type(),
                    resource.name(),
                    prefixed ? PatternType.PREFIXED : PatternType.MATCH);
        }
    }

    /// The options that define ACLs: resource, principal, operations and host.
    static final class BindingOptions {
        @Mixin private ResourceOptions resources;

        @Option(
                names = "--principal",
                paramLabel = "PRINCIPAL",
                required = true,
                description = "principal, as User:NAME or NAME; 'User:*' for all users")
        private String principal;

        @Option(
                names = "--operation",
                paramLabel = "OPERATION",
                required = true,
                split = ",",
                description =
                        "comma-separated list of Read, Write, Create, Delete, Alter, Describe,"
                                + " DescribeConfigs, AlterConfigs, ClusterAction, IdempotentWrite,"
                                + " CreateTokens, DescribeTokens, TwoPhaseCommit or All")
        private List<String> operations;

        @Option(
                names = "--host",
                paramLabel = "ADDRESS",
                defaultValue = "*",
                description = "the client's IP address, or a CIDR range such as 10.0.0.0/8")
        private String host;

        String principal() {
            return AclOptions.principal(principal);
        }

        String host() {
            return host;
        }

        Resource resource() {
            return resources.resource();
        }

        List<AclOperation> operations() {
            return operations.stream().map(AclOptions::operation).toList();
        }

        /// Returns the ACLs to create.
        List<AclBinding> bindings(AclPermissionType permission) {
            var pattern = resources.pattern();
            var acls =
                    operations().stream()
                            .map(operation ->
                                    new AccessControlEntry(
                                            principal(), host, operation, permission))
                            .map(entry -> new AclBinding(pattern, entry))
                            .toList();
            acls.forEach(acl -> CliException.rejectUsage(NameSpelling.aclProblem(acl)));
            return acls;
        }

        List<AclBindingFilter> filters() {
            var pattern = resources.pattern().toFilter();
            return operations().stream()
                    .map(operation ->
                            new AccessControlEntryFilter(
                                    principal(), host, operation, AclPermissionType.ANY))
                    .map(entry -> new AclBindingFilter(pattern, entry))
                    .toList();
        }

        /// Returns a description such as `User:edu to Read topic orders`.
        String summary() {
            var names = operations().stream().map(AclOptions::displayName).toList();
            return "%s to %s %s"
                    .formatted(
                            principal(), String.join(", ", names), describe(resources.pattern()));
        }
    }

    public static String principal(String name) {
        return name.indexOf(':') < 0 ? "User:" + name : name;
    }

    public static AclOperation operation(String name) {
        return Arrays.stream(AclOperation.values())
                .filter(operation -> operation.code() > AclOperation.ANY.code())
                .filter(operation ->
                        displayName(operation)
                                .equalsIgnoreCase(name.replace("_", "").replace("-", "")))
                .findFirst()
                .orElseThrow(() -> CliException.usage("Unknown operation %s.".formatted(name)));
    }

    /// Converts `DESCRIBE_CONFIGS` to `DescribeConfigs`.
    public static String displayName(Enum<?> constant) {
        return Arrays.stream(constant.name().split("_"))
                .map(part -> part.charAt(0) + part.substring(1).toLowerCase(Locale.ROOT))
                .collect(Collectors.joining());
    }

    /// Returns a description such as `topic orders` or `topics with the prefix orders-`.
    static String describe(ResourcePattern pattern) {
        if (pattern.resourceType() == ResourceType.CLUSTER) {
            return "the cluster";
        }
        var type = pattern.resourceType().name().toLowerCase(Locale.ROOT).replace('_', ' ');
        if (pattern.patternType() == PatternType.PREFIXED) {
            return "%ss with the prefix %s".formatted(type, pattern.name());
        }
        return pattern.name().equals(ResourcePattern.WILDCARD_RESOURCE)
                ? "every " + type
                : type + " " + pattern.name();
    }

    static String option(ResourceType type) {
        return type == ResourceType.USER
                ? "--user-principal"
                : "--" + type.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
