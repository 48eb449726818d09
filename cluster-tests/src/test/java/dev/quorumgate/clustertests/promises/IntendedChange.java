package dev.quorumgate.clustertests.promises;

import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/** The intended incompatibilities with the previous release. Each has an upgrade step. */
final class IntendedChange {
    /** A ping invented a label value for a misplaced result, and read these keywords as unknown words or as labels. */
    private static final Pattern PING_WITH_CHANGED_RESULT = Pattern.compile("/ping/job/\\w+\\S*("
            + "/(\\w+/(start|fail|failed|FAILED|KILL)|db1/[^/?\\s]+|(status|state|result|rc)/(true|log))/?([?\\s]|$)"
            + "|[?&](status|state|result|s|status_code|exit_code|rc)=(true|log)"
            + "|[?&]status=up\\S*&msg=start|msg=start\\S*&status=up)");

    private static final List<Predicate<ComparisonStep>> ALL = List.of(step -> step.older()
                    .hasSameStatus(step.current())
            && PING_WITH_CHANGED_RESULT.matcher(step.action().toString()).find());

    private IntendedChange() {}

    static boolean explains(ComparisonStep step) {
        return ALL.stream().anyMatch(change -> change.test(step));
    }
}
