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
    private final List<Fact> facts = new ArrayList<>();
    private final List<Section> sections = new ArrayList<>();

    /**
     * A top-level key-value pair of a report.
     *
     * @param key the snake_case key in JSON and YAML output
     * @param label the human-readable name in table output
     */
    record Fact(String key, String label, Cell value) {}

    /** A table within a report, built row by row. */
    public static final class Section {
        final String key;
        final List<Column> columns = new ArrayList<>();
        final List<List<Cell>> rows = new ArrayList<>();
        final Map<Integer, Map<String, @Nullable Object>> furtherByRow = new HashMap<>();
        private int fields;

        Section(String key) {
            this.key = key;
        }

        /** Adds a text column. */
        public Section column(String key) {
            columns.add(new Column(key, header(key), false));
            return this;
        }

        /** Adds a text column whose header differs from its key. */
        public Section column(String key, String header) {
            columns.add(new Column(key, header, false));
            return this;
        }

        /** Adds a column of right-aligned numbers. */
        public Section number(String key) {
            columns.add(new Column(key, header(key), true));
            return this;
        }

        /** Adds a column of numbers whose header differs from its key. */
        public Section number(String key, String header) {
            columns.add(new Column(key, header, true));
            return this;
        }

        /**
         * Adds columns that appear only in JSON and YAML output. Must be called after all other columns have been
         * added.
         */
        public Section fields(String... keys) {
            Stream.of(keys).forEach(this::column);
            fields += keys.length;
            return this;
        }

        /** Returns a copy of this table without the columns that appear only in JSON and YAML output. */
        Section forPeople() {
            Section shown = new Section(key);
            shown.columns.addAll(columns.subList(0, columns.size() - fields));
            rows.forEach(row -> shown.rows.add(row.subList(0, shown.columns.size())));
            return shown;
        }

        /** Adds a row, with a cell for each column. */
        public Section row(Cell... cells) {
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
        public Section further(Map<String, @Nullable Object> values) {
            furtherByRow.put(rows.size() - 1, values);
            return this;
        }

        private static String header(String key) {
            return key.toUpperCase(java.util.Locale.ROOT).replace('_', ' ');
        }
    }

    record Column(String key, String header, boolean isNumber) {}

    /** Adds a top-level field, whose label is the key with underscores replaced by spaces. */
    public Report fact(String key, Cell value) {
        return fact(key, key.replace('_', ' '), value);
    }

    public Report fact(String key, String label, Cell value) {
        facts.add(new Fact(key, label, value));
        return this;
    }

    /**
     * Adds an empty table to the report, and returns the table.
     *
     * @param key the table's key in JSON and YAML output, a plural noun such as {@code members}
     */
    public Section section(String key) {
        Section section = new Section(key);
        sections.add(section);
        return section;
    }

    /**
     * Narrows the tables to fit the terminal width. Afterwards, the report is suitable only for
     * {@link OutputFormat#TABLE}.
     *
     * @param optional the keys of the columns that may be omitted, least important first
     * @return the headers of the non-empty columns that were omitted
     */
    public List<String> fitTo(int width, List<String> optional) {
        TableFitter fitter = new TableFitter(width, optional);
        sections.replaceAll(section -> fitter.fit(section.forPeople()));
        return fitter.hidden();
    }

    List<Fact> facts() {
        return facts;
    }

    List<Section> sections() {
        return sections;
    }
}
