package dev.quorumgate.clustertests.promises;

import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The intended behaviour changes since older builds, which the compatibility test allows. Only bug fixes belong here,
 * and each constant explains the bug.
 */
enum IntendedChange {
    /**
     * A ping that clearly reported a failure or a start was stored as a success. It is now interpreted correctly or
     * rejected. This includes an exit status in {@code status}, Cronitor's {@code status_code}, and Dead Man's Snitch's
     * {@code s}.
     */
    PLAIN_RESULT_OF_A_PING(PromisesTest.FORMAT_7),

    /** A failed run set {@code push_time_seconds}, which silenced the alerts on the age of the last success. */
    PUSH_TIME_OF_A_FAILED_RUN(PromisesTest.FORMAT_7),

    /**
     * The {@code job} attribute of an OTLP data point was dropped, which merged series. It now becomes
     * {@code exported_job}.
     */
    JOB_ATTRIBUTE(PromisesTest.FORMAT_7),

    /**
     * An OTLP {@code system_*} counter starts before the exporting process, so each run added its whole value again.
     */
    COUNTER_OF_THE_SYSTEM(PromisesTest.FORMAT_7),

    /** OTLP exports ignored the rule setting {@code gauges: sum}. */
    SUM_OF_EXPORTED_GAUGES(PromisesTest.FORMAT_7),

    /**
     * A parameter such as {@code status=200}, {@code result=1500} or {@code s=log} kept a ping from being a success.
     */
    VALUE_THAT_IS_NO_RESULT(PromisesTest.FORMAT_8),

    /**
     * A run was stored as a success when a tool appended a non-zero exit code to a ping URL that ends in
     * {@code ?host=web1}.
     */
    EXIT_CODE_AFTER_A_HOST(PromisesTest.FORMAT_8),

    /**
     * A successful run that spans several groups has the labels of the last group. It used to have an earlier group's
     * labels if the last group only pushed.
     */
    LAST_GROUP_OF_A_RUN(PromisesTest.FORMAT_8),
    /**
     * OTLP deltas ignored the {@code levels} rule key and its default {@code system_*}, so each run added a host's
     * whole value again.
     */
    LEVEL_AS_A_DELTA(PromisesTest.FORMAT_8),
    /**
     * Undoing a deletion skipped any group that had been pushed again, so its totals and other metrics were not
     * restored.
     */
    UNDO_AFTER_A_PUSH(PromisesTest.FORMAT_7, PromisesTest.FORMAT_8),

    /** A warning about a completely stored export was sent as a partial success, which is an error in the Go SDK. */
    WARNING_AS_PARTIAL_SUCCESS(PromisesTest.FORMAT_8, PromisesTest.FORMAT_9, PromisesTest.FORMAT_10);

    private static final Pattern PUSHED_AGAIN = Pattern.compile("\"pushed_again\" ?: ?[1-9]");

    @SuppressWarnings("ImmutableEnumChecker") // List.of is immutable
    private final List<String> revisions;

    IntendedChange(String... revisions) {
        this.revisions = List.of(revisions);
    }

    static List<IntendedChange> forRevision(String revision) {
        return Stream.of(values())
                .filter(each -> each.revisions.contains(revision))
                .toList();
    }

    boolean explainsDifference(ComparisonStep step, List<ComparisonStep> previousSteps) {
        String ping = step.action() instanceof Action.Http http && http.kind() == ActionKind.PING
                ? http.request().target()
                : "";
        boolean isExport = step.action().kind() == ActionKind.EXPORT;
        return switch (this) {
            case PLAIN_RESULT_OF_A_PING ->
                PingUrlClassifier.indicatesFailureOrStart(ping)
                        && (step.current().code() == 400
                                || (step.current().isAccepted() && !hasSuccessfulLastRun(step.currentSeries())));
            case PUSH_TIME_OF_A_FAILED_RUN ->
                !ping.isEmpty()
                        && !hasSuccessfulLastRun(step.olderSeries())
                        && differsOnlyInSeries(step, "push_time_seconds.*");
            case JOB_ATTRIBUTE ->
                isExport
                        && differsOnlyInSeries(step, "(?!push_).*")
                        && step.currentSeries().stream().anyMatch(line -> line.contains("exported_job="));
            case COUNTER_OF_THE_SYSTEM -> isExport && differsOnlyInSeries(step, "system_.*");
            case SUM_OF_EXPORTED_GAUGES ->
                isExport
                        && differsOnlyInSeries(step, "(queue_size|open_cumulative).*")
                        && anyActionContains(previousSteps, ": sum");
            case LEVEL_AS_A_DELTA ->
                isExport
                        && differsOnlyInSeries(
                                step,
                                anyActionContains(previousSteps, "levels: ['sent_*']")
                                        ? "sent_delta.*"
                                        : "system_io_delta.*");
            case WARNING_AS_PARTIAL_SUCCESS ->
                isExport
                        && step.hasSameStatusAndSeries()
                        && !step.older().text().contains("rejectedDataPoints")
                        && step.missingFields().stream().allMatch(field -> field.startsWith(".partialSuccess"));
            case UNDO_AFTER_A_PUSH ->
                PUSHED_AGAIN.matcher(step.older().text()).find() && differsOnlyInSeries(step, ".*");
            case VALUE_THAT_IS_NO_RESULT ->
                PingUrlClassifier.hasAmbiguousResult(ping)
                        && differsOnlyInSeries(step, "(push|quorumgate)_.*")
                        && hasSuccessfulLastRun(step.currentSeries())
                                != PingUrlClassifier.indicatesFailureOrStart(ping);
            case LAST_GROUP_OF_A_RUN ->
                step.older().hasSameStatus(step.current())
                        && step.changedSeries().findAny().isEmpty()
                        && !step.missingFields().isEmpty()
                        && step.missingFields().stream()
                                .allMatch(field -> field.matches("\\.jobs\\[]\\.runs\\[]\\.labels\\.(?!job\\b).*"));
            case EXIT_CODE_AFTER_A_HOST ->
                PingUrlClassifier.hasExitCodeAfterHost(ping)
                        && differsOnlyInSeries(step, "(push|quorumgate)_.*")
                        && !hasSuccessfulLastRun(step.currentSeries());
        };
    }

    private static boolean anyActionContains(List<ComparisonStep> previousSteps, String text) {
        return previousSteps.stream().anyMatch(each -> each.action().toString().contains(text));
    }

    private static boolean hasSuccessfulLastRun(Set<String> series) {
        return series.stream().anyMatch(line -> line.matches("quorumgate_last_run_exit_code.* 0"));
    }

    private static boolean differsOnlyInSeries(ComparisonStep step, String linePattern) {
        return step.older().hasSameStatus(step.current())
                && step.missingFields().isEmpty()
                && step.changedSeries().allMatch(line -> line.matches(linePattern));
    }
}
