package dev.quorumgate.admin.cli.output;

import java.util.ArrayList;
import java.util.List;

/**
 * Narrows tables to the terminal width by omitting optional columns and wrapping cells, so that no name is truncated.
 */
final class TableFitter {
    /** The minimum width of a wrapped column. Narrower columns are hard to read. */
    private static final int WRAP_WIDTH_MIN = 24;

    private final int width;
    private final List<String> optionalColumns;
    private final List<String> omittedHeaders = new ArrayList<>();

    TableFitter(int width, List<String> optionalColumns) {
        this.width = width;
        this.optionalColumns = optionalColumns;
    }

    List<String> omittedHeaders() {
        return List.copyOf(omittedHeaders);
    }

    Report.Section fit(Report.Section section) {
        if (section.rows.isEmpty() || fitsTerminal(TableRenderer.measureColumns(section))) {
            return section;
        }
        if (section.rows.size() == 1) {
            return wrapCells(transpose(section));
        }
        section.rows.replaceAll(ArrayList::new);
        for (int i = section.columns.size() - 1; i > 0; i--) {
            int column = i;
            if (section.rows.stream()
                    .allMatch(row -> row.get(column).text().equals(Cell.empty().text()))) {
                removeColumn(section, column);
            }
        }
        for (String key : optionalColumns) {
            int column =
                    section.columns.stream().map(Report.Column::key).toList().indexOf(key);
            if (column >= 0 && !fitsTerminal(computeMinWidths(section))) {
                omittedHeaders.add(section.columns.get(column).header());
                removeColumn(section, column);
            }
        }
        return wrapCells(section);
    }

    private static void removeColumn(Report.Section section, int column) {
        section.columns.remove(column);
        section.rows.forEach(row -> row.remove(column));
    }

    /** Converts a single-row table into a list of header-value pairs, so that no column has to be omitted. */
    private static Report.Section transpose(Report.Section section) {
        Report.Section pairs =
                new Report.Section(section.key).addColumn("field").addColumn("value");
        for (int i = 0; i < section.columns.size(); i++) {
            pairs.addRow(
                    Cell.of(section.columns.get(i).header()),
                    section.rows.get(0).get(i));
        }
        return pairs;
    }

    /**
     * Returns the narrowest readable width of each column. The first column identifies the row, so it gets more space.
     */
    private List<Integer> computeMinWidths(Report.Section section) {
        List<Integer> widths = TableRenderer.measureColumns(section);
        for (int i = 0; i < widths.size(); i++) {
            widths.set(i, Math.min(widths.get(i), Math.max(WRAP_WIDTH_MIN, i == 0 ? width * 2 / 5 : 0)));
        }
        return widths;
    }

    private boolean fitsTerminal(List<Integer> widths) {
        return remainingWidth(widths) >= 0;
    }

    private int remainingWidth(List<Integer> widths) {
        return width
                - widths.stream().mapToInt(Integer::intValue).sum()
                - TableRenderer.COLUMN_GAP.length() * (widths.size() - 1);
    }

    private Report.Section wrapCells(Report.Section section) {
        List<Integer> fullWidths = TableRenderer.measureColumns(section);
        List<Integer> widths = computeMinWidths(section);
        for (int i = 0; i < widths.size(); i++) {
            int headerWidth = TableRenderer.measureWidth(section.columns.get(i).header());
            widths.set(i, Math.max(headerWidth, Math.min(fullWidths.get(i), widths.get(i) + remainingWidth(widths))));
        }
        Report.Section wrapped = new Report.Section(section.key);
        wrapped.columns.addAll(section.columns);
        for (List<Cell> row : section.rows) {
            List<String> remaining =
                    new ArrayList<>(row.stream().map(TableRenderer::escapeText).toList());
            do {
                List<Cell> line = new ArrayList<>();
                for (int i = 0; i < row.size(); i++) {
                    String lineText = takeFirstLine(remaining.get(i), widths.get(i));
                    line.add(Cell.of(lineText, lineText).withStyle(row.get(i).style()));
                    remaining.set(
                            i, remaining.get(i).substring(lineText.length()).stripLeading());
                }
                wrapped.rows.add(line);
            } while (!remaining.stream().allMatch(String::isEmpty));
        }
        return wrapped;
    }

    /** Returns the prefix of {@code text} that fits on one line, breaking at a space or after a comma if possible. */
    private static String takeFirstLine(String text, int columns) {
        if (TableRenderer.measureWidth(text) <= columns) {
            return text;
        }
        int end = text.offsetByCodePoints(0, columns);
        int breakIndex = Math.max(text.lastIndexOf(' ', end), text.lastIndexOf(',', end - 1) + 1);
        return text.substring(0, breakIndex > 0 ? breakIndex : end);
    }
}
