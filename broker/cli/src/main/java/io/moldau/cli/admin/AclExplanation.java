package io.moldau.cli.admin;

import io.moldau.broker.acl.AuthorizationRequest;
import io.moldau.broker.acl.AuthorizationResult;
import io.moldau.broker.text.ShellWords;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/// Explains an authorization result: the ACL that decided it, or the ACL that is missing.
public record AclExplanation(AuthorizationRequest request, AuthorizationResult result) {
    String summary() {
        var resource = request.resource();
        var pattern = new ResourcePattern(resource.type(), resource.name(), PatternType.LITERAL);
        return "%s %s %s %s: %s."
                .formatted(
                        request.principal(),
                        result.isAllowed() ? "may" : "may not",
                        AclOptions.displayName(request.operation()),
                        AclOptions.describe(pattern),
                        reason());
    }

    String reason() {
        return switch (result) {
            case AuthorizationResult.SuperUser _ ->
                    "the principal is an admin user or is listed in super.users";
            case AuthorizationResult.Allowed(var acl) -> "an ACL allows " + describe(acl);
            case AuthorizationResult.Denied(var acl) ->
                    "an ACL denies "
                            + describe(acl)
                            + ", and a deny ACL takes precedence over allow ACLs";
            case AuthorizationResult.NoAcls(var allowsEveryone) ->
                    allowsEveryone
                            ? "the resource has no ACLs, and allow.everyone.if.no.acl.found=true"
                            : "the resource has no ACLs";
            case AuthorizationResult.ByPlugin _, AuthorizationResult.PluginFailed _ ->
                    result.reason();
            case AuthorizationResult.NoMatchingAllow _ ->
                    "the resource has ACLs, but none allows this operation";
        };
    }

    public static String describe(AclBinding acl) {
        return "%s to %s on %s%s"
                .formatted(
                        AclOptions.displayName(acl.entry().operation()),
                        acl.entry().principal(),
                        AclOptions.describe(acl.pattern()),
                        acl.entry().host().equals("*") ? "" : " from " + acl.entry().host());
    }

    /// Returns the command that would allow the operation, or an empty string if it is allowed or a
    /// plug-in decides.
    String remedy() {
        return switch (result) {
            case AuthorizationResult.Denied(var acl) ->
                    "moldau acls remove --principal %s --operation %s %s%s%s"
                            .formatted(
                                    ShellWords.quote(acl.entry().principal()),
                                    AclOptions.displayName(acl.entry().operation()),
                                    option(acl.pattern().resourceType(), acl.pattern().name()),
                                    acl.pattern().patternType() == PatternType.PREFIXED
                                            ? " --prefixed"
                                            : "",
                                    acl.entry().host().equals("*")
                                            ? ""
                                            : " --host " + ShellWords.quote(acl.entry().host()));
            case AuthorizationResult.NoAcls _, AuthorizationResult.NoMatchingAllow _ ->
                    result.isAllowed()
                            ? ""
                            : "moldau acls allow --principal %s --operation %s %s"
                                    .formatted(
                                            ShellWords.quote(request.principal()),
                                            AclOptions.displayName(request.operation()),
                                            option(
                                                    request.resource().type(),
                                                    request.resource().name()));
            case AuthorizationResult.SuperUser _,
                    AuthorizationResult.Allowed _,
                    AuthorizationResult.ByPlugin _,
                    AuthorizationResult.PluginFailed _ ->
                    "";
        };
    }

    private static String option(ResourceType type, String name) {
        return type == ResourceType.CLUSTER
                ? "--cluster"
                : "%s %s".formatted(AclOptions.option(type), ShellWords.quote(name));
    }
}
