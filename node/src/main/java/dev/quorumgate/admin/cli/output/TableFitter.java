package dev.quorumgate.admin.cli.output;

import java.util.ArrayList;
import java.util.List;

/**
 * Narrows tables to the terminal width by omitting optional columns and wrapping cells, so that no name is truncated.
 */
final class TableFitter {
    /** The minimum width of a wrapped column. Narrower columns are hard to read. */
    private static final int WRAPPED_MIN = 24;

    private final int width;
    private final List<String> optional;
    private final List<String> hidden = new ArrayList<>();

    TableFitter(int width, List<String> optional) {
        this.width = width;
        this.optional = optional;
    }

    List<String> hidden() {
        return List.copyOf(hidden);
    }

    Report.Section fit(Report.Section section) {
        if (section.rows.isEmpty() || fits(Table.widths(section))) {
            return section;
        }
        if (section.rows.size() == 1) {
            return wrapped(transposed(section));
        }
        section.rows.replaceAll(ArrayList::new);
        for (int i = section.columns.size() - 1; i > 0; i--) {
            int column = i;
            if (section.rows.stream()
                    .allMatch(
                            row -> row.get(column).text().equals(Cell.nothing().text()))) {
                remove(section, column);
            }
        }
        for (String key : optional) {
            int column =
                    section.columns.stream().map(Report.Column::key).toList().indexOf(key);
            if (column >= 0 && !fits(readableWidths(section))) {
                hidden.add(section.columns.get(column).header());
                remove(section, column);
            }
        }
        return wrapped(section);
    }

    private static void remove(Report.Section section, int column) {
        section.columns.remove(column);
        section.rows.forEach(row -> row.remove(column));
    }

    /** Converts a single-row table into a list of header-value pairs, so that no column has to be omitted. */
    private static Report.Section transposed(Report.Section section) {
        Report.Section pairs = new Report.Section(section.key).column("field").column("value");
        for (int i = 0; i < section.columns.size(); i++) {
            pairs.row(
                    Cell.of(section.columns.get(i).header()),
                    section.rows.get(0).get(i));
        }
        return pairs;
    }

    /**
     * Returns the narrowest readable width of each column. The first column identifies the row, so it gets more space.
     */
    private List<Integer> readableWidths(Report.Section section) {
        List<Integer> widths = Table.widths(section);
        for (int i = 0; i < widths.size(); i++) {
            widths.set(i, Math.min(widths.get(i), Math.max(WRAPPED_MIN, i == 0 ? width * 2 / 5 : 0)));
        }
        return widths;
    }

    private boolean fits(List<Integer> widths) {
        return spare(widths) >= 0;
    }

    private int spare(List<Integer> widths) {
        return width - widths.stream().mapToInt(Integer::intValue).sum() - Table.GAP.length() * (widths.size() - 1);
    }

    private Report.Section wrapped(Report.Section section) {
        List<Integer> wanted = Table.widths(section);
        List<Integer> widths = readableWidths(section);
        for (int i = 0; i < widths.size(); i++) {
            int header = Table.width(section.columns.get(i).header());
            widths.set(i, Math.max(header, Math.min(wanted.get(i), widths.get(i) + spare(widths))));
        }
        Report.Section narrow = new Report.Section(section.key);
        narrow.columns.addAll(section.columns);
        for (List<Cell> row : section.rows) {
            List<String> rest = new ArrayList<>(row.stream().map(Table::shown).toList());
            do {
                List<Cell> line = new ArrayList<>();
                for (int i = 0; i < row.size(); i++) {
                    String part = firstLine(rest.get(i), widths.get(i));
                    line.add(Cell.of(part, part).in(row.get(i).mood()));
                    rest.set(i, rest.get(i).substring(part.length()).stripLeading());
                }
                narrow.rows.add(line);
            } while (!rest.stream().allMatch(String::isEmpty));
        }
        return narrow;
    }

    /** Returns the prefix of {@code text} that fits on one line, breaking at a space or after a comma if possible. */
    private static String firstLine(String text, int columns) {
        if (Table.width(text) <= columns) {
            return text;
        }
        int end = text.offsetByCodePoints(0, columns);
        int gap = Math.max(text.lastIndexOf(' ', end), text.lastIndexOf(',', end - 1) + 1);
        return text.substring(0, gap > 0 ? gap : end);
    }
}
