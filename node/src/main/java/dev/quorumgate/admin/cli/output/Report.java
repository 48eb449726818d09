package dev.quorumgate.admin.cli.output;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The output of a command: single facts, then tables. Programs get the same tree as JSON or YAML. There, a fact is a key at
 * the top level, and a table is a list of objects.
 */
public final class Report {
    private final List<Fact> facts = new ArrayList<>();
    private final List<Section> sections = new ArrayList<>();

    /**
     * A fact.
     *
     * @param key for programs: snake_case
     * @param label for people
     */
    record Fact(String key, String label, Cell value) {}

    /** A table, built row by row. */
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

        /** Adds fields that only JSON and YAML have, after all columns. */
        public Section fields(String... keys) {
            Stream.of(keys).forEach(this::column);
            fields += keys.length;
            return this;
        }

        /** Returns the section without its {@link #fields}. */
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

        /** Gives the last row further fields for JSON and YAML. Its cells win over those with the same keys. */
        public Section further(Map<String, @Nullable Object> values) {
            furtherByRow.put(rows.size() - 1, values);
            return this;
        }

        private static String header(String key) {
            return key.toUpperCase(java.util.Locale.ROOT).replace('_', ' ');
        }
    }

    record Column(String key, String header, boolean isNumber) {}

    /** Adds a fact. Its label is the key with spaces. */
    public Report fact(String key, Cell value) {
        return fact(key, key.replace('_', ' '), value);
    }

    public Report fact(String key, String label, Cell value) {
        facts.add(new Fact(key, label, value));
        return this;
    }

    /** Begins a table. {@code key} is the plural name of its rows. */
    public Section section(String key) {
        Section section = new Section(key);
        sections.add(section);
        return section;
    }

    /**
     * Rewrites the tables so that they fit a terminal. After that, the report is only good for {@link OutputFormat#TABLE}.
     *
     * @param optional keys of the columns that may be left out, the least important one first
     * @return the headers of the columns that were left out although they have values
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
