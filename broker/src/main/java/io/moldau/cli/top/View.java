package io.moldau.cli.top;

import org.jspecify.annotations.Nullable;

/// The state of the interactive display.
///
/// @param section null for the overview
/// @param opened the row of the section whose partitions are shown
/// @param chosen the selected row; the first row is selected if it does not exist
/// @param column the index of the sort column, or [#OWN_ORDER]
public record View(
        @Nullable Section section,
        @Nullable Object opened,
        @Nullable Object chosen,
        int column,
        boolean reversed) {
    private static final int OWN_ORDER = -1;
    private static final int PAGE = 10;

    public static final View OVERVIEW = new View(null, null, null, OWN_ORDER, false);

    static View of(@Nullable Section section) {
        return new View(section, null, null, OWN_ORDER, false);
    }

    /// @return the view after a key press while this view of `snapshot` was shown
    public View after(Key key, Snapshot snapshot) {
        for (var other : Section.values()) {
            if (key.equals(Key.of(other.key()))) {
                return of(other);
            }
        }
        if (section == null) {
            return this;
        }
        return switch (key.name()) {
            case "o" -> OVERVIEW;
            case "back" -> back();
            case "s" -> sortedBy((column(snapshot) + 1) % sheet(snapshot).columns().size());
            case "i" -> new View(section, opened, chosen, column, !reversed);
            case "up" -> moved(snapshot, -1);
            case "down" -> moved(snapshot, 1);
            case "page up" -> moved(snapshot, -PAGE);
            case "page down" -> moved(snapshot, PAGE);
            case "enter" -> closer(snapshot);
            default -> this;
        };
    }

    private View back() {
        return opened == null
                ? OVERVIEW
                : new View(section, null, opened, OWN_ORDER, false); // Select the opened row.
    }

    private View sortedBy(int other) {
        return new View(section, opened, null, other, false);
    }

    private View moved(Snapshot snapshot, int by) {
        var rows = sheet(snapshot).rows();
        if (rows.isEmpty()) {
            return this;
        }
        int index = Math.clamp((long) chosenIndex(snapshot) + by, 0, rows.size() - 1);
        return new View(section, opened, rows.get(index).getFirst(), column, reversed);
    }

    private View closer(Snapshot snapshot) {
        var rows = sheet(snapshot).rows();
        return rows.isEmpty() || opened != null || section == Section.REQUESTS
                ? this
                : new View(
                        section,
                        rows.get(chosenIndex(snapshot)).getFirst(),
                        null,
                        OWN_ORDER,
                        false);
    }

    /// Returns the table of this view, sorted.
    Sheet sheet(Snapshot snapshot) {
        return unsorted(snapshot).sorted(column(snapshot), reversed);
    }

    int column(Snapshot snapshot) {
        return column == OWN_ORDER ? unsorted(snapshot).order() : column;
    }

    private Sheet unsorted(Snapshot snapshot) {
        return opened == null ? snapshot.sheet(section) : snapshot.closer(section, opened);
    }

    int chosenIndex(Snapshot snapshot) {
        var rows = sheet(snapshot).rows();
        for (int i = 0; i < rows.size(); i++) {
            if (rows.get(i).getFirst().equals(chosen)) {
                return i;
            }
        }
        return 0;
    }
}
