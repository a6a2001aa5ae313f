package io.moldau.cli.apply;

import java.util.Locale;
import org.jspecify.annotations.NullMarked;

/// What a row of the output is about.
@NullMarked
enum EntryType {
    CLUSTER("the settings of the"),
    TOPIC("the topic"),
    GROUP("the settings of the group"),
    SCHEMA("the subject"),
    QUOTA("the quota of"),
    ACLS("the ACLs of"),
    PASSWORD("the password of");

    /// The words before the entry's name in a message.
    private final String subject;

    EntryType(String subject) {
        this.subject = subject;
    }

    String describe(String name) {
        return subject + " " + name;
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
