package dev.quorumgate.clustertests.promises;

import java.util.stream.Stream;

/** The intended incompatibilities with the previous release. Each has an upgrade step in the changelog. */
enum IntendedChange {
    /** A zero byte made a body count as UTF-16, so that damaged input could replace a group's metrics with nothing. */
    UTF_16_WITHOUT_BYTE_ORDER_MARK,

    /** Rules that merely lacked the access section or an aggregation rule opened the gateway, or overwrote totals. */
    RULES_OMIT_PROTECTION;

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
        };
    }
}
