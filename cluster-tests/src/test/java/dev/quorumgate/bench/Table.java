package dev.quorumgate.bench;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * A table of benchmark results, rendered as Markdown. Each cell shows the median of its measurements and the ratio to a
 * reference column.
 */
final class Table {
    private final String reference;
    private final List<String> columns;
    private final Map<String, Map<String, List<Double>>> rows = new LinkedHashMap<>();

    /** Creates an empty table whose ratios are relative to the {@code reference} column. */
    Table(String reference, String... columns) {
        this.reference = reference;
        this.columns = Arrays.asList(columns);
    }

    List<String> columns() {
        return columns;
    }

    /** Adds a measurement to a cell, and prints it to standard error to show progress. */
    void add(String row, String column, double value) {
        System.err.println("bench: " + column + ": " + row + ": " + formatNumber(value));
        rows.computeIfAbsent(row, name -> new LinkedHashMap<>())
                .computeIfAbsent(column, name -> new ArrayList<>())
                .add(value);
    }

    /**
     * Adds {@code value} to a cell that holds a sum. Failures are summed, because a median would hide a single failure.
     */
    void addToSum(String row, String column, double value) {
        double sum = median(row, column) + value;
        rows.getOrDefault(row, new LinkedHashMap<>()).remove(column);
        add(row, column, sum);
    }

    /** Returns the median of a cell's measurements, or 0 if the cell is empty. */
    double median(String row, String column) {
        List<Double> values = values(row, column).stream().sorted().toList();
        if (values.isEmpty()) {
            return 0;
        }
        int middle = values.size() / 2;
        return values.size() % 2 == 1 ? values.get(middle) : (values.get(middle - 1) + values.get(middle)) / 2;
    }

    private List<Double> values(String row, String column) {
        return rows.getOrDefault(row, Map.of()).getOrDefault(column, List.of());
    }

    @Override
    public String toString() {
        StringBuilder text = new StringBuilder("| measure |");
        columns.forEach(column -> text.append(' ').append(column).append(" |"));
        text.append("\n| --- |").append(" ---: |".repeat(columns.size())).append('\n');
        for (String row : rows.keySet()) {
            text.append("| ").append(row).append(" |");
            columns.forEach(
                    column -> text.append(' ').append(formatCell(row, column)).append(" |"));
            text.append('\n');
        }
        return text.toString();
    }

    /** Formats a cell as its median, followed in parentheses by the ratio to the reference column. */
    private String formatCell(String row, String column) {
        if (values(row, column).isEmpty()) {
            return "–";
        }
        double value = median(row, column);
        double referenceValue = median(row, reference);
        return column.equals(reference) || referenceValue == 0
                ? formatNumber(value)
                : formatNumber(value) + " (×" + formatNumber(value / referenceValue) + ")";
    }

    /** Formats a number with three digits of precision, or without decimals if it is at least 100. */
    static String formatNumber(double value) {
        int decimals = value >= 100 || value == 0 ? 0 : value >= 10 ? 1 : value >= 1 ? 2 : 3;
        return String.format(Locale.ROOT, "%,." + decimals + "f", value);
    }
}
