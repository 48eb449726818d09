package dev.quorumgate.http.pages;

import dev.quorumgate.config.NodeConfig;
import dev.quorumgate.gateway.jobs.JobList;
import dev.quorumgate.gateway.jobs.model.JobOrder;
import dev.quorumgate.gateway.query.GroupQuery;
import dev.quorumgate.gateway.query.JobQuery;
import dev.quorumgate.gateway.query.JobSearch;
import dev.quorumgate.gateway.query.Parameters;
import dev.quorumgate.gateway.query.SearchQuery;
import dev.quorumgate.gateway.query.TrashQuery;
import dev.quorumgate.http.pages.view.GroupFilter;
import dev.quorumgate.http.pages.view.GroupsPage;
import dev.quorumgate.http.pages.view.JobPage;
import dev.quorumgate.http.pages.view.JobsPage;
import dev.quorumgate.http.pages.view.PageData;
import dev.quorumgate.http.pages.view.PageLayout;
import dev.quorumgate.http.pages.view.Pages;
import dev.quorumgate.http.pages.view.Paging;
import dev.quorumgate.http.pages.view.RefusedPage;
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
    private final NameRules names;

    ListPages(NodeConfig.Web web, NameRules names) {
        this.web = web;
        this.names = names;
    }

    /** Renders one list page and sends it as the response. */
    interface Page {
        void send(Context ctx, PageLayout frame, PageData data)
                throws IOException, InvalidParameterException, SelectorTooExpensiveException;
    }

    /** Sends a list page, or an error page with status 400 if the search or parameters are invalid. */
    static void send(Page page, Context ctx, PageLayout frame, PageData data) throws IOException {
        try {
            page.send(ctx, frame, data);
        } catch (InvalidParameterException | SelectorTooExpensiveException e) {
            PageResponse.send(ctx, 400, Pages.invalid(frame, search(ctx), String.valueOf(e.getMessage())));
        }
    }

    /**
     * Returns true if a request for the home page has parameters that are meant for the group list instead of the job
     * list.
     */
    static boolean asksForGroups(Context ctx) {
        String sort = parameter(ctx, "sort", "");
        return Stream.of(JobOrder.Sort.values()).noneMatch(each -> each.word().equals(sort))
                && !given(ctx, "failing", "sort", "order", "cursor").isEmpty();
    }

    void jobs(Context ctx, PageLayout frame, PageData data)
            throws IOException, InvalidParameterException, SelectorTooExpensiveException {
        JobQuery query = JobQuery.of(parameters(ctx, "state", "sort", "order", "offset"));
        JobList found =
                JobList.of(data.judge(), JobSearch.names(SearchQuery.of(search(ctx)), data.judge()), query.order());
        JobsPage page = JobsPage.of(found, search(ctx), query, data);
        if (!PageResponse.isKnown(ctx, frame, data, List.of(page))) {
            PageResponse.send(ctx, 200, Pages.jobs(frame, page, web.telemetryPath()));
        }
    }

    void job(Context ctx, PageLayout frame, PageData data) throws IOException, InvalidParameterException {
        String name = parameter(ctx, "name", "");
        Optional<JobPage> page = JobPage.of(name, parameter(ctx, "check", ""), offset(ctx), data, frame, names);
        if (page.isEmpty()) {
            PageResponse.send(ctx, 404, Pages.noJob(frame, name));
        } else if (!PageResponse.isKnown(ctx, frame, data, List.of(page.get()))) {
            PageResponse.send(ctx, 200, Pages.job(frame, page.get()));
        }
    }

    void groups(Context ctx, PageLayout frame, PageData data)
            throws IOException, InvalidParameterException, SelectorTooExpensiveException {
        GroupQuery query = groupQuery(ctx);
        GroupFilter filter =
                new GroupFilter(search(ctx), parameters(ctx, "failing").isOn("failing"), query.order());
        GroupsPage page = GroupsPage.of(filter, query, data, web.adminApi(), frame.user(), names);
        if (!PageResponse.isKnown(ctx, frame, data, List.of(page.jobs(), page.failing()))) {
            PageResponse.send(ctx, 200, Pages.groups(frame, page, web.telemetryPath()));
        }
    }

    void refused(Context ctx, PageLayout frame, PageData data)
            throws IOException, InvalidParameterException, SelectorTooExpensiveException {
        String search = search(ctx);
        RefusedPage page = RefusedPage.of(
                search,
                SearchQuery.of(search).refusedPushes(data.refused()),
                offset(ctx),
                data.members().silentNames());
        if (!PageResponse.isKnown(ctx, frame, data, List.of())) {
            PageResponse.send(ctx, 200, Pages.refused(frame, page));
        }
    }

    void trash(Context ctx, PageLayout frame, PageData data)
            throws IOException, InvalidParameterException, SelectorTooExpensiveException {
        String search = search(ctx);
        TrashQuery query = new TrashQuery(SearchQuery.of(search), OptionalLong.empty(), OptionalLong.empty());
        TrashPage page = TrashPage.of(search, query.find(data.groups(), data.now()), offset(ctx), frame::mayDelete);
        if (!PageResponse.isKnown(ctx, frame, data, List.of(page.groups(), page.series()))) {
            PageResponse.send(ctx, 200, Pages.trash(frame, page));
        }
    }

    void rules(Context ctx, PageLayout frame, PageData data) throws IOException, SelectorTooExpensiveException {
        if (!PageResponse.isKnown(ctx, frame, data, List.of())) {
            PageResponse.send(ctx, 200, Pages.rules(frame, RulesPage.of(data.groups(), frame.user())));
        }
    }

    /**
     * Parses the query like {@code /api/v2/groups}, except that the most recently pushed group comes first by default.
     */
    private static GroupQuery groupQuery(Context ctx) throws InvalidParameterException {
        Map<String, List<String>> parameters = given(ctx, "sort", "order", "cursor");
        if (parameters.putIfAbsent("sort", List.of("age")) == null) {
            parameters.putIfAbsent("order", List.of("asc"));
        }
        parameters.put(SearchQuery.PARAMETER, List.of(search(ctx)));
        parameters.put("limit", List.of(Integer.toString(Paging.ROWS)));
        return GroupQuery.of(Parameters.of(parameters, GroupQuery.parameters()));
    }

    private static String search(Context ctx) {
        return parameter(ctx, "q", "").strip();
    }

    static String parameter(Context ctx, String name, String fallback) {
        return QueryParameters.all(ctx).getOrDefault(name, List.of(fallback)).get(0);
    }

    private static long offset(Context ctx) throws InvalidParameterException {
        return parameters(ctx, "offset").number("offset", 0, Integer.MAX_VALUE).orElse(0);
    }

    private static Parameters parameters(Context ctx, String... known) throws InvalidParameterException {
        return Parameters.of(given(ctx, known), known);
    }

    /**
     * Returns only the query parameters with the given names. Unlike the API, the web UI ignores unknown parameters,
     * because other programs add them to links.
     */
    private static Map<String, List<String>> given(Context ctx, String... known) {
        Map<String, List<String>> given = new TreeMap<>(QueryParameters.all(ctx));
        given.keySet().retainAll(List.of(known));
        return given;
    }
}
