package dev.quorumgate.state.rules;

import java.util.List;
import java.util.Optional;

/**
 * Where the rules and the grants of a document were written. Only messages use it.
 *
 * @param rules the line of each rule, or an empty list if the document was stored without them
 * @param access the same for the grants
 */
public record SourceLines(List<Line> rules, List<Line> access) {
    public static final SourceLines UNKNOWN = new SourceLines(List.of(), List.of());

    /**
     * A line of a rules file.
     *
     * @param file the name within the rules directory, or an empty string if the document is a single file
     */
    public record Line(String file, int number) {
        public boolean hasFile() {
            return !file.isEmpty();
        }

        @Override
        public String toString() {
            return (hasFile() ? file + ":" : "line ") + number;
        }
    }

    public SourceLines {
        rules = List.copyOf(rules);
        access = List.copyOf(access);
    }

    public Optional<Line> ofRule(int position) {
        return rules.isEmpty() ? Optional.empty() : Optional.of(rules.get(position));
    }

    public Optional<Line> ofGrant(int position) {
        return access.isEmpty() ? Optional.empty() : Optional.of(access.get(position));
    }

    /** Names a rule by its number and, in a document of several files, by its file and line. */
    public String nameRule(int position) {
        return "rule " + (position + 1) + formatSuffix(ofRule(position));
    }

    /** Returns {@code " (FILE:LINE)"}, or an empty string unless the document has several files. */
    public static String formatSuffix(Optional<Line> line) {
        return line.filter(Line::hasFile).map(each -> " (" + each + ")").orElse("");
    }
}
