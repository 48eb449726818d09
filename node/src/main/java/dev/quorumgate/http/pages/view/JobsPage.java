package dev.quorumgate.http.pages.view;

import dev.quorumgate.gateway.jobs.JobList;
import dev.quorumgate.gateway.jobs.model.JobOrder;
import dev.quorumgate.gateway.jobs.model.StateFilter;
import dev.quorumgate.gateway.query.JobQuery;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The view model of the job list, which is the web UI's home page. By default, jobs with problems come first.
 *
 * @param search the search text as the user typed it
 * @param state the job state to filter by, or empty to list all jobs
 * @param counts the number of matching jobs in each state
 */
public record JobsPage(
        String search,
        Optional<StateFilter> state,
        JobOrder order,
        List<JobRow> rows,
        Paging paging,
        Map<StateFilter, Integer> counts,
        long storedGroupCount) {
    public static JobsPage of(JobList matchingJobs, String search, JobQuery query, PageData data) {
        JobList listedJobs = matchingJobs.filterByState(query.state());
        Paging paging = new Paging(query.offset(), listedJobs.size());
        Map<StateFilter, Integer> counts = new EnumMap<>(StateFilter.class);
        for (StateFilter state : StateFilter.values()) {
            counts.put(state, matchingJobs.filterByState(Optional.of(state)).size());
        }
        counts.remove(StateFilter.PAUSED, 0);
        return new JobsPage(
                search,
                query.state(),
                query.order(),
                listedJobs.page(paging.offset(), Paging.PAGE_SIZE).stream()
                        .map(job -> JobRow.of(job, data))
                        .toList(),
                paging,
                counts,
                data.stateView().byKey().size());
    }

    public int jobCount() {
        return counts.entrySet().stream()
                .filter(count -> count.getKey() != StateFilter.PROBLEM)
                .mapToInt(Map.Entry::getValue)
                .sum();
    }

    public static String describe(StateFilter state) {
        return state == StateFilter.PROBLEM ? "failing or overdue" : state.lowerCaseName();
    }

    public String pagingBaseUrl() {
        return buildUrl(state, order);
    }

    /** Returns the URL that lists the jobs in the given state, or all jobs if the state is empty. */
    public String stateFilterUrl(Optional<StateFilter> nextState) {
        return buildUrl(nextState, order);
    }

    /**
     * Returns the URL that sorts the list by a column, or reverses the order if the list is already sorted by that
     * column.
     */
    public String sortUrl(JobOrder.Sort sort) {
        return buildUrl(state, sort == order.sort() ? new JobOrder(sort, !order.isDescending()) : JobOrder.of(sort));
    }

    public String ariaSort(JobOrder.Sort sort) {
        if (sort != order.sort()) {
            return "none";
        }
        return order.isDescending() ? "descending" : "ascending";
    }

    /** Returns the filter and sort parameters that are preserved when the user submits a new search. */
    public Map<String, String> preservedParameters() {
        return toQueryParameters(state, order);
    }

    private String buildUrl(Optional<StateFilter> nextState, JobOrder nextOrder) {
        List<String> pairs = new ArrayList<>(List.of("q", search));
        toQueryParameters(nextState, nextOrder).forEach((name, value) -> pairs.addAll(List.of(name, value)));
        return Links.buildUrl("./", pairs.toArray(String[]::new));
    }

    private static Map<String, String> toQueryParameters(Optional<StateFilter> state, JobOrder order) {
        Map<String, String> parameters = new LinkedHashMap<>();
        state.ifPresent(jobState -> parameters.put("state", jobState.lowerCaseName()));
        if (!order.equals(JobOrder.PROBLEMS_FIRST)) {
            parameters.put("sort", order.sort().lowerCaseName());
            parameters.put("order", order.isDescending() ? "desc" : "asc");
        }
        return parameters;
    }
}
