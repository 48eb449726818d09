package dev.quorumgate.gateway.delete;

import dev.quorumgate.gateway.jobs.JobEvaluator;
import dev.quorumgate.gateway.jobs.model.Job;
import dev.quorumgate.gateway.request.RefusalReason;
import dev.quorumgate.gateway.request.RequestException;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.state.select.InvalidParameterException;
import dev.quorumgate.state.select.LabelMatcher;
import dev.quorumgate.state.select.SelectorParser;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * A job or one of its checks, as a request names it.
 *
 * @param checkId the check ID, which may omit the job label, or empty for the whole job
 */
public record JobTarget(String job, Optional<String> checkId) {
    public static final String JOB = "job";
    public static final String CHECK = "check";

    private static final int LISTED_CHECKS_MAX = 10;

    public JobTarget {
        if (job.isEmpty()) {
            throw RequestException.invalidParameter(JOB, "a job name is required");
        }
    }

    /**
     * Resolves the requested check ID to the check's labels, or returns empty for the whole job. The job's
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

    /** Returns the error that explains why the request matches nothing that is stored. */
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
}
