package io.moldau.cli.apply;

import java.util.Locale;
import org.jspecify.annotations.NullMarked;

/// A difference that one operation removes.
///
/// @param object what follows the verb, such as `the topic orders`
@NullMarked
record Change(Target target, Verb verb, String object, Operation operation) {
    enum Verb {
        CREATE("Created"),
        ADD("Added"),
        SET("Set"),
        REGISTER("Registered"),
        REMOVE("Removed"),
        DELETE("Deleted");

        private final String past;

        Verb(String past) {
            this.past = past;
        }
    }

    boolean removes() {
        return verb == Verb.REMOVE || verb == Verb.DELETE;
    }

    String planned() {
        return "Would %s %s.".formatted(verb.name().toLowerCase(Locale.ROOT), object);
    }

    String done() {
        return "%s %s.".formatted(verb.past, object);
    }
}
