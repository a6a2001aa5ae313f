package io.moldau.cli;

import io.moldau.broker.access.Denials;
import io.moldau.broker.access.Question;
import io.moldau.broker.access.Verdict;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/// Explains an authorization result: the ACL that decided it, or the ACL that is missing.
record AclExplanation(Question question, Verdict verdict) {

    String sentence() {
        return "%s %s %s %s: %s."
                .formatted(
                        question.principal(),
                        verdict.isAllowed() ? "may" : "may not",
                        AclOptions.word(question.operation()),
                        AclOptions.named(
                                new ResourcePattern(
                                        question.resource().type(),
                                        question.resource().name(),
                                        PatternType.LITERAL)),
                        why());
    }

    String why() {
        return switch (verdict) {
            case Verdict.SuperUser _ -> "the principal is an admin user or is listed in super.users";
            case Verdict.Allowed(var rule) -> "an ACL allows " + words(rule);
            case Verdict.Denied(var rule) ->
                    "an ACL denies " + words(rule) + ", and a deny ACL takes precedence over allow ACLs";
            case Verdict.NoRules(var allowsEveryone) ->
                    allowsEveryone
                            ? "the resource has no ACLs, and allow.everyone.if.no.acl.found=true"
                            : "the resource has no ACLs";
            case Verdict.ByPlugin _, Verdict.PluginFailed _ -> Denials.reason(verdict);
            case Verdict.NothingAllows _ -> "the resource has ACLs, but none allows this operation";
        };
    }

    private static String words(AclBinding rule) {
        return "%s to %s on %s%s"
                .formatted(
                        AclOptions.word(rule.entry().operation()),
                        rule.entry().principal(),
                        AclOptions.named(rule.pattern()),
                        rule.entry().host().equals("*") ? "" : " from " + rule.entry().host());
    }

    /// Returns the command that would allow the operation, or an empty string if it is allowed or a
    /// plug-in decides.
    String remedy() {
        return switch (verdict) {
            case Verdict.Denied(var rule) ->
                    "moldau acls remove --principal %s --operation %s %s%s%s"
                            .formatted(
                                    quoted(rule.entry().principal()),
                                    AclOptions.word(rule.entry().operation()),
                                    option(rule.pattern().resourceType(), rule.pattern().name()),
                                    rule.pattern().patternType() == PatternType.PREFIXED
                                            ? " --prefixed"
                                            : "",
                                    rule.entry().host().equals("*")
                                            ? ""
                                            : " --host " + quoted(rule.entry().host()));
            case Verdict.NoRules _, Verdict.NothingAllows _ ->
                    verdict.isAllowed()
                            ? ""
                            : "moldau acls allow --principal %s --operation %s %s"
                                    .formatted(
                                            quoted(question.principal()),
                                            AclOptions.word(question.operation()),
                                            option(
                                                    question.resource().type(),
                                                    question.resource().name()));
            case Verdict.SuperUser _,
                    Verdict.Allowed _,
                    Verdict.ByPlugin _,
                    Verdict.PluginFailed _ ->
                    "";
        };
    }

    private static String option(ResourceType type, String name) {
        return type == ResourceType.CLUSTER
                ? "--cluster"
                : "%s %s".formatted(AclOptions.option(type), quoted(name));
    }

    /// Quotes the text for a shell if necessary.
    private static String quoted(String text) {
        return text.matches("[\\w.:@%+=/,-]+") ? text : "'" + text.replace("'", "'\\''") + "'";
    }
}
