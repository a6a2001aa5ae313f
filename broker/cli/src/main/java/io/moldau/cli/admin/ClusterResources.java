package io.moldau.cli.admin;

import io.moldau.broker.acl.NameSpelling;
import io.moldau.broker.acl.Resource;
import io.moldau.broker.admin.json.InvalidJsonException;
import io.moldau.broker.admin.json.JsonReader;
import io.moldau.broker.admin.json.JsonType;
import io.moldau.cli.common.CliException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;

/// The content of the file of `moldau apply`. The components are the fields of its JSON.
public record ClusterResources(List<Topic> topics, List<User> users) {
    public record Topic(
            String name,
            @Nullable Integer partitions,
            @Nullable Integer replicationFactor,
            Map<String, String> config) {}

    /// @param passwordFile null for a user that does not authenticate with SCRAM
    /// @param acls all ACLs of the user; null leaves them as they are
    public record User(String name, @Nullable String passwordFile, @Nullable List<Acl> acls) {
        private static final String PREFIX = "User:";

        /// The name may be written as its principal, like in `moldau acls`.
        public User {
            if (name.startsWith(PREFIX)) {
                name = name.substring(PREFIX.length());
            }
            var problem = NameSpelling.userProblem(name);
            if (problem.isPresent()) {
                throw new InvalidJsonException(problem.get());
            }
        }

        String principal() {
            return PREFIX + name;
        }
    }

    public record Acl(
            @Nullable String topic,
            @Nullable String group,
            @Nullable String transactionalId,
            boolean cluster,
            boolean prefixed,
            List<String> operations,
            @Nullable String host,
            boolean deny) {
        List<AclBinding> bindings(String principal) {
            var resources = new ArrayList<Resource>();
            AclOptions.ResourceOptions.add(resources, ResourceType.TOPIC, topic);
            AclOptions.ResourceOptions.add(resources, ResourceType.GROUP, group);
            AclOptions.ResourceOptions.add(
                    resources, ResourceType.TRANSACTIONAL_ID, transactionalId);
            if (cluster) {
                resources.add(Resource.CLUSTER);
            }
            if (resources.size() != 1 || operations.isEmpty()) {
                throw CliException.usage(
                        "Each ACL of %s needs operations and exactly one of topic, group, transactionalId and cluster."
                                .formatted(principal));
            }
            var pattern =
                    new ResourcePattern(
                            resources.getFirst().type(),
                            resources.getFirst().name(),
                            prefixed ? PatternType.PREFIXED : PatternType.LITERAL);
            var permission = deny ? AclPermissionType.DENY : AclPermissionType.ALLOW;
            var hosts = Objects.requireNonNullElse(host, "*");
            var acls =
                    operations.stream()
                            .map(AclOptions::operation)
                            .map(operation ->
                                    new AccessControlEntry(principal, hosts, operation, permission))
                            .map(entry -> new AclBinding(pattern, entry))
                            .toList();
            CliException.rejectUsage(NameSpelling.aclProblem(acls.getFirst()));
            requireMatchable(resources.getFirst(), principal);
            return acls;
        }

        /// A denial that can match nothing would look like a protection.
        private void requireMatchable(Resource resource, String principal) {
            var name = resource.name();
            boolean isMatchable =
                    name.equals("*")
                            ? !prefixed
                            : resource.type() != ResourceType.TOPIC || name.matches("[\\w.-]+");
            if (!isMatchable) {
                throw CliException.usage(
                        "An ACL of %s has the name '%s', which is a pattern, or has spaces or other invalid characters. Write a name, * alone, or a prefix with \"prefixed\": true."
                                .formatted(principal, name));
            }
        }
    }

    /// @throws CliException if the file is missing or not valid
    static ClusterResources read(Path file) throws IOException {
        var type = JsonType.of(ClusterResources.class);
        try {
            var resources = (ClusterResources) JsonReader.readFile(type, Files.readAllBytes(file));
            requireDistinct("topic", resources.topics.stream().map(Topic::name));
            requireDistinct("user", resources.users.stream().map(User::name));
            return resources;
        } catch (NoSuchFileException missing) {
            throw CliException.usage("There is no file %s.".formatted(file));
        } catch (InvalidJsonException invalid) {
            throw CliException.usage("Cannot use %s. %s".formatted(file, invalid.getMessage()));
        }
    }

    private static void requireDistinct(String kind, Stream<String> names) {
        var seen = new HashSet<String>();
        for (var name : names.toList()) {
            if (!seen.add(name)) {
                throw CliException.usage(
                        "The %s %s is listed twice; merge its entries.".formatted(kind, name));
            }
        }
    }
}
