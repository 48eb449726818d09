package dev.quorumgate.clustertests.promises;

import com.google.common.collect.Sets;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The intended incompatibilities with the previous release. Each has an upgrade step in the changelog. */
enum IntendedChange {
    /** A zero byte made a body count as UTF-16, so that damaged input could replace a group's metrics with nothing. */
    UTF_16_WITHOUT_BYTE_ORDER_MARK,

    /** Rules that merely lacked the access section or an aggregation rule opened the gateway, or overwrote totals. */
    RULES_OMIT_PROTECTION,

    /** An import from the cluster's own URL succeeded, although it copied nothing from the old gateway. */
    IMPORT_FROM_OWN_URL,

    /** A PUT removed the metrics that OTLP exports had written to its group. */
    PUT_KEEPS_EXPORTS,

    /** Up-down counters, and an application's own {@code system.*} counters, kept the value that arrived last. */
    OTLP_ADDS_UP_WRITERS,

    /** A ping with a misplaced or unknown result counted as a success. */
    UNREADABLE_PING_RESULT,

    /** A deletion cleared a failure, and a failed check showed another check's last success. */
    ONLY_OWN_SUCCESS_COUNTS;

    private static final Pattern PING_WITH_UNCLEAR_RESULT = Pattern.compile("/ping/job/\\w+\\S*("
            + "/(status|state|result|rc|fail|db1)/[^/?\\s]+/?([?\\s]|$)"
            + "|/\\w+/(start|fail|failed|FAILED|KILL)/?([?\\s]|$)"
            + "|[?&](status|state|result|s|status_code|exit_code|rc)="
            + "|\\?\\S*/)");

    /** Matches the lines of the metrics that {@link RandomExports} sends. */
    private static final Pattern EXPORTED_LINE =
            Pattern.compile("(# \\w+ )?_?(queue_size|open|latency|size|pause|sent|2xx_replies|system_io)[_{ ].*");

    private static final Set<String> FIELDS_OF_HEALTHY_JOB =
            Set.of(".jobs[].last_success_time as string", ".jobs[].suggested_rule as string");

    static boolean explains(ComparisonStep step) {
        return Stream.of(values()).anyMatch(change -> change.appliesTo(step));
    }

    private boolean appliesTo(ComparisonStep step) {
        return switch (this) {
            case UTF_16_WITHOUT_BYTE_ORDER_MARK ->
                step.current().code() == 400
                        && step.current().text().startsWith("the body looks like UTF-16 without a byte order mark")
                        && step.action().toString().contains("\\x00");
            case RULES_OMIT_PROTECTION ->
                step.current().code() == 6 && step.current().text().contains("the new rules omit a protection");
            case IMPORT_FROM_OWN_URL ->
                step.current().code() == 6 && step.current().text().contains("leads to this cluster");
            case PUT_KEEPS_EXPORTS ->
                step.action().kind() != ActionKind.EXPORT
                        && step.currentSeries().containsAll(step.olderSeries())
                        && differsOnlyIn(step, EXPORTED_LINE.asMatchPredicate());
            case OTLP_ADDS_UP_WRITERS ->
                step.action().kind() == ActionKind.EXPORT
                        && differsOnlyIn(
                                step, line -> line.startsWith("open_cumulative") || line.startsWith("system_io_"));
            case UNREADABLE_PING_RESULT ->
                step.older().hasSameStatus(step.current())
                        && PING_WITH_UNCLEAR_RESULT
                                .matcher(step.action().toString())
                                .find();
            case ONLY_OWN_SUCCESS_COUNTS ->
                step.hasSameStatusAndSeries() && FIELDS_OF_HEALTHY_JOB.containsAll(step.missingFields());
        };
    }

    private static boolean differsOnlyIn(ComparisonStep step, Predicate<String> isExpected) {
        return step.older().hasSameStatus(step.current())
                && step.missingFields().isEmpty()
                && Sets.symmetricDifference(step.olderSeries(), step.currentSeries()).stream()
                        .allMatch(isExpected);
    }
}
