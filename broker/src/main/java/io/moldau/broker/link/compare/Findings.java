package io.moldau.broker.link.compare;

import io.moldau.proto.link.Check;
import io.moldau.proto.link.Comparison;
import io.moldau.proto.link.Subject;

/// Adds findings to the check of one subject. It bounds their size, because a report is metadata.
public final class Findings {
    private static final int LISTED_MAX = 20;
    private static final int LENGTH_MAX = 500;

    private final Check.Builder check;

    public Findings(Comparison.Builder comparison, Subject subject) {
        this.check = comparison.getChecksBuilder(subject.getNumber());
    }

    public void compared() {
        check.setCompared(check.getCompared() + 1);
    }

    public void differs(String difference) {
        check.setDifferenceCount(check.getDifferenceCount() + 1);
        if (check.getDifferencesCount() < LISTED_MAX) {
            check.addDifferences(shortened(difference));
        }
    }

    public void unchecked(String reason) {
        if (check.getUncheckedCount() < LISTED_MAX) {
            check.addUnchecked(shortened(reason));
        }
    }

    void note(String note) {
        if (check.getNotesCount() < LISTED_MAX) {
            check.addNotes(shortened(note));
        }
    }

    void skip(String reason) {
        check.setSkipped(true);
        note(reason);
    }

    private static String shortened(String text) {
        return text.codePointCount(0, text.length()) <= LENGTH_MAX
                ? text
                : text.substring(0, text.offsetByCodePoints(0, LENGTH_MAX)) + "...";
    }
}
