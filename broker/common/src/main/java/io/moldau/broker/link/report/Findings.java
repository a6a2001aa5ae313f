package io.moldau.broker.link.report;

import io.moldau.proto.link.Check;
import io.moldau.proto.link.Comparison;
import io.moldau.proto.link.Subject;

/// Adds findings to the check of one subject. It bounds their size, because a report is metadata.
public final class Findings {
    static final String UNCHECKED = "unchecked";

    private static final int LISTED_MAX = 20;
    private static final int LENGTH_MAX = 500;

    private final Check.Builder check;

    public Findings(Comparison.Builder comparison, Subject subject) {
        this.check = comparison.getChecksBuilder(Comparisons.SUBJECTS.indexOf(subject));
    }

    public void compared() {
        check.setCompared(check.getCompared() + 1);
    }

    /// The kind and the item form the finding's [name][Acceptance].
    public void differs(String kind, String item, String difference) {
        addName(kind, item);
        check.setDifferenceCount(check.getDifferenceCount() + 1);
        if (check.getDifferencesCount() < LISTED_MAX) {
            check.addDifferences(shortened(difference));
        }
    }

    /// @param item the topic that was not checked, or a word for the cause
    public void unchecked(String item, String reason) {
        addName(UNCHECKED, item);
        if (check.getUncheckedCount() < LISTED_MAX) {
            check.addUnchecked(shortened(reason));
        }
    }

    /// A finding whose name does not fit can be accepted only with its whole kind.
    private void addName(String kind, String item) {
        if (check.getNamesCount() == 0) {
            check.addAllNames(Acceptance.namesOf(check));
        }
        var name = Acceptance.nameOf(check.getSubject(), kind, item);
        var listed =
                check.getNamesCount() < LISTED_MAX && name.length() <= LENGTH_MAX
                        ? name
                        : Acceptance.kindOf(name);
        if (!check.getNamesList().contains(name) && !check.getNamesList().contains(listed)) {
            check.addNames(listed);
        }
    }

    public void note(String note) {
        if (check.getNotesCount() < LISTED_MAX) {
            check.addNotes(shortened(note));
        }
    }

    public void skip(String reason) {
        check.setSkipped(true);
        note(reason);
    }

    private static String shortened(String text) {
        return text.codePointCount(0, text.length()) <= LENGTH_MAX
                ? text
                : text.substring(0, text.offsetByCodePoints(0, LENGTH_MAX)) + "...";
    }
}
