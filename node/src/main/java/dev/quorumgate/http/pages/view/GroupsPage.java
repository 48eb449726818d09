package dev.quorumgate.http.pages.view;

import dev.quorumgate.gateway.jobs.JobList;
import dev.quorumgate.gateway.jobs.model.Job;
import dev.quorumgate.gateway.query.GroupPage;
import dev.quorumgate.gateway.query.GroupQuery;
import dev.quorumgate.gateway.query.JobSearch;
import dev.quorumgate.gateway.query.SearchQuery;
import dev.quorumgate.metrics.format.NameRules;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.rules.Permission;
import dev.quorumgate.state.rules.Permissions;
import dev.quorumgate.state.select.InvalidParameterException;
import dev.quorumgate.state.select.SelectorTooExpensiveException;
import dev.quorumgate.state.view.Group;
import dev.quorumgate.state.view.StateView;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The list of groups, or the result of a search.
 *
 * @param jobs the first jobs that a search has found
 * @param jobCount number of all jobs that it has found
 * @param failing number of groups found that are failing
 * @param stored number of groups in the store
 * @param series number of series in the store
 * @param mayDelete whether this node allows deleting all groups found
 * @param hasPermissionToDelete whether the rules allow the user that
 */
public record GroupsPage(
        GroupFilter filter,
        List<JobRow> jobs,
        int jobCount,
        List<GroupRow> rows,
        GroupPage found,
        long failing,
        long stored,
        long series,
        boolean mayDelete,
        boolean hasPermissionToDelete) {
    /** The maximum length of a label in the list. */
    public static final int VALUE_LENGTH_MAX = 160;

    private static final int JOBS_MAX = 5;

    /** The rows share this number of values, so a short list shows more of each group. */
    private static final int VALUES_MAX = 150;

    private static final int VALUES_PER_ROW_MAX = 10;

    /**
     * Runs the search.
     *
     * @param adminApi whether this node allows deleting everything
     */
    public static GroupsPage of(
            GroupFilter filter, GroupQuery query, PageData data, boolean adminApi, Permissions user, NameRules names)
            throws SelectorTooExpensiveException, InvalidParameterException {
        StateView view = data.groups();
        List<Group> matching = query.groups(view);
        Set<GroupingKey> failingKeys = data.judge().failingKeys();
        List<Group> failing = matching.stream()
                .filter(group -> !failingKeys.isEmpty() && failingKeys.contains(group.key()))
                .toList();
        List<Group> listed = filter.isFailingOnly() ? failing : matching;
        GroupPage page = page(listed, query);
        Optional<JobList> jobs = query.search().isEmpty()
                ? Optional.empty()
                : Optional.of(JobList.of(data.judge(), JobSearch.names(query.search(), data.judge()))
                        .in(Optional.of(Job.State.FAILING).filter(any -> filter.isFailingOnly())));
        int values = Math.min(
                VALUES_PER_ROW_MAX, VALUES_MAX / Math.max(1, page.groups().size()));
        return new GroupsPage(
                filter,
                jobs.stream()
                        .flatMap(all -> all.page(0, JOBS_MAX).stream())
                        .map(job -> JobRow.of(job, data))
                        .toList(),
                jobs.map(JobList::size).orElse(0),
                page.groups().stream()
                        .map(group -> GroupRow.of(view, group, data.judge(), values, names))
                        .toList(),
                page,
                failing.size(),
                view.byKey().size(),
                view.pushedSeriesCount(),
                adminApi || !query.search().amountsToWipe(matching, view),
                matching.stream().allMatch(group -> user.may(Permission.DELETE, group.key())));
    }

    private static GroupPage page(List<Group> listed, GroupQuery query) throws InvalidParameterException {
        GroupPage page = GroupPage.of(listed, query);
        // If all groups of the last page have been deleted, the page before it is the last one now.
        return page.groups().isEmpty() && !listed.isEmpty()
                ? GroupPage.of(listed, query.after(page.previousCursor()))
                : page;
    }

    /** The request that deletes all groups found, without their expected number. */
    public String deleting() {
        return Links.to("api/v2/groups", SearchQuery.PARAMETER, filter.search(), "all", "true");
    }
}
