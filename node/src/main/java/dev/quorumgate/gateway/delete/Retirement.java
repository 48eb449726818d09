package dev.quorumgate.gateway.delete;

import dev.quorumgate.gateway.jobs.JobEvaluator;
import dev.quorumgate.gateway.jobs.model.Job;
import dev.quorumgate.gateway.request.RefusalReason;
import dev.quorumgate.gateway.request.RequestException;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.state.rules.Rules;
import dev.quorumgate.state.select.InvalidParameterException;
import dev.quorumgate.state.select.LabelMatcher;
import dev.quorumgate.state.select.SelectorParser;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Collectors;

/**
 * A request to retire a job or one of its checks.
 *
 * @param checkId the check ID, which may omit the job label, or empty to retire the whole job
 * @param expectedCount if present, the number of groups that a dry run must find for anything to be retired
 */
public record Retirement(String job, Optional<String> checkId, OptionalLong expectedCount) {
    public static final String JOB = "job";
    public static final String CHECK = "check";
    private static final int LISTED_CHECKS_MAX = 10;

    /**
     * The result of a dry run: the groups that would be retired, including groups that are no longer stored. Lists only
     * groups that the client may scrape.
     *
     * @param isPartial true if the client may delete groups that it may not scrape
     */
    public record Preview(List<GroupingKey> keys, boolean isPartial, List<String> warnings) {}

    /**
     * The result of retiring a job or check.
     *
     * @param deletionId the deletion ID for undoing the retirement, or empty if the trash holds none of the groups or
     *     could not be read
     */
    public record Result(long groups, int notRestorable, OptionalLong deletionId, List<String> warnings) {}

    public Retirement {
        if (job.isEmpty()) {
            throw RequestException.invalidParameter(JOB, "a job name is required");
        }
    }

    /**
     * Resolves the requested check ID to the check's labels, or returns empty when retiring the whole job. The job's
     * existing check IDs are tried first, because an ID that is truncated or has unusual label names does not work as a
     * selector.
     */
    Optional<GroupingKey> resolveCheckKey(JobEvaluator evaluator) {
        return checkId.map(id -> {
            List<GroupingKey> matches = listCheckKeys(evaluator).stream()
                    .filter(each -> Label.format(each.labels()).equals(id))
                    .toList();
            return matches.size() == 1 ? matches.get(0) : parseCheckId(id);
        });
    }

    private GroupingKey parseCheckId(String id) {
        List<Label> labels = new ArrayList<>(List.of(new Label(GroupingKey.JOB, job)));
        try {
            for (LabelMatcher matcher :
                    SelectorParser.parseGroupSelector(List.of(id)).matchers()) {
                if (matcher.operator() != LabelMatcher.Operator.EQUAL) {
                    throw invalidCheckIdError("only the = operator is supported");
                }
                if (!matcher.name().equals(GroupingKey.JOB)) {
                    labels.add(new Label(matcher.name(), matcher.value()));
                } else if (!matcher.value().equals(job)) {
                    throw invalidCheckIdError("this check belongs to another job");
                }
            }
            return GroupingKey.of(labels);
        } catch (InvalidParameterException | IllegalArgumentException e) {
            throw invalidCheckIdError(String.valueOf(e.getMessage()));
        }
    }

    private static RequestException invalidCheckIdError(String reason) {
        return RequestException.invalidParameter(CHECK, "expected a check ID, such as {instance=\"db-1\"}; " + reason);
    }

    /** Returns the error that explains why the request matches nothing to retire. */
    RequestException notFoundError(JobEvaluator evaluator) {
        List<GroupingKey> checkKeys = listCheckKeys(evaluator);
        Optional<GroupingKey> checkKey = resolveCheckKey(evaluator);
        String subject =
                checkKey.map(key -> "check " + Label.format(key.labels())).orElse("job \"" + job + "\"");
        if (checkKeys.isEmpty()) {
            return new RequestException(RefusalReason.NOT_FOUND, "there is no job \"" + job + "\"");
        }
        if (checkKey.map(checkKeys::contains).orElse(true)) {
            return new RequestException(
                    RefusalReason.NOT_FOUND,
                    "there is nothing to retire, because only a rule expects the " + subject
                            + "; remove its schedule from the rules");
        }
        return new RequestException(
                RefusalReason.NOT_FOUND,
                "there is no " + subject + "; the job has "
                        + checkKeys.stream()
                                .limit(LISTED_CHECKS_MAX)
                                .map(key -> Label.format(key.labels()))
                                .collect(Collectors.joining(", "))
                        + (checkKeys.size() > LISTED_CHECKS_MAX ? " and others" : ""));
    }

    private List<GroupingKey> listCheckKeys(JobEvaluator evaluator) {
        return evaluator.findJob(job).map(Job::checks).orElse(List.of()).stream()
                .map(Job.CheckState::checkKey)
                .toList();
    }

    /**
     * Returns whether a rule would still expect the job to run after the retirement, although no remaining group
     * matches the rule.
     */
    boolean isStillExpectedByRule(Rules rules, List<GroupingKey> retired, List<GroupingKey> remaining) {
        return rules.findExpectations(job).stream()
                .map(Rules.Expectation::selector)
                .anyMatch(selector -> (checkId.isEmpty() || retired.stream().anyMatch(selector::matches))
                        && remaining.stream().noneMatch(selector::matches));
    }
}
