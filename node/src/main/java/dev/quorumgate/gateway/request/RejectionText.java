package dev.quorumgate.gateway.request;

import dev.quorumgate.cluster.model.RefusedPush;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Label;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Removes confidential parts from the reason for a rejection. Reasons are stored as text, so the patterns must also
 * match the wording of earlier releases, and text that was truncated anywhere.
 */
final class RejectionText {
    /** Matches another group's key in a conflict, up to the end of the line if the rest of the sentence is lost. */
    private static final Pattern OTHER_GROUP = compile(
            "(?<=, and |label values: |\" in )group (\\{.*?)"
                    + "(?=( holds it as [a-z_ ]+| holds this series)?(; this is push \\d+ of the request, (?!.*group \\{).*)?$)");

    private static final Pattern RULE_LIMIT = compile("\\b(rule \\d+) (\\{.*?)"
            + "(?:( has max_(?:series|groups): \\d+); (?:its groups have|it matches) [^.\n]*(.*))?$");

    private static final Pattern STORE_USAGE =
            compile("(?<=the limit of stored (?:groups|series) is reached: )there are \\d+(, there would be \\d+)?, ");

    private static final Pattern LABEL = compile("([^{,=\"]++)=\"((?:[^\"\\\\]++|\\\\.)*+)\"");
    private static final Pattern ESCAPE = compile("\\\\(.)");
    private static final Pattern PARSE_ERROR = compile("text format parsing error in line \\d+");

    /** Matches the lines that frame a list of errors. */
    private static final Pattern LIST_FRAME =
            compile("(\\d+ points? (was|were) not stored: )?\\d+ error\\(s\\) occurred:|\\* and \\d+ more");

    /** Matches the start of a line that describes a conflict or a limit. Any other line may quote the body. */
    private static final Pattern CONFLICT_OR_LIMIT = compile("(\\d+ points? (was|were) not stored: )?(\\* )?("
            + String.join(
                    "|",
                    "collected .*(: it is pushed as |label values: group | collides with | conflicts with )",
                    "cannot add up ",
                    "rule \\d+ \\{",
                    "the limit of stored ",
                    "the (push|body|grouping key|grouping labels) ha(s|ve) (more than )?\\d+ ",
                    "the push (is too large|was rejected$)",
                    "the group would have ",
                    "the push would overwrite ",
                    "the request needs so much work",
                    "too much to compare",
                    "their process started before ",
                    "a push with this Idempotency-Key ",
                    "a ping could not create its group",
                    "refused by the gateway that it was imported from")
            + ")");

    /** A phrase in a reason, and the kind of rejection that it indicates. */
    private static final List<Map.Entry<String, String>> KINDS = List.of(
            Map.entry("must not have timestamps", "pushed metrics must not have timestamps"),
            Map.entry("this push contains it twice", "the push contains a series twice"),
            Map.entry("(--limit.label", "the push exceeds a limit on labels"),
            Map.entry(" not stored: ", "the export has invalid points"),
            Map.entry("improper label name ", "a grouping label has an invalid name"),
            Map.entry(" label string ", "the path has an empty or unpaired component"));

    private RejectionText() {}

    /**
     * Removes the groups that a conflict names, and the selectors and usage of shared limits.
     *
     * @param isGroupVisible tests whether a group may be named
     * @param isRuleVisible tests whether the rule with a formatted selector may be shown with its usage
     */
    static String withoutOthers(String reason, Predicate<GroupingKey> isGroupVisible, Predicate<String> isRuleVisible) {
        String text = OTHER_GROUP
                .matcher(reason)
                .replaceAll(
                        group -> parseKey(group.group(1)).filter(isGroupVisible).isPresent()
                                ? "$0"
                                : "a group that you may not read");
        text = RULE_LIMIT.matcher(text).replaceAll(rule -> isRuleVisible.test(rule.group(2)) ? "$0" : "shared $1$3$4");
        return STORE_USAGE.matcher(text).replaceAll("");
    }

    /** Removes the lines that may quote the rejected body. If no line remains, returns the kind of rejection. */
    static String withoutBody(String reason) {
        Matcher parseError = PARSE_ERROR.matcher(reason);
        if (parseError.lookingAt()) {
            return parseError.group();
        }
        List<String> lines = List.of(reason.split("\n", -1));
        Predicate<String> isSafe = line -> CONFLICT_OR_LIMIT.matcher(line).lookingAt();
        if (lines.stream().anyMatch(isSafe)) {
            return lines.stream()
                    .filter(isSafe.or(LIST_FRAME.asMatchPredicate()))
                    .collect(Collectors.joining("\n"));
        }
        return KINDS.stream()
                .filter(kind -> reason.contains(kind.getKey()))
                .map(Map.Entry::getValue)
                .findFirst()
                .orElse("the push is invalid");
    }

    /** Returns the key that {@link Label#format} has formatted, or empty unless the text is exactly one whole key. */
    private static Optional<GroupingKey> parseKey(String text) {
        Map<String, String> labels = new HashMap<>();
        LABEL.matcher(text).results().forEach(label -> labels.put(label.group(1), unescape(label.group(2))));
        return RefusedPush.toGroupingKey(labels).filter(key -> key.toString().equals(text));
    }

    private static String unescape(String value) {
        return ESCAPE.matcher(value).replaceAll(escape -> escape.group(1).equals("n") ? "\n" : "$1");
    }

    /** Only a line feed ends a line, because label values can contain the other line terminators. */
    private static Pattern compile(String regex) {
        return Pattern.compile(regex, Pattern.MULTILINE | Pattern.UNIX_LINES);
    }
}
