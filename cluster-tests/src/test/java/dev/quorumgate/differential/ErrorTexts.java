package dev.quorumgate.differential;

import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Checks that a Quorumgate error message starts with the Pushgateway's message, on which programs and users may rely.
 * Quorumgate may append an explanation.
 */
final class ErrorTexts {
    static final String INCONSISTENT = "pushed metrics are invalid or inconsistent with existing metrics: ";
    private static final String TEXT_FORMAT = "text format parsing error in line ";

    /** Matches a metric in an error message. The Pushgateway's formatting of metrics varies between builds. */
    private static final String METRIC = "(?s)\\{.*\\}(?= (?:is not|was collected|has|must not))";

    private static final Pattern COLLISION = Pattern.compile(
            "collected (?:metric|histogram or summary|histogram) named (\".*?\") collides with previously"
                    + " collected (?:metric|histogram|summary|histogram or summary) named (\".*?\").*");

    private ErrorTexts() {}

    static boolean same(Step step) {
        String quorumgate = step.quorumgate().text();
        String pushgateway = step.pushgateway().text();
        if (pushgateway.startsWith(INCONSISTENT)) {
            return quorumgate.startsWith(INCONSISTENT) && haveOneInCommon(kinds(quorumgate), kinds(pushgateway));
        }
        boolean encoded = step.request().header("Content-Encoding").isPresent();
        if (encoded && pushgateway.startsWith(TEXT_FORMAT) && !quorumgate.startsWith(TEXT_FORMAT)) {
            return !quorumgate.isBlank(); // the Pushgateway parses the bytes that precede the corruption
        }
        boolean readByOthers = step.isProtobuf() || encoded;
        if (pushgateway.startsWith(TEXT_FORMAT) || !(step.pushgateway().status() == 400 && readByOthers)) {
            return quorumgate.startsWith(firstLine(pushgateway));
        }
        return !quorumgate.isBlank();
    }

    /**
     * Returns whether both gateways report a common error. Quorumgate may append an explanation, and the Pushgateway
     * may report a different subset of the errors.
     */
    private static boolean haveOneInCommon(Set<String> quorumgate, Set<String> pushgateway) {
        return quorumgate.stream().anyMatch(here -> pushgateway.stream().anyMatch(here::startsWith));
    }

    private static String firstLine(String text) {
        return text.split("\n", 2)[0];
    }

    /**
     * Splits a consistency error message into its errors, each normalized to omit the metric and the order of
     * conflicting types or names.
     */
    private static Set<String> kinds(String text) {
        String reasons = text.substring(INCONSISTENT.length());
        Stream<String> each = reasons.matches("(?s)\\d+ error\\(s\\) occurred:.*")
                ? Stream.of(reasons.split("\n\\* ", -1)).skip(1)
                : Stream.of(reasons);
        return each.filter(reason -> !reason.matches("(?s)and \\d+ more.*"))
                .map(ErrorTexts::kind)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static String kind(String reason) {
        // Quorumgate prints names verbatim where the Pushgateway quotes them.
        String bare = reason.strip().replace("\n", "\\n").replaceAll(METRIC, "METRIC");
        Matcher collision = COLLISION.matcher(bare);
        if (collision.matches()) {
            // One name is the other with a suffix. If there are several suffixes, each gateway reports the one that it
            // finds first.
            String one = collision.group(1);
            String other = collision.group(2);
            return "collides: " + (one.length() < other.length() ? one : other);
        }
        return bare.replaceAll("(?s)(is not an?) [A-Z_]+.*", "$1 TYPE");
    }
}
