package io.moldau.cli.top;

import org.jspecify.annotations.Nullable;

/// The state of the interactive display.
///
/// @param section null for the overview
/// @param opened the row of the section whose partitions are shown
/// @param selected the selected row; the first row is selected if it does not exist
/// @param column the index of the sort column, or [#DEFAULT_ORDER]
public record TopView(
        @Nullable TopSection section,
        @Nullable Object opened,
        @Nullable Object selected,
        int column,
        boolean reversed) {
    private static final int DEFAULT_ORDER = -1;
    private static final int PAGE_ROWS = 10;

    public static final TopView OVERVIEW = new TopView(null, null, null, DEFAULT_ORDER, false);

    static TopView of(@Nullable TopSection section) {
        return new TopView(section, null, null, DEFAULT_ORDER, false);
    }

    /// @return the view after a key press while this view of `snapshot` was shown
    public TopView onKey(KeyPress key, TopSnapshot snapshot) {
        for (var other : TopSection.values()) {
            if (key.equals(KeyPress.of(other.key()))) {
                return of(other);
            }
        }
        if (section == null) {
            return this;
        }
        return switch (key.name()) {
            case "o" -> OVERVIEW;
            case "back" -> back();
            case "s" -> sortedBy((column(snapshot) + 1) % table(snapshot).columns().size());
            case "i" -> new TopView(section, opened, selected, column, !reversed);
            case "up" -> moveSelection(snapshot, -1);
            case "down" -> moveSelection(snapshot, 1);
            case "page up" -> moveSelection(snapshot, -PAGE_ROWS);
            case "page down" -> moveSelection(snapshot, PAGE_ROWS);
            case "enter" -> openDetails(snapshot);
            default -> this;
        };
    }

    private TopView back() {
        // Select the opened row.
        return opened == null ? OVERVIEW : new TopView(section, null, opened, DEFAULT_ORDER, false);
    }

    private TopView sortedBy(int other) {
        return new TopView(section, opened, null, other, false);
    }

    private TopView moveSelection(TopSnapshot snapshot, int delta) {
        var table = table(snapshot);
        var rows = table.rows();
        if (rows.isEmpty()) {
            return this;
        }
        int index = Math.clamp((long) selectedIndex(snapshot) + delta, 0, rows.size() - 1);
        return new TopView(section, opened, table.idOf(index), column, reversed);
    }

    private TopView openDetails(TopSnapshot snapshot) {
        var rows = table(snapshot).rows();
        return rows.isEmpty() || opened != null || !section.hasPartitions()
                ? this
                : new TopView(
                        section,
                        rows.get(selectedIndex(snapshot)).getFirst(),
                        null,
                        DEFAULT_ORDER,
                        false);
    }

    /// Returns the table of this view, sorted.
    TopTable table(TopSnapshot snapshot) {
        return unsorted(snapshot).sorted(column(snapshot), reversed);
    }

    int column(TopSnapshot snapshot) {
        return column == DEFAULT_ORDER ? unsorted(snapshot).defaultSortColumn() : column;
    }

    private TopTable unsorted(TopSnapshot snapshot) {
        return opened == null ? snapshot.table(section) : snapshot.details(section, opened);
    }

    int selectedIndex(TopSnapshot snapshot) {
        var table = table(snapshot);
        for (int i = 0; i < table.rows().size(); i++) {
            if (table.idOf(i).equals(selected)) {
                return i;
            }
        }
        return 0;
    }
}
