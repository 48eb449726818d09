package dev.quorumgate.state.rules;

import dev.quorumgate.state.select.GroupSelector;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Where the rules and the grants of a document were written. No setting or permission depends on it.
 *
 * @param rules the line of each rule, or an empty list if the document was stored without them
 * @param access the same for the grants
 * @param scopes the scope of each file that the {@code scopes} section lists, by file name
 */
public record SourceLines(List<Line> rules, List<Line> access, Map<String, GroupSelector> scopes) {
    public static final SourceLines UNKNOWN = new SourceLines(List.of(), List.of(), Map.of());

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
        scopes = Collections.unmodifiableMap(new TreeMap<>(scopes));
    }

    public Optional<Line> ofRule(int position) {
        return rules.isEmpty() ? Optional.empty() : Optional.of(rules.get(position));
    }

    public Optional<Line> ofGrant(int position) {
        return access.isEmpty() ? Optional.empty() : Optional.of(access.get(position));
    }

    /** Returns the name of a rule's file, or an empty string unless the document has several. */
    public String fileOfRule(int position) {
        return ofRule(position).map(Line::file).orElse("");
    }

    /** Returns a rule's {@code FILE:LINE}, or an empty string unless the document has several files. */
    public String locateRule(int position) {
        return ofRule(position).filter(Line::hasFile).map(Line::toString).orElse("");
    }

    /** Identifies a rule by its file and line if possible, because any other file can change its number. */
    public String identifyRule(int position) {
        String location = locateRule(position);
        return location.isEmpty() ? Integer.toString(position + 1) : location;
    }

    public String nameRule(int position) {
        return "rule " + identifyRule(position);
    }

    /** Returns whether a scope keeps a file from matching all groups. */
    public boolean isRestricted(String file) {
        return !scopes.getOrDefault(file, GroupSelector.ALL).matchers().isEmpty();
    }

    /** Returns {@code " (FILE:LINE)"}, or an empty string unless the document has several files. */
    public static String formatSuffix(Optional<Line> line) {
        return line.filter(Line::hasFile).map(each -> " (" + each + ")").orElse("");
    }
}
