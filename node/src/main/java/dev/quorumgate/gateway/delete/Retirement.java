package dev.quorumgate.gateway.delete;

import dev.quorumgate.gateway.jobs.JobEvaluator;
import dev.quorumgate.gateway.request.RefusalReason;
import dev.quorumgate.gateway.request.RequestException;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.rules.Rules;
import dev.quorumgate.state.select.GroupSelector;
import dev.quorumgate.state.select.InvalidParameterException;
import dev.quorumgate.state.select.SelectorParser;
import dev.quorumgate.state.select.SelectorTooExpensiveException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * A request to retire a job, one of its checks, or the checks of all jobs that match a selector.
 *
 * @param expectedCount if present, the number of groups that a dry run must find for anything to be retired
 */
public record Retirement(Optional<JobTarget> target, Optional<GroupSelector> selector, OptionalLong expectedCount) {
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

    /**
     * Reads the parameters of a request.
     *
     * @param matchers the label matchers, or an empty list if the request names a job
     */
    public static Retirement of(String job, Optional<String> checkId, List<String> matchers, OptionalLong expectedCount)
            throws InvalidParameterException {
        if (matchers.isEmpty()) {
            return new Retirement(Optional.of(new JobTarget(job, checkId)), Optional.empty(), expectedCount);
        }
        if (!job.isEmpty() || checkId.isPresent()) {
            throw new InvalidParameterException(
                    SelectorParser.PARAMETER,
                    "match cannot be combined with a job or a check; add job=\"NAME\" to the matchers instead");
        }
        GroupSelector selector = SelectorParser.parseGroupSelector(matchers);
        if (selector.matchesAnyJob()) {
            throw new InvalidParameterException(
                    SelectorParser.PARAMETER,
                    "the matchers " + selector + " select nearly all checks; add one such as instance=\"web-3\"");
        }
        return new Retirement(Optional.empty(), Optional.of(selector), expectedCount);
    }

    /**
     * Returns the selected grouping keys among those that an evaluator sees.
     *
     * @param checkKey the {@linkplain JobTarget#resolveCheckKey resolved} check, if the request names one
     */
    List<GroupingKey> findKeys(JobEvaluator evaluator, Optional<GroupingKey> checkKey) {
        try {
            return target.isPresent()
                    ? evaluator.findKeysToRetire(target.get().job(), checkKey)
                    : evaluator.findKeysToRetire(selector.orElseThrow());
        } catch (SelectorTooExpensiveException e) {
            throw RequestException.invalidParameter(SelectorParser.PARAMETER, String.valueOf(e.getMessage()));
        }
    }

    RequestException notFoundError(JobEvaluator evaluator) {
        return target.map(named -> named.notFoundError(evaluator))
                .orElseGet(() -> new RequestException(
                        RefusalReason.NOT_FOUND,
                        "no check matches " + selector.orElseThrow()
                                + "; the host parameter of a ping and run labels are not labels of a check"));
    }

    /**
     * Returns whether a rule would still expect a job to run after the retirement, although no remaining group matches
     * the rule.
     */
    boolean isStillExpectedByRule(String job, Rules rules, List<GroupingKey> retired, List<GroupingKey> remaining) {
        boolean isWholeJob = target.filter(named -> named.checkId().isEmpty()).isPresent();
        return rules.findExpectations(job).stream()
                .map(Rules.Expectation::selector)
                .anyMatch(expected -> (isWholeJob || retired.stream().anyMatch(expected::matches))
                        && remaining.stream().noneMatch(expected::matches));
    }
}
