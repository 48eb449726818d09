package dev.quorumgate.gateway.checks;

import dev.quorumgate.metrics.format.NameRules;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Label;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Formats a rule as a YAML list entry for the rules document. */
public final class RuleYamlWriter {
    private static final Pattern WILDCARD_VALUE = Pattern.compile("([\\w.-]+-)?\\*(-\\d+)?");

    private RuleYamlWriter() {}

    /**
     * Returns a YAML rule that applies {@code settings} to groups with the given labels. A {@code *} wildcard in a
     * label value becomes a regular expression that matches any generated name.
     */
    public static String formatRule(List<Label> labels, String settings) {
        return labels.stream()
                .filter(label -> NameRules.LEGACY.isValidLabelName(label.name()))
                .map(label -> label.name()
                        + (WILDCARD_VALUE.matcher(label.value()).matches()
                                        && !label.name().equals(GroupingKey.JOB)
                                ? "=~\""
                                        + label.value()
                                                .replaceFirst("\\d$", "$0(-.+)?")
                                                .replace("*", ".+")
                                : "=\"" + escape(label.value()))
                        + "\"")
                .collect(Collectors.joining(",", "- match: '{", "}'\n  " + settings + "\n"));
    }

    private static String escape(String value) {
        // Emits only ASCII, because YAML does not allow all characters.
        StringBuilder escaped = new StringBuilder();
        value.codePoints()
                .forEach(c -> escaped.append(
                        c < ' ' || c > '~' || c == '"' || c == '\\' || c == '\''
                                ? String.format(Locale.ROOT, c > 0xFFFF ? "\\U%08x" : "\\u%04x", c)
                                : Character.toString(c)));
        return escaped.toString();
    }
}
