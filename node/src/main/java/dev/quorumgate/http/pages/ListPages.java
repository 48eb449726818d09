package dev.quorumgate.http.pages;

import dev.quorumgate.cluster.model.ClusterView;
import dev.quorumgate.cluster.model.OutdatedLogin;
import dev.quorumgate.config.NodeConfig;
import dev.quorumgate.gateway.jobs.JobList;
import dev.quorumgate.gateway.jobs.model.JobOrder;
import dev.quorumgate.gateway.query.GroupQuery;
import dev.quorumgate.gateway.query.JobQuery;
import dev.quorumgate.gateway.query.JobSearch;
import dev.quorumgate.gateway.query.Parameters;
import dev.quorumgate.gateway.query.SearchQuery;
import dev.quorumgate.gateway.query.TrashQuery;
import dev.quorumgate.gateway.request.Redactor;
import dev.quorumgate.http.pages.view.GroupFilter;
import dev.quorumgate.http.pages.view.GroupsPage;
import dev.quorumgate.http.pages.view.JobPage;
import dev.quorumgate.http.pages.view.JobsPage;
import dev.quorumgate.http.pages.view.PageData;
import dev.quorumgate.http.pages.view.PageLayout;
import dev.quorumgate.http.pages.view.PageRenderer;
import dev.quorumgate.http.pages.view.Paging;
import dev.quorumgate.http.pages.view.RefusedPushesPage;
import dev.quorumgate.http.pages.view.RulesPage;
import dev.quorumgate.http.pages.view.TrashPage;
import dev.quorumgate.http.server.QueryParameters;
import dev.quorumgate.metrics.format.NameRules;
import dev.quorumgate.state.select.InvalidParameterException;
import dev.quorumgate.state.select.SelectorTooExpensiveException;
import io.javalin.http.Context;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Serves the web UI pages that list jobs, checks, groups, refused pushes, deletions and rules. */
final class ListPages {
    private final NodeConfig.Web web;
    private final NameRules nameRules;

    ListPages(NodeConfig.Web web, NameRules nameRules) {
        this.web = web;
        this.nameRules = nameRules;
    }

    /** Renders one list page and sends it as the response. */
    interface PageSender {
        void send(Context ctx, PageLayout layout, PageData data)
                throws IOException, InvalidParameterException, SelectorTooExpensiveException;
    }

    /** Sends a list page, or an error page with status 400 if the search or parameters are invalid. */
    static void sendPageOrError(PageSender sender, Context ctx, PageLayout layout, PageData data) throws IOException {
        try {
            sender.send(ctx, layout, data);
        } catch (InvalidParameterException | SelectorTooExpensiveException e) {
            PageResponse.send(
                    ctx,
                    400,
                    PageRenderer.renderInvalidQuery(layout, readSearchParameter(ctx), String.valueOf(e.getMessage())));
        }
    }

    /**
     * Returns true if a request for the home page has parameters that are meant for the group list instead of the job
     * list.
     */
    static boolean isGroupListRequest(Context ctx) {
        String sort = readParameter(ctx, "sort", "");
        return Stream.of(JobOrder.Sort.values())
                        .noneMatch(each -> each.lowerCaseName().equals(sort))
                && !selectParameters(ctx, "failing", "sort", "order", "cursor").isEmpty();
    }

    void sendJobsPage(Context ctx, PageLayout layout, PageData data)
            throws IOException, InvalidParameterException, SelectorTooExpensiveException {
        JobQuery query = JobQuery.of(parseParameters(ctx, "state", "sort", "order", "offset"));
        JobList matchingJobs =
                JobSearch.findJobs(SearchQuery.of(readSearchParameter(ctx)), data.evaluator(), query.order());
        JobsPage page = JobsPage.of(matchingJobs, readSearchParameter(ctx), query, data);
        if (!PageResponse.trySendNotModified(ctx, layout, data, List.of(page))) {
            PageResponse.send(ctx, 200, PageRenderer.renderJobs(layout, page, web.telemetryPath()));
        }
    }

    void sendJobPage(Context ctx, PageLayout layout, PageData data) throws IOException, InvalidParameterException {
        String name = readParameter(ctx, "name", "");
        Optional<JobPage> page =
                JobPage.of(name, readParameter(ctx, "check", ""), parseOffset(ctx), data, layout, nameRules);
        if (page.isEmpty() && !layout.isUpToDate()) {
            PageResponse.sendUnconfirmed(ctx, layout, "job");
        } else if (page.isEmpty()) {
            PageResponse.send(
                    ctx,
                    404,
                    PageRenderer.renderJobNotFound(
                            layout, name, data.rejections().findForMissingJob(name)));
        } else if (!PageResponse.trySendNotModified(ctx, layout, data, List.of(page.get()))) {
            PageResponse.send(ctx, 200, PageRenderer.renderJob(layout, page.get()));
        }
    }

    void sendGroupsPage(Context ctx, PageLayout layout, PageData data)
            throws IOException, InvalidParameterException, SelectorTooExpensiveException {
        GroupQuery query = parseGroupQuery(ctx);
        GroupFilter filter = new GroupFilter(
                readSearchParameter(ctx), parseParameters(ctx, "failing").booleanValue("failing"), query.order());
        GroupsPage page = GroupsPage.of(filter, query, data, web.adminApiEnabled(), layout.permissions(), nameRules);
        if (!PageResponse.trySendNotModified(ctx, layout, data, List.of(page.jobs(), page.failingCount()))) {
            PageResponse.send(ctx, 200, PageRenderer.renderGroups(layout, page, web.telemetryPath()));
        }
    }

    void sendRefusedPushesPage(Context ctx, PageLayout layout, PageData data)
            throws IOException, InvalidParameterException, SelectorTooExpensiveException {
        String search = readSearchParameter(ctx);
        RefusedPushesPage page = RefusedPushesPage.of(
                search,
                SearchQuery.of(search).filterRefusedPushes(data.refusedPushes()),
                parseOffset(ctx),
                data.members().unreachableMemberNames());
        if (!PageResponse.trySendNotModified(ctx, layout, data, List.of())) {
            PageResponse.send(ctx, 200, PageRenderer.renderRefusedPushes(layout, page));
        }
    }

    static void sendCredentialsPage(Context ctx, PageLayout layout, ClusterView members, PageData data)
            throws IOException, InvalidParameterException, SelectorTooExpensiveException {
        String search = readSearchParameter(ctx);
        List<OutdatedLogin> logins = SearchQuery.of(search)
                .filterLogins(members.outdatedLogins().stream()
                        .filter(new Redactor(data.permissions())::canSee)
                        .toList());
        PageResponse.send(
                ctx,
                200,
                PageRenderer.renderCredentials(
                        layout, data.stateView(), search, logins, parseOffset(ctx), members.unreachableMemberNames()));
    }

    void sendTrashPage(Context ctx, PageLayout layout, PageData data)
            throws IOException, InvalidParameterException, SelectorTooExpensiveException {
        String search = readSearchParameter(ctx);
        OptionalLong deletion =
                parseParameters(ctx, TrashQuery.DELETION).longValue(TrashQuery.DELETION, 1, Long.MAX_VALUE);
        TrashQuery query = new TrashQuery(SearchQuery.of(search), deletion, OptionalLong.empty());
        TrashPage page = TrashPage.of(
                search, deletion, query.find(data.stateView(), data.now()), parseOffset(ctx), layout::canDelete);
        if (!PageResponse.trySendNotModified(ctx, layout, data, List.of(page.groupCount(), page.seriesCount()))) {
            PageResponse.send(ctx, 200, PageRenderer.renderTrash(layout, page));
        }
    }

    void sendRulesPage(Context ctx, PageLayout layout, PageData data)
            throws IOException, InvalidParameterException, SelectorTooExpensiveException {
        List<String> deviating = RulesPage.findDeviatingMembers(data);
        List<?> files = List.of(data.members().governingRulesFile(), deviating, RulesPage.findErrors(data));
        if (!PageResponse.trySendNotModified(ctx, layout, data, files)) {
            long ruleNumber = parseParameters(ctx, "rule")
                    .longValue("rule", 1, Integer.MAX_VALUE)
                    .orElse(0);
            RulesPage page = RulesPage.of(data, readSearchParameter(ctx), parseOffset(ctx), ruleNumber, deviating);
            PageResponse.send(ctx, 200, PageRenderer.renderRules(layout, page));
        }
    }

    /**
     * Parses the query like {@code /api/v2/groups}, except that the most recently pushed group comes first by default.
     */
    private static GroupQuery parseGroupQuery(Context ctx) throws InvalidParameterException {
        Map<String, List<String>> parameters = selectParameters(ctx, "sort", "order", "cursor");
        if (parameters.putIfAbsent("sort", List.of("age")) == null) {
            parameters.putIfAbsent("order", List.of("asc"));
        }
        parameters.put(SearchQuery.PARAMETER, List.of(readSearchParameter(ctx)));
        parameters.put("limit", List.of(Integer.toString(Paging.PAGE_SIZE)));
        return GroupQuery.of(Parameters.of(parameters, GroupQuery.parameterNames()));
    }

    private static String readSearchParameter(Context ctx) {
        return readParameter(ctx, "q", "").strip();
    }

    static String readParameter(Context ctx, String name, String fallback) {
        return QueryParameters.parseAll(ctx)
                .getOrDefault(name, List.of(fallback))
                .get(0);
    }

    private static long parseOffset(Context ctx) throws InvalidParameterException {
        return parseParameters(ctx, "offset")
                .longValue("offset", 0, Integer.MAX_VALUE)
                .orElse(0);
    }

    private static Parameters parseParameters(Context ctx, String... parameterNames) throws InvalidParameterException {
        return Parameters.of(selectParameters(ctx, parameterNames), parameterNames);
    }

    /**
     * Returns only the query parameters with the given names. Unlike the API, the web UI ignores unknown parameters,
     * because other programs add them to links.
     */
    private static Map<String, List<String>> selectParameters(Context ctx, String... parameterNames) {
        Map<String, List<String>> selected = new TreeMap<>(QueryParameters.parseAll(ctx));
        selected.keySet().retainAll(List.of(parameterNames));
        return selected;
    }
}
