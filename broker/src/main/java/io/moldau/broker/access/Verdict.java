package io.moldau.broker.access;

import org.apache.kafka.common.acl.AclBinding;

/// The decision on a [Question], with its reason.
public sealed interface Verdict {
    /// The principal is listed in `super.users` or is an admin user, so ACLs are not evaluated.
    record SuperUser() implements Verdict {}

    /// An ACL allows the operation, and no ACL denies it.
    record Allowed(AclBinding rule) implements Verdict {}

    /// An ACL denies the operation, which overrides any ALLOW ACL.
    record Denied(AclBinding rule) implements Verdict {}

    /// The resource has no ACLs, so `allow.everyone.if.no.acl.found` decides.
    record NoRules(boolean allowsEveryone) implements Verdict {}

    /// The resource has ACLs, but none of them allows the operation.
    record NothingAllows() implements Verdict {}

    /// An authorizer plug-in decided; it gives no reason.
    record ByPlugin(boolean allows) implements Verdict {}

    /// An authorizer plug-in threw an exception or exceeded its time limit.
    ///
    /// @param failure the simple name of the exception's class
    record PluginFailed(String failure) implements Verdict {}

    default boolean isAllowed() {
        return switch (this) {
            case SuperUser _, Allowed _ -> true;
            case NoRules(var allowsEveryone) -> allowsEveryone;
            case ByPlugin(var allows) -> allows;
            case Denied _, NothingAllows _, PluginFailed _ -> false;
        };
    }
}
