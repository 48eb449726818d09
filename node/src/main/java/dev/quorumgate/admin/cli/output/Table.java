package dev.quorumgate.admin.cli.output;

import dev.quorumgate.common.text.ControlCharacters;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Renders a report as human-readable text: one line per field, followed by the tables. */
final class Table {
    static final String GAP = "  ";

    private Table() {}

    static String write(Report report, boolean isColoured) {
        StringBuilder text = new StringBuilder();
        int labels = report.facts().stream()
                .mapToInt(fact -> width(fact.label()))
                .max()
                .orElse(0);
        for (Report.Fact fact : report.facts()) {
            text.append(fact.label())
                    .append(" ".repeat(labels - width(fact.label())))
                    .append(GAP);
            // Indent continuation lines, so that they cannot be mistaken for other fields.
            text.append(Stream.of(fact.value().text().split("\n", -1))
                    .map(line -> painted(Cell.of(line, line).in(fact.value().mood()), isColoured))
                    .collect(Collectors.joining("\n" + " ".repeat(labels) + GAP, "", "\n")));
        }
        for (Report.Section section : report.sections()) {
            if (!section.rows.isEmpty()) {
                text.append(text.length() == 0 ? "" : "\n");
                append(text, section.forPeople(), isColoured);
            }
        }
        return text.toString();
    }

    static List<Integer> widths(Report.Section section) {
        List<Integer> widths = new ArrayList<>();
        for (int i = 0; i < section.columns.size(); i++) {
            int column = i;
            int cells = section.rows.stream()
                    .mapToInt(row -> width(shown(row.get(column))))
                    .max()
                    .orElse(0);
            widths.add(Math.max(width(section.columns.get(i).header()), cells));
        }
        return widths;
    }

    private static void append(StringBuilder text, Report.Section section, boolean isColoured) {
        List<Integer> widths = widths(section);
        List<Cell> header =
                section.columns.stream().map(column -> Cell.of(column.header())).toList();
        append(text, section.columns, header, widths, isColoured);
        section.rows.forEach(row -> append(text, section.columns, row, widths, isColoured));
    }

    private static void append(
            StringBuilder text, List<Report.Column> columns, List<Cell> row, List<Integer> widths, boolean isColoured) {
        StringBuilder line = new StringBuilder();
        for (int i = 0; i < row.size(); i++) {
            String blanks = " ".repeat(widths.get(i) - width(shown(row.get(i))));
            String cell = painted(row.get(i), isColoured);
            line.append(i == 0 ? "" : GAP);
            line.append(columns.get(i).isNumber() ? blanks + cell : cell + blanks);
        }
        text.append(line.toString().stripTrailing()).append('\n');
    }

    private static String painted(Cell cell, boolean isColoured) {
        return isColoured ? cell.mood().paint(shown(cell)) : shown(cell);
    }

    /**
     * Returns the cell's text with control characters escaped. Text from nodes and clients is untrusted, and must not
     * control the terminal.
     */
    static String shown(Cell cell) {
        return ControlCharacters.escape(cell.text()).replace("\n", "\\n").replace("\t", "\\t");
    }

    static int width(String text) {
        return text.codePointCount(0, text.length());
    }
}
