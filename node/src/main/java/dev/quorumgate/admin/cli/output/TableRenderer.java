package dev.quorumgate.admin.cli.output;

import dev.quorumgate.common.text.ControlCharacters;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Renders a report as human-readable text: one line per field, followed by the tables. */
final class TableRenderer {
    static final String COLUMN_GAP = "  ";

    private TableRenderer() {}

    static String write(Report report, boolean useColor) {
        StringBuilder text = new StringBuilder();
        int labelWidth = report.fields().stream()
                .mapToInt(field -> measureWidth(field.label()))
                .max()
                .orElse(0);
        for (Report.Field field : report.fields()) {
            text.append(field.label())
                    .append(" ".repeat(labelWidth - measureWidth(field.label())))
                    .append(COLUMN_GAP);
            // Indent continuation lines, so that they cannot be mistaken for other fields.
            text.append(Stream.of(field.value().text().split("\n", -1))
                    .map(line -> renderCell(
                            Cell.of(line, line).withStyle(field.value().style()), useColor))
                    .collect(Collectors.joining("\n" + " ".repeat(labelWidth) + COLUMN_GAP, "", "\n")));
        }
        for (Report.Section section : report.sections()) {
            if (!section.rows.isEmpty()) {
                text.append(text.length() == 0 ? "" : "\n");
                appendSection(text, section.withoutHiddenColumns(), useColor);
            }
        }
        return text.toString();
    }

    static List<Integer> measureColumns(Report.Section section) {
        List<Integer> widths = new ArrayList<>();
        for (int i = 0; i < section.columns.size(); i++) {
            int column = i;
            int cellWidth = section.rows.stream()
                    .mapToInt(row -> measureWidth(escapeText(row.get(column))))
                    .max()
                    .orElse(0);
            widths.add(Math.max(measureWidth(section.columns.get(i).header()), cellWidth));
        }
        return widths;
    }

    private static void appendSection(StringBuilder text, Report.Section section, boolean useColor) {
        List<Integer> widths = measureColumns(section);
        List<Cell> header =
                section.columns.stream().map(column -> Cell.of(column.header())).toList();
        appendRow(text, section.columns, header, widths, useColor);
        section.rows.forEach(row -> appendRow(text, section.columns, row, widths, useColor));
    }

    private static void appendRow(
            StringBuilder text, List<Report.Column> columns, List<Cell> row, List<Integer> widths, boolean useColor) {
        StringBuilder line = new StringBuilder();
        for (int i = 0; i < row.size(); i++) {
            String padding = " ".repeat(widths.get(i) - measureWidth(escapeText(row.get(i))));
            String cell = renderCell(row.get(i), useColor);
            line.append(i == 0 ? "" : COLUMN_GAP);
            line.append(columns.get(i).isNumber() ? padding + cell : cell + padding);
        }
        text.append(line.toString().stripTrailing()).append('\n');
    }

    private static String renderCell(Cell cell, boolean useColor) {
        return useColor ? cell.style().colorize(escapeText(cell)) : escapeText(cell);
    }

    /**
     * Returns the cell's text with control characters escaped. Text from nodes and clients is untrusted, and must not
     * control the terminal.
     */
    static String escapeText(Cell cell) {
        return ControlCharacters.escape(cell.text()).replace("\n", "\\n").replace("\t", "\\t");
    }

    static int measureWidth(String text) {
        return text.codePointCount(0, text.length());
    }
}
