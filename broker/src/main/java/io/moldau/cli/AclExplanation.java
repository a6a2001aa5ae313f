package io.moldau.cli;

import io.moldau.broker.access.Denials;
import io.moldau.broker.access.Question;
import io.moldau.broker.access.Verdict;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/// What a decision of the authorizer means to a person: which rule made it, or which one is
/// missing.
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
            case Verdict.SuperUser _ -> "it is an admin, or named in super.users";
            case Verdict.Allowed(var rule) -> "a rule allows " + words(rule);
            case Verdict.Denied(var rule) ->
                    "a rule denies " + words(rule) + ", and that goes before all that allow";
            case Verdict.NoRules(var allowsEveryone) ->
                    allowsEveryone
                            ? "no rule speaks of it, and allow.everyone.if.no.acl.found=true"
                            : "no rule speaks of it";
            case Verdict.ByPlugin _, Verdict.PluginFailed _ -> Denials.reason(verdict);
            case Verdict.NothingAllows _ -> "there are rules for it, and none of them allows this";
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

    /// The line to type for the opposite; empty where it is allowed.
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

    /// For a shell.
    private static String quoted(String text) {
        return text.matches("[\\w.:@%+=/,-]+") ? text : "'" + text.replace("'", "'\\''") + "'";
    }
}
