package io.moldau.broker.registry.subject;

import static io.moldau.broker.records.value.CodecException.quote;

import io.moldau.metadata.schema.Contexts;
import org.jspecify.annotations.NullMarked;

/// Checks the names of subjects and contexts.
@NullMarked
public final class SubjectNames {
    /// As the start of a prefix, it selects all contexts.
    public static final String ALL_CONTEXTS = ":*:";

    private static final int CHARS_MAX = 1_000;

    private SubjectNames() {}

    /// Returns the name without the prefix of the default context.
    public static String parse(String text) {
        var name = parseScope(text);
        if (Contexts.isContext(name)) {
            throw invalid(text);
        }
        return name;
    }

    /// Like [#parse], and also accepts a context alone.
    public static String parseScope(String text) {
        var name = !text.startsWith(":") ? text : text.replaceFirst("^(:[.*]:)++", "");
        if (name.startsWith(":.") && Contexts.of(name).isEmpty()) {
            name = Contexts.prefix(name);
        }
        var inContext = Contexts.nameIn(name);
        if (name.length() > CHARS_MAX
                || inContext.equals("__GLOBAL")
                || inContext.startsWith(":.")
                || (name.startsWith(Contexts.ROOT) && !inContext.isEmpty())
                || !isUnicode(name)
                || name.chars().anyMatch(Character::isISOControl)) {
            throw invalid(text);
        }
        return name;
    }

    /// Returns the prefix of a context.
    ///
    /// @param text such as `dev`, `.dev` or `:.dev:`
    public static String parseContext(String text) {
        var prefix = Contexts.prefix(text);
        if (!Contexts.isContext(prefix)) {
            throw new RegistryException(
                    400, "The name of a context has no colon, but %s has.".formatted(quote(text)));
        }
        return parseScope(prefix);
    }

    /// Returns true if `subjectPrefix` of a request selects the subject.
    public static boolean matches(String subject, String prefix) {
        if (prefix.startsWith(ALL_CONTEXTS)) {
            return Contexts.nameIn(subject).startsWith(prefix.substring(ALL_CONTEXTS.length()));
        }
        var name = prefix.startsWith(":.:") ? prefix.substring(":.:".length()) : prefix;
        return subject.startsWith(name) && subject.startsWith(":.") == name.startsWith(":.");
    }

    private static RegistryException invalid(String text) {
        return RegistryError.INVALID_SUBJECT.with(
                "%s is not a valid subject. A subject has 1 to %s characters, no control characters, and at most one context. The name __GLOBAL is reserved."
                        .formatted(quote(text), CHARS_MAX));
    }

    /// An unpaired surrogate has no encoding in UTF-8, so other nodes would store another text.
    public static boolean isUnicode(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (Character.isSurrogate(text.charAt(i))
                    && Character.isBmpCodePoint(text.codePointAt(i++))) {
                return false;
            }
        }
        return true;
    }
}
