package dev.quorumgate.admin.cli.output;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The formats in which the CLI can print a {@link Report}. */
public enum OutputFormat {
    TABLE {
        @Override
        public String write(Report report, boolean useColor) {
            return TableRenderer.write(report, useColor);
        }
    },
    JSON {
        @Override
        public String write(Report report, boolean useColor) {
            return JsonRenderer.write(toTree(report));
        }
    },
    YAML {
        @Override
        public String write(Report report, boolean useColor) {
            return YamlRenderer.write(toTree(report));
        }
    };

    /** Renders the report as text with a trailing newline. */
    public abstract String write(Report report, boolean useColor);

    private static Map<String, @Nullable Object> toTree(Report report) {
        Map<String, @Nullable Object> tree = new LinkedHashMap<>();
        report.fields().forEach(fact -> tree.put(fact.key(), fact.value().data()));
        for (Report.Section section : report.sections()) {
            List<Object> rows = new ArrayList<>();
            for (List<Cell> cells : section.rows) {
                Map<String, @Nullable Object> row = new LinkedHashMap<>();
                for (int i = 0; i < cells.size(); i++) {
                    row.put(section.columns.get(i).key(), cells.get(i).data());
                }
                section.extraFieldsByRow.getOrDefault(rows.size(), Map.of()).forEach(row::putIfAbsent);
                rows.add(row);
            }
            tree.put(section.key, rows);
        }
        return tree;
    }
}
