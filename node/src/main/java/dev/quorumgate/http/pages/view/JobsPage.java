package dev.quorumgate.http.pages.view;

import dev.quorumgate.gateway.jobs.Job;
import dev.quorumgate.gateway.jobs.JobList;
import dev.quorumgate.gateway.query.JobQuery;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The first page: the jobs, with problems at the top.
 *
 * @param search as it was typed
 * @param state of the jobs that are listed; empty for all
 * @param counts number of jobs in each state
 */
public record JobsPage(
        String search,
        Optional<Job.State> state,
        List<JobRow> rows,
        Paging paging,
        Map<Job.State, Integer> counts,
        long groups) {
    public static JobsPage of(JobList all, String search, JobQuery query, PageData data) {
        JobList listed = all.in(query.state());
        Paging paging = new Paging(query.offset(), listed.size());
        Map<Job.State, Integer> counts = new EnumMap<>(Job.State.class);
        for (Job.State state : Job.State.values()) {
            counts.put(state, all.count(state));
        }
        return new JobsPage(
                search,
                query.state(),
                listed.page(paging.offset(), Paging.ROWS).stream()
                        .map(job -> JobRow.of(job, data))
                        .toList(),
                paging,
                counts,
                data.groups().byKey().size());
    }

    public int total() {
        return counts.values().stream().mapToInt(Integer::intValue).sum();
    }

    public String address() {
        return Links.to("./", "q", search, "state", state.map(Job.State::word).orElse(""));
    }

    /** The parameters that a new search keeps. */
    public Map<String, String> kept() {
        return state.map(known -> Map.of("state", known.word())).orElse(Map.of());
    }
}
