package io.moldau.broker.acl;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.util.Optional;
import java.util.regex.Pattern;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.jspecify.annotations.NullMarked;

/// Finds names that look like those of a client or a resource but do not match it, because names
/// are compared exactly. Each method returns a message with the spelling that works, or empty.
///
/// The commands and the admin API check what they create, and not what they list or remove. Kafka's
/// requests are not checked, because Kafka accepts these names.
@NullMarked
public final class NameSpelling {
    /// The start of a principal, in any spelling, where a name is expected.
    private static final Pattern PRINCIPAL_TYPE = Pattern.compile("(?i)(user|group)[\\s\\p{Z}]*:");

    private NameSpelling() {}

    /// Checks the name of a user that authenticates with any mechanism.
    public static Optional<String> userProblem(String name) {
        return mismatch("user name", name, correctUser(name));
    }

    /// Kafka's clients and its parser of SCRAM messages accept only ASCII in a name.
    public static Optional<String> scramUserProblem(String name) {
        var problem = userProblem(name);
        return problem.isPresent() || US_ASCII.newEncoder().canEncode(name)
                ? problem
                : Optional.of(
                        "The user '%s' could not log in, because SCRAM accepts only ASCII characters in a name. Choose another name."
                                .formatted(name));
    }

    public static Optional<String> aclProblem(AclBinding acl) {
        return principalProblem(acl.entry().principal())
                .or(() -> blanksProblem("host", acl.entry().host()))
                .or(() -> resourceProblem(acl.pattern()));
    }

    /// @param kind what the text is, such as `client id`
    public static Optional<String> blanksProblem(String kind, String text) {
        return mismatch(kind, text, strip(text));
    }

    private static Optional<String> resourceProblem(ResourcePattern pattern) {
        boolean isPrincipal =
                pattern.resourceType() == ResourceType.USER
                        && pattern.patternType() == PatternType.LITERAL
                        && !pattern.name().equals(ResourcePattern.WILDCARD_RESOURCE);
        return isPrincipal
                ? principalProblem(pattern.name())
                : blanksProblem("resource name", pattern.name());
    }

    /// A plug-in can have other types than `User`.
    private static Optional<String> principalProblem(String principal) {
        int colon = principal.indexOf(':');
        var type = strip(principal.substring(0, Math.max(colon, 0)));
        boolean isUser = type.isEmpty() || type.equalsIgnoreCase(KafkaPrincipal.USER_TYPE);
        var written = principal.substring(colon + 1);
        var name = isUser ? correctUser(written) : strip(written);
        return name.isEmpty()
                ? Optional.of(
                        "The name in the principal '%s' is blank. Write a type and a name, such as User:alice."
                                .formatted(principal))
                : mismatch(
                        "principal",
                        principal,
                        (isUser ? KafkaPrincipal.USER_TYPE : type) + ":" + name);
    }

    private static String correctUser(String name) {
        var stripped = strip(name);
        var type = PRINCIPAL_TYPE.matcher(stripped);
        return type.lookingAt() ? strip(stripped.substring(type.end())) : stripped;
    }

    private static Optional<String> mismatch(String kind, String written, String correct) {
        if (correct.isEmpty()) {
            return Optional.of("The %s '%s' is blank. Write a name.".formatted(kind, written));
        }
        if (correct.equals(written)) {
            return Optional.empty();
        }
        var cause =
                correct.equals(strip(written))
                        ? "starts or ends with a space or an invisible character, so it would not match"
                        : "would not match, because names are compared exactly";
        return Optional.of("The %s '%s' %s. Write '%s'.".formatted(kind, written, cause, correct));
    }

    /// Keeps an escaped space, with which the name in a certificate can end.
    private static String strip(String text) {
        int start = 0;
        int end = text.length();
        while (start < end && isInvisible(text.charAt(start))) {
            start++;
        }
        while (start < end
                && isInvisible(text.charAt(end - 1))
                && !text.startsWith("\\ ", end - 2)) {
            end--;
        }
        return text.substring(start, end);
    }

    private static boolean isInvisible(char c) {
        return Character.isSpaceChar(c)
                || Character.isISOControl(c)
                || Character.getType(c) == Character.FORMAT;
    }
}
