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
final class ErrorMessageComparison {
    static final String INCONSISTENT = "pushed metrics are invalid or inconsistent with existing metrics: ";
    private static final String TEXT_FORMAT = "text format parsing error in line ";

    /** Matches a metric in an error message. The Pushgateway's formatting of metrics varies between builds. */
    private static final String METRIC = "(?s)\\{.*\\}(?= (?:is not|was collected|has|must not))";

    private static final Pattern COLLISION = Pattern.compile(
            "collected (?:metric|histogram or summary|histogram) named (\".*?\") collides with previously"
                    + " collected (?:metric|histogram|summary|histogram or summary) named (\".*?\").*");

    private ErrorMessageComparison() {}

    static boolean isEquivalent(SequenceStep step) {
        String quorumgate = step.quorumgate().text();
        String pushgateway = step.pushgateway().text();
        if (pushgateway.startsWith(INCONSISTENT)) {
            return quorumgate.startsWith(INCONSISTENT)
                    && hasCommonError(parseErrors(quorumgate), parseErrors(pushgateway));
        }
        boolean encoded = step.request().header("Content-Encoding").isPresent();
        if (encoded && pushgateway.startsWith(TEXT_FORMAT) && !quorumgate.startsWith(TEXT_FORMAT)) {
            return !quorumgate.isBlank(); // the Pushgateway parses the bytes that precede the corruption
        }
        boolean isDecodedByLibrary = step.isProtobuf() || encoded;
        if (pushgateway.startsWith(TEXT_FORMAT) || !(step.pushgateway().status() == 400 && isDecodedByLibrary)) {
            return quorumgate.startsWith(firstLine(pushgateway));
        }
        return !quorumgate.isBlank();
    }

    /**
     * Returns whether both gateways report a common error. Quorumgate may append an explanation, and the Pushgateway
     * may report a different subset of the errors.
     */
    private static boolean hasCommonError(Set<String> quorumgate, Set<String> pushgateway) {
        return quorumgate.stream().anyMatch(error -> pushgateway.stream().anyMatch(error::startsWith));
    }

    private static String firstLine(String text) {
        return text.split("\n", 2)[0];
    }

    /**
     * Splits a consistency error message into its errors, each normalized to omit the metric and the order of
     * conflicting types or names.
     */
    private static Set<String> parseErrors(String text) {
        String reasons = text.substring(INCONSISTENT.length());
        Stream<String> errors = reasons.matches("(?s)\\d+ error\\(s\\) occurred:.*")
                ? Stream.of(reasons.split("\n\\* ", -1)).skip(1)
                : Stream.of(reasons);
        return errors.filter(reason -> !reason.matches("(?s)and \\d+ more.*"))
                .map(ErrorMessageComparison::normalizeError)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static String normalizeError(String reason) {
        // Quorumgate prints names verbatim where the Pushgateway quotes them.
        String normalized = reason.strip().replace("\n", "\\n").replaceAll(METRIC, "METRIC");
        Matcher collision = COLLISION.matcher(normalized);
        if (collision.matches()) {
            // One name is the other with a suffix. If there are several suffixes, each gateway reports the one that it
            // finds first.
            String firstName = collision.group(1);
            String secondName = collision.group(2);
            return "collides: " + (firstName.length() < secondName.length() ? firstName : secondName);
        }
        return normalized.replaceAll("(?s)(is not an?) [A-Z_]+.*", "$1 TYPE");
    }
}
