package dev.quorumgate.http.pages.view;

import dev.quorumgate.gateway.jobs.JobList;
import dev.quorumgate.gateway.jobs.model.JobOrder;
import dev.quorumgate.gateway.jobs.model.StateFilter;
import dev.quorumgate.gateway.query.GroupPage;
import dev.quorumgate.gateway.query.GroupQuery;
import dev.quorumgate.gateway.query.JobSearch;
import dev.quorumgate.gateway.query.SearchQuery;
import dev.quorumgate.metrics.format.NameRules;
import dev.quorumgate.state.rules.Permission;
import dev.quorumgate.state.rules.Permissions;
import dev.quorumgate.state.select.InvalidParameterException;
import dev.quorumgate.state.select.SelectorTooExpensiveException;
import dev.quorumgate.state.view.Group;
import dev.quorumgate.state.view.StateView;
import java.util.List;
import java.util.Optional;

/**
 * The view model of the group list, optionally filtered by a search.
 *
 * @param jobs the first few jobs that match the search
 * @param jobCount the total number of jobs that match the search
 * @param failingCount the number of matching groups that are failing
 * @param storedGroupCount the total number of stored groups
 * @param storedSeriesCount the total number of stored series
 * @param isDeletionEnabled true if this node's configuration allows deleting all matching groups
 * @param hasPermissionToDelete true if the user has permission to delete all matching groups
 */
public record GroupsPage(
        GroupFilter filter,
        List<String> searchWords,
        List<JobRow> jobs,
        int jobCount,
        List<GroupRow> rows,
        GroupPage resultPage,
        long failingCount,
        long storedGroupCount,
        long storedSeriesCount,
        boolean isDeletionEnabled,
        boolean hasPermissionToDelete) {
    /** The maximum displayed length of a label in lists. */
    public static final int VALUE_LENGTH_MAX = 160;

    private static final int JOBS_MAX = 5;

    /**
     * The maximum number of metric values previewed on a page. The rows share this budget, so a short list shows more
     * values per group.
     */
    private static final int VALUES_MAX = 150;

    private static final int VALUES_PER_ROW_MAX = 10;

    /**
     * Runs the group query, and builds the page from its results.
     *
     * @param isAdminApiEnabled true if the admin API is enabled, which allows deleting all groups
     */
    public static GroupsPage of(
            GroupFilter filter,
            GroupQuery query,
            PageData data,
            boolean isAdminApiEnabled,
            Permissions permissions,
            NameRules nameRules)
            throws SelectorTooExpensiveException, InvalidParameterException {
        StateView view = data.stateView();
        List<Group> matchingGroups = query.findGroups(view);
        List<Group> failingGroups = data.evaluator().selectFailing(matchingGroups);
        List<Group> listedGroups = filter.isFailingOnly() ? failingGroups : matchingGroups;
        GroupPage page = selectPage(listedGroups, query);
        Optional<JobList> jobs = query.search().isEmpty()
                ? Optional.empty()
                : Optional.of(JobSearch.findJobs(query.search(), data.evaluator(), JobOrder.PROBLEMS_FIRST)
                        .filterByState(Optional.of(StateFilter.FAILING).filter(unused -> filter.isFailingOnly())));
        int valuesPerRow = Math.min(
                VALUES_PER_ROW_MAX, VALUES_MAX / Math.max(1, page.groups().size()));
        return new GroupsPage(
                filter,
                query.search().words(),
                jobs.stream()
                        .flatMap(jobList -> jobList.page(0, JOBS_MAX).stream())
                        .map(job -> JobRow.of(job, data))
                        .toList(),
                jobs.map(JobList::size).orElse(0),
                page.groups().stream()
                        .map(group -> GroupRow.of(view, group, data.evaluator(), valuesPerRow, nameRules))
                        .toList(),
                page,
                failingGroups.size(),
                view.byKey().size(),
                view.pushedSeriesCount(),
                isAdminApiEnabled || !query.search().requiresWipePermission(matchingGroups, view),
                matchingGroups.stream().allMatch(group -> permissions.isAllowed(Permission.DELETE, group.key())));
    }

    private static GroupPage selectPage(List<Group> listedGroups, GroupQuery query) throws InvalidParameterException {
        GroupPage page = GroupPage.of(listedGroups, query);
        // If all groups on the last page were deleted, show the previous page.
        return page.groups().isEmpty() && !listedGroups.isEmpty()
                ? GroupPage.of(listedGroups, query.withCursor(page.previousCursor()))
                : page;
    }

    /** Returns the API URL that deletes all matching groups, without the {@code expected_count} parameter. */
    public String deleteUrl() {
        return Links.buildUrl("api/v2/groups", SearchQuery.PARAMETER, filter.search(), "all", "true");
    }
}
