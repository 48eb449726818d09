package dev.quorumgate.gateway.jobs;

import dev.quorumgate.common.text.Utf16;
import dev.quorumgate.metrics.format.GoQuote;
import dev.quorumgate.metrics.model.Label;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Shows users where automatic grouping has merged a job's groups, and where its {@code run_labels} may be incomplete.
 */
public final class GroupingHints {
    private static final int NAME_LENGTH_MAX = 300;
    private static final int JOBS_MAX = 20;

    private GroupingHints() {}

    static List<String> of(RunLabelAdvice advice, List<CheckRuns> shown) {
        Optional<String> changingLabels = Optional.of(advice.names())
                .filter(names -> !names.isEmpty())
                .map(names -> "This job's " + RunLabelAdvice.describe(names)
                        + ". Otherwise, repair or retire the failing and overdue checks.");
        Optional<String> mergedGroups = shown.stream()
                .filter(check -> check.isListed() && check.check().hasAutoMergedGroups())
                .filter(check -> check.check().firstRunNanosByGroup().size() > 1)
                .findFirst()
                .map(
                        check -> "Automatic grouping has merged several groups into the check "
                                + Utf16.truncate(
                                        Label.format(
                                                check.check().key().labels().labels()),
                                        NAME_LENGTH_MAX)
                                + "; if they do different work, set run_labels to the labels that change from run to run, or to an empty list.");
        return Stream.concat(changingLabels.stream(), mergedGroups.stream()).toList();
    }

    /** Returns a warning for each job with an alert that {@code run_labels} may clear, up to a limit. */
    public static List<String> findWarnings(JobEvaluator evaluator) {
        SortedMap<String, List<String>> labelsByJob = new TreeMap<>();
        for (JobAlert alert : JobProblems.of(evaluator).alerts()) {
            if (!alert.changingLabels().isEmpty() && !alert.isInfo()) {
                labelsByJob.putIfAbsent(alert.job(), alert.changingLabels());
            }
        }
        List<String> warnings = new ArrayList<>();
        labelsByJob.entrySet().stream()
                .limit(JOBS_MAX)
                .forEach(job -> warnings.add("the job " + GoQuote.quote(Utf16.truncate(job.getKey(), NAME_LENGTH_MAX))
                        + " has failing or overdue checks, and its "
                        + Utf16.truncate(RunLabelAdvice.describe(job.getValue()), NAME_LENGTH_MAX)));
        if (labelsByJob.size() > JOBS_MAX) {
            warnings.add(
                    labelsByJob.size() - JOBS_MAX + " more jobs may need run_labels; their alerts name the labels");
        }
        return warnings;
    }
}
