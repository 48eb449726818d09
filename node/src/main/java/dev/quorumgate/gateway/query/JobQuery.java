package dev.quorumgate.gateway.query;

import dev.quorumgate.gateway.jobs.JobEvaluator;
import dev.quorumgate.gateway.jobs.JobList;
import dev.quorumgate.gateway.jobs.model.JobOrder;
import dev.quorumgate.gateway.jobs.model.StateFilter;
import dev.quorumgate.gateway.request.RequestException;
import dev.quorumgate.state.select.InvalidParameterException;
import dev.quorumgate.state.select.SelectorTooExpensiveException;
import java.util.List;
import java.util.Optional;

/**
 * The filters, sort order and page of a job list request.
 *
 * @param job the exact name of the job to list, or empty for all jobs
 */
public record JobQuery(
        String job, SearchQuery search, Optional<StateFilter> state, JobOrder order, long offset, long limit) {
    private static final int LIMIT_DEFAULT = 100;
    private static final int LIMIT_MAX = 1000;

    public static String[] parameterNames() {
        return new String[] {"job", SearchQuery.PARAMETER, "state", "sort", "order", "offset", "limit"};
    }

    public static JobQuery of(Parameters parameters) throws InvalidParameterException {
        return new JobQuery(
                parameters.singleValue("job").orElse(""),
                SearchQuery.of(parameters),
                parameters.enumValue("state", StateFilter.class),
                parseOrder(parameters),
                parameters.longValue("offset", 0, Integer.MAX_VALUE).orElse(0),
                parameters.longValue("limit", 1, LIMIT_MAX).orElse(LIMIT_DEFAULT));
    }

    private static JobOrder parseOrder(Parameters parameters) throws InvalidParameterException {
        JobOrder.Sort sort = parameters.enumValue("sort", JobOrder.Sort.class).orElse(JobOrder.Sort.STATE);
        return parameters
                .enumValue("order", GroupOrder.Direction.class)
                .map(direction -> new JobOrder(sort, direction == GroupOrder.Direction.DESC))
                .orElse(JobOrder.of(sort));
    }

    /** Returns the matching jobs on all pages. */
    public JobList findJobs(JobEvaluator evaluator) {
        try {
            if (job.isEmpty()) {
                return JobSearch.findJobs(search, evaluator, order).filterByState(state);
            }
            boolean isMatch = search.isEmpty()
                    || JobSearch.findJobNames(search, evaluator).contains(job);
            return JobList.ofNames(evaluator, isMatch ? List.of(job) : List.of(), order)
                    .filterByState(state);
        } catch (SelectorTooExpensiveException | InvalidParameterException e) {
            throw RequestException.invalidParameter(SearchQuery.PARAMETER, String.valueOf(e.getMessage()));
        }
    }
}
