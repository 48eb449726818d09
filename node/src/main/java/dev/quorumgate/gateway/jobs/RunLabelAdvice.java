package dev.quorumgate.gateway.jobs;

import com.google.common.base.Suppliers;
import com.google.common.collect.FluentIterable;
import dev.quorumgate.gateway.checks.RuleYamlWriter;
import dev.quorumgate.gateway.jobs.model.Job;
import dev.quorumgate.metrics.model.Label;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;

/**
 * The one list of {@code run_labels} that would end all of a job's problems that changing labels explain. Its alerts,
 * its page and the CLI all give this list.
 *
 * @param problems the problems that the list would end
 */
record RunLabelAdvice(JobEvaluation evaluation, List<String> names, List<AlertProblems.Problem> problems) {
    static RunLabelAdvice of(JobEvaluation evaluation, List<AlertProblems.Problem> all) {
        Set<String> names = new TreeSet<>();
        List<AlertProblems.Problem> explained = new ArrayList<>();
        Supplier<ChangingLabels> labels = Suppliers.memoize(() -> new ChangingLabels(evaluation));
        for (AlertProblems.Problem problem : all) {
            List<String> own = labels.get().findFor(problem);
            if (!own.isEmpty()) {
                names.addAll(own);
                explained.add(problem);
            }
        }
        return new RunLabelAdvice(evaluation, List.copyOf(names), explained);
    }

    static String describe(List<String> names) {
        return String.join(" and ", names) + (names.size() == 1 ? " seems" : " seem")
                + " to change from run to run; if so, set run_labels: " + names;
    }

    /** Returns the list if it would end this problem, or else an empty one. */
    @SuppressWarnings("ReferenceEquality") // a problem may have 100,000 checks to compare
    List<String> namesFor(AlertProblems.Problem problem) {
        return problems.stream().anyMatch(each -> each == problem) ? names : List.of();
    }

    FluentIterable<CheckSummary> checks() {
        return FluentIterable.from(problems).transformAndConcat(AlertProblems.Problem::checks);
    }

    /** Returns the list as a rule, and as a ping parameter if that can take effect. */
    Optional<Job.Advice> toSetting() {
        if (names.isEmpty()) {
            return Optional.empty();
        }

        List<Label> match = evaluation.commonLabelsOf(checks());
        match.removeIf(label -> names.contains(label.name()));
        boolean hasRule = checks().anyMatch(
                        check -> check.policy().ruleSettings().runLabels().isPresent());
        return Optional.of(new Job.Advice(
                "This job has since run with another " + String.join(" and ", names)
                        + ". If those runs did the same work, for example as reruns or in an agent pool, set run_labels to merge their checks."
                        + (hasRule
                                ? " A rule already sets run_labels, so change that rule, or put this one before it."
                                : ""),
                evaluation.snapshot().runCounters().hasPinged() && !hasRule
                        ? "run_labels=" + String.join(",", names)
                        : "",
                RuleYamlWriter.formatRule(match, "run_labels: " + names)));
    }
}
