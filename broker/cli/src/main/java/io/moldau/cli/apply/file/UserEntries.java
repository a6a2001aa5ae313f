package io.moldau.cli.apply.file;

import io.moldau.broker.acl.NameSpelling;
import io.moldau.broker.acl.Resource;
import io.moldau.cli.admin.AclOptions;
import io.moldau.cli.common.PasswordSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.NullMarked;

/// Reads a user with its password and ACLs.
@NullMarked
public final class UserEntries {
    /// The fields of an ACL that name a resource. The cluster has a flag instead.
    public static final Map<ResourceType, String> RESOURCE_FIELDS =
            Collections.unmodifiableMap(
                    new EnumMap<>(
                            Map.of(
                                    ResourceType.TOPIC, "topic",
                                    ResourceType.GROUP, "group",
                                    ResourceType.TRANSACTIONAL_ID, "transactionalId",
                                    ResourceType.DELEGATION_TOKEN, "delegationToken",
                                    ResourceType.USER, "userPrincipal")));

    private static final List<String> ACL_FIELDS =
            Stream.concat(
                            RESOURCE_FIELDS.values().stream(),
                            Stream.of("cluster", "prefixed", "operations", "host", "deny"))
                    .toList();

    private UserEntries() {}

    static Fields fieldsOf(Value value) {
        if (value instanceof Value.Mapping mapping && mapping.fields().containsKey("password")) {
            throw new Fields(mapping.location(), mapping.fields())
                    .locationOf("password")
                    .invalid(
                            "A password must not be in these files. Use passwordFile or passwordEnv.");
        }
        return Fields.of(
                value,
                "A user",
                List.of(
                        "name",
                        "principal",
                        "passwordFile",
                        "passwordEnv",
                        "hasPassword",
                        "acls",
                        "quotas"));
    }

    static Setup.User read(Fields fields, boolean readsPasswords) {
        var principal = principalOf(fields);
        var name = Setup.nameOf(principal);
        boolean namesPassword =
                fields.text("passwordFile") != null || fields.text("passwordEnv") != null;
        boolean hasPassword = fields.flag("hasPassword") || namesPassword;
        if (fields.has("passwordFile") && fields.has("passwordEnv")) {
            throw fields.location().invalid("A user has either passwordFile or passwordEnv.");
        }
        if ((hasPassword || fields.has("quotas")) && (name.equals(principal) || name.equals("*"))) {
            throw fields.location()
                    .invalid("%s is not one user, so it can have only ACLs.".formatted(principal));
        }
        if (hasPassword) {
            fields.location().reject(NameSpelling.scramUserProblem(name));
        }
        if (fields.isBlank("acls")) {
            throw fields.locationOf("acls")
                    .invalid(
                            "'acls' has no value. Write 'acls: []' to remove all ACLs of the user.");
        }
        var acls = new LinkedHashSet<AclBinding>();
        fields.list("acls").forEach(acl -> acls.addAll(bindings(acl, principal)));
        return new Setup.User(
                fields.location(),
                principal,
                namesPassword && readsPasswords ? passwordOf(fields, name) : null,
                hasPassword,
                fields.has("acls") ? acls : null);
    }

    /// The name may be written as its principal, like in `moldau acls`.
    private static String principalOf(Fields fields) {
        var principal = fields.text("principal");
        if (principal == null) {
            var name = Setup.nameOf(fields.requiredText("name"));
            fields.locationOf("name").reject(NameSpelling.userProblem(name));
            return Setup.USER_PREFIX + name;
        }
        if (fields.has("name") || principal.indexOf(':') < 1) {
            throw fields.location()
                    .invalid("A user has either a name, or a principal of the form TYPE:NAME.");
        }
        return principal;
    }

    private static String passwordOf(Fields fields, String user) {
        var variable = fields.text("passwordEnv");
        if (variable == null) {
            var location = fields.locationOf("passwordFile");
            var source =
                    new PasswordSource(
                            location.resolve(fields.requiredText("passwordFile")),
                            "",
                            "passwordFile");
            return location.parsing(() -> source.readNew(user, Map.of()));
        }
        var location = fields.locationOf("passwordEnv");
        if (System.getenv(variable) == null && !variable.matches("[A-Z_][A-Z0-9_]*")) {
            // It may be the password itself.
            throw location.invalid(
                    "No environment variable has the name in 'passwordEnv'. Write a variable's name, without $, and set it; or use --skip-passwords.");
        }
        if (System.getenv(variable) == null) {
            throw location.invalid(
                    "The environment variable %s is not set. Set it, or use --skip-passwords."
                            .formatted(variable));
        }
        return location.parsing(() ->
                new PasswordSource(null, variable, "passwordFile").readNew(user, System.getenv()));
    }

    private static List<AclBinding> bindings(Value value, String principal) {
        var fields = Fields.of(value, "An ACL", ACL_FIELDS);
        var pattern = patternOf(fields);
        var permission = fields.flag("deny") ? AclPermissionType.DENY : AclPermissionType.ALLOW;
        var host = Objects.requireNonNullElse(fields.text("host"), "*");
        var acls = new ArrayList<AclBinding>();
        for (var name : fields.texts("operations")) {
            var operation = name.location().parsing(() -> AclOptions.operation(name.text()));
            acls.add(
                    new AclBinding(
                            pattern,
                            new AccessControlEntry(principal, host, operation, permission)));
        }
        fields.location().reject(problemOf(acls.getFirst()));
        return acls;
    }

    private static ResourcePattern patternOf(Fields fields) {
        var resources = new ArrayList<Resource>();
        RESOURCE_FIELDS.forEach((type, field) -> {
            var name = fields.text(field);
            if (name != null) {
                resources.add(
                        new Resource(
                                type,
                                type == ResourceType.USER && !name.equals("*")
                                        ? AclOptions.principal(name)
                                        : name));
            }
        });
        if (fields.flag("cluster")) {
            resources.add(Resource.CLUSTER);
        }
        if (resources.size() != 1 || fields.texts("operations").isEmpty()) {
            throw fields.location()
                    .invalid(
                            "An ACL needs operations and exactly one of %s and cluster."
                                    .formatted(String.join(", ", RESOURCE_FIELDS.values())));
        }
        return new ResourcePattern(
                resources.getFirst().type(),
                resources.getFirst().name(),
                fields.flag("prefixed") ? PatternType.PREFIXED : PatternType.LITERAL);
    }

    /// Returns why a file cannot have the ACL. A denial that can match nothing would look like a
    /// protection.
    public static Optional<String> problemOf(AclBinding acl) {
        var name = acl.pattern().name();
        boolean isMatchable =
                name.equals("*")
                        ? acl.pattern().patternType() != PatternType.PREFIXED
                        : acl.pattern().resourceType() != ResourceType.TOPIC
                                || name.matches("[\\w.-]+");
        return NameSpelling.aclProblem(acl)
                .or(() ->
                        isMatchable
                                ? Optional.empty()
                                : Optional.of(
                                        "The name '%s' of the ACL is a pattern, or has spaces or other invalid characters. Write a name, * alone, or a prefix with 'prefixed: true'."
                                                .formatted(name)));
    }
}
