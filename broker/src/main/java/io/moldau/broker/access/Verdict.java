package io.moldau.broker.access;

import org.apache.kafka.common.acl.AclBinding;

/// The answer to a [Question], and why it is so.
public sealed interface Verdict {
    /// `super.users` has the principal, or it is an admin: no rule is asked.
    record SuperUser() implements Verdict {}

    /// A rule allows it, and none denies it.
    record Allowed(AclBinding rule) implements Verdict {}

    /// A rule denies it, whatever others say.
    record Denied(AclBinding rule) implements Verdict {}

    /// No rule says anything of the resource: `allow.everyone.if.no.acl.found` decides.
    record NoRules(boolean allowsEveryone) implements Verdict {}

    /// There are rules for the resource, and none of them allows it.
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
