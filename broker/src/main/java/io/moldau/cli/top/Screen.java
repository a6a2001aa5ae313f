package io.moldau.cli.top;

import io.moldau.cli.text.Table;
import io.moldau.cli.top.Line.Style;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/// Renders the screen from a snapshot, the selected view and the terminal size.
public final class Screen {
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("HH:mm:ss", Locale.ROOT);
    private static final Line EMPTY = new Line("", Style.PLAIN);
    private static final int PROBLEMS_SHARE = 4;

    /// The minimum height of a section in the overview: a blank line, the header and one row.
    private static final int SECTION_ROWS_MIN = 3;

    private static final int REQUESTS_MAX = 5;

    private final Snapshot snapshot;
    private final View view;
    private final Size size;
    private final List<Line> lines = new ArrayList<>();

    private Screen(Snapshot snapshot, View view, Size size) {
        this.snapshot = snapshot;
        this.view = view;
        this.size = size;
    }

    /// @return lines that fit the height and width of the terminal
    public static List<Line> lines(Snapshot snapshot, View view, Size size) {
        var screen = new Screen(snapshot, view, size);
        screen.top(Math.max(1, size.rows() / PROBLEMS_SHARE));
        if (view.section() == null) {
            screen.overview();
        } else {
            screen.section();
        }
        return screen.fitted();
    }

    /// Renders all sections in full, for non-interactive output.
    public static String text(Snapshot snapshot) {
        var screen = new Screen(snapshot, View.OVERVIEW, new Size(0, Integer.MAX_VALUE));
        screen.top(Integer.MAX_VALUE);
        for (var section : Section.values()) {
            screen.add(section, Integer.MAX_VALUE);
        }
        var text = new StringBuilder();
        screen.lines.forEach(line -> text.append(line.text()).append('\n'));
        return text.toString();
    }

    private void top(int problemsMax) {
        var problems = snapshot.problems();
        lines.add(
                new Line(
                        "%s  %s, %s, %s"
                                .formatted(
                                        TIME.format(snapshot.time()),
                                        count(Section.NODES, "node"),
                                        count(Section.TOPICS, "topic"),
                                        count(Section.GROUPS, "group")),
                        Style.PLAIN));
        if (problems.isEmpty()) {
            lines.add(new Line("No problems detected.", Style.DIM));
        }
        int shown = problems.size() <= problemsMax ? problems.size() : problemsMax - 1;
        problems.stream()
                .limit(shown)
                .forEach(problem -> lines.add(new Line("! " + problem, Style.ALARM)));
        if (shown < problems.size()) {
            lines.add(new Line("! %s more".formatted(problems.size() - shown), Style.ALARM));
        }
    }

    private String count(Section section, String what) {
        int rows = snapshot.sheet(section).rows().size();
        return rows == 1 ? "1 " + what : "%s %ss".formatted(rows, what);
    }

    /// Divides the remaining height equally among the sections. Later sections get the lines that
    /// earlier ones do not use.
    private void overview() {
        int left = Section.values().length;
        for (var section : Section.values()) {
            int room = (size.rows() - 1 - lines.size()) / left--;
            if (room >= SECTION_ROWS_MIN) {
                int rows = room - SECTION_ROWS_MIN + 1;
                add(section, section == Section.REQUESTS ? Math.min(rows, REQUESTS_MAX) : rows);
            }
        }
    }

    private void add(Section section, int rowsMax) {
        var sheet = snapshot.sheet(section);
        if (!sheet.rows().isEmpty()) {
            lines.add(EMPTY);
            var rows = sheet.sorted(sheet.order(), false).part(0, rowsMax);
            lines.addAll(SheetText.lines(rows, size.columns()));
        }
    }

    /// Renders one section, scrolled so that the selected row is visible.
    private void section() {
        var sheet = view.sheet(snapshot);
        int chosen = view.chosenIndex(snapshot);
        lines.add(EMPTY);
        var order = sheet.columns().get(view.column(snapshot)).title();
        lines.add(
                new Line(
                        "%s: %s, by %s"
                                .formatted(
                                        Table.printable(sheet.title()), sheet.rows().size(), order),
                        Style.PLAIN));
        int room = Math.max(1, size.rows() - lines.size() - 2); // The header and the key help.
        int first =
                Math.clamp((long) chosen - room / 2, 0, Math.max(0, sheet.rows().size() - room));
        var rows = SheetText.lines(sheet.part(first, room), size.columns());
        for (int i = 0; i < rows.size(); i++) {
            lines.add(i - 1 == chosen - first ? rows.get(i).styled(Style.CHOSEN) : rows.get(i));
        }
    }

    private List<Line> fitted() {
        int room = Math.max(0, size.rows() - 1);
        var fitted = new ArrayList<>(lines.subList(0, Math.min(lines.size(), room)));
        while (fitted.size() < room) {
            fitted.add(EMPTY);
        }
        fitted.add(new Line(keys(), Style.DIM));
        return fitted.stream().map(line -> line.within(size.columns())).toList();
    }

    private String keys() {
        var sections = "q quit  n nodes  r requests  t topics  g groups";
        return view.section() == null
                ? sections
                : sections + "  o overview  s sort  i invert  arrows, enter details";
    }
}
