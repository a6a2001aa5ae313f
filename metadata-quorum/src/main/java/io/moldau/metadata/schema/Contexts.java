package io.moldau.metadata.schema;

import org.jspecify.annotations.NullMarked;

/// The names of contexts. A context has subjects, IDs and settings of its own. It is identified by
/// the prefix of its subjects: `:.dev:orders-value` is in the context `:.dev:`.
@NullMarked
public final class Contexts {
    public static final String DEFAULT = "";

    /// Has no schemas. Its settings apply to all contexts.
    public static final String ROOT = ":.__GLOBAL:";

    private Contexts() {}

    public static String of(String subject) {
        return subject.startsWith(":.")
                ? subject.substring(0, subject.indexOf(':', 1) + 1)
                : DEFAULT;
    }

    /// Returns the subject without its context.
    public static String nameIn(String subject) {
        return subject.substring(of(subject).length());
    }

    /// Returns true if the name is only a prefix, which names the settings of a context.
    public static boolean isContext(String subject) {
        return of(subject).length() == subject.length();
    }

    /// Returns the subject that a reference or an alias in `context` names.
    public static String qualify(String context, String subject) {
        var own = of(subject);
        return own.isEmpty() || own.equals(":.:") ? context + subject : subject;
    }

    /// @param name such as `dev`, `.dev` or `:.dev:`
    public static String prefix(String name) {
        var bare = name.replaceFirst("^:?\\.?", "").replaceFirst(":$", "");
        return bare.isEmpty() ? DEFAULT : ":." + bare + ":";
    }

    /// Returns the name in Confluent's API, such as `.dev`.
    public static String name(String prefix) {
        return prefix.isEmpty() ? "." : prefix.substring(1, prefix.length() - 1);
    }
}
