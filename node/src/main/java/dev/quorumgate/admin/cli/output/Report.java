package dev.quorumgate.admin.cli.output;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The output of a CLI command: key-value fields, followed by tables. In JSON and YAML, each field is a top-level key,
 * and each table is a list of objects.
 */
public final class Report {
    private final List<Field> fields = new ArrayList<>();
    private final List<Section> sections = new ArrayList<>();

    /**
     * A top-level key-value pair of a report.
     *
     * @param key the snake_case key in JSON and YAML output
     * @param label the human-readable name in table output
     */
    record Field(String key, String label, Cell value) {}

    /** A table within a report, built row by row. */
    public static final class Section {
        final String key;
        final List<Column> columns = new ArrayList<>();
        final List<List<Cell>> rows = new ArrayList<>();
        final Map<Integer, Map<String, @Nullable Object>> extraFieldsByRow = new HashMap<>();
        private int hiddenColumnCount;

        Section(String key) {
            this.key = key;
        }

        /** Adds a text column. */
        public Section addColumn(String key) {
            columns.add(new Column(key, toHeader(key), false));
            return this;
        }

        /** Adds a text column whose header differs from its key. */
        public Section addColumn(String key, String header) {
            columns.add(new Column(key, header, false));
            return this;
        }

        /** Adds a column of right-aligned numbers. */
        public Section addNumberColumn(String key) {
            columns.add(new Column(key, toHeader(key), true));
            return this;
        }

        /** Adds a column of numbers whose header differs from its key. */
        public Section addNumberColumn(String key, String header) {
            columns.add(new Column(key, header, true));
            return this;
        }

        /**
         * Adds columns that appear only in JSON and YAML output. Must be called after all other columns have been
         * added.
         */
        public Section addHiddenColumns(String... keys) {
            Stream.of(keys).forEach(this::addColumn);
            hiddenColumnCount += keys.length;
            return this;
        }

        /** Returns a copy of this table without the columns that appear only in JSON and YAML output. */
        Section withoutHiddenColumns() {
            Section visible = new Section(key);
            visible.columns.addAll(columns.subList(0, columns.size() - hiddenColumnCount));
            rows.forEach(row -> visible.rows.add(row.subList(0, visible.columns.size())));
            return visible;
        }

        /** Adds a row, with a cell for each column. */
        public Section addRow(Cell... cells) {
            if (cells.length != columns.size()) {
                throw new IllegalArgumentException(cells.length + " cells for " + columns.size() + " columns");
            }
            rows.add(List.of(cells));
            return this;
        }

        /**
         * Adds fields to the last row, for JSON and YAML output only. The row's cells take precedence over fields with
         * the same key.
         */
        public Section extendLastRow(Map<String, @Nullable Object> values) {
            extraFieldsByRow.put(rows.size() - 1, values);
            return this;
        }

        private static String toHeader(String key) {
            return key.toUpperCase(java.util.Locale.ROOT).replace('_', ' ');
        }
    }

    record Column(String key, String header, boolean isNumber) {}

    /** Adds a top-level field, whose label is the key with underscores replaced by spaces. */
    public Report addField(String key, Cell value) {
        return addField(key, key.replace('_', ' '), value);
    }

    public Report addField(String key, String label, Cell value) {
        fields.add(new Field(key, label, value));
        return this;
    }

    /**
     * Adds an empty table to the report, and returns the table.
     *
     * @param key the table's key in JSON and YAML output, a plural noun such as {@code members}
     */
    public Section addSection(String key) {
        Section section = new Section(key);
        sections.add(section);
        return section;
    }

    /**
     * Narrows the tables to fit the terminal width. Afterwards, the report is suitable only for
     * {@link OutputFormat#TABLE}.
     *
     * @param optionalColumns the keys of the columns that may be omitted, least important first
     * @return the headers of the non-empty columns that were omitted
     */
    public List<String> fitToWidth(int width, List<String> optionalColumns) {
        TableFitter fitter = new TableFitter(width, optionalColumns);
        sections.replaceAll(section -> fitter.fit(section.withoutHiddenColumns()));
        return fitter.omittedHeaders();
    }

    List<Field> fields() {
        return fields;
    }

    List<Section> sections() {
        return sections;
    }
}
