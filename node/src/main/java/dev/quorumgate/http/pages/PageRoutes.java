package dev.quorumgate.http.pages;

import dev.quorumgate.cluster.model.Alarm;
import dev.quorumgate.cluster.model.ClusterView;
import dev.quorumgate.cluster.model.NodeReport;
import dev.quorumgate.config.NodeConfig;
import dev.quorumgate.gateway.request.ConcurrencyLimit;
import dev.quorumgate.gateway.request.RefusalReason;
import dev.quorumgate.gateway.request.RequestException;
import dev.quorumgate.gateway.scrape.GroupTextWriter;
import dev.quorumgate.gateway.telemetry.ClusterInfo;
import dev.quorumgate.gateway.telemetry.NodeInfo;
import dev.quorumgate.http.json.GroupsV2;
import dev.quorumgate.http.pages.view.ClusterPage;
import dev.quorumgate.http.pages.view.ManualPage;
import dev.quorumgate.http.pages.view.PageLayout;
import dev.quorumgate.http.pages.view.Pages;
import dev.quorumgate.http.pages.view.StatusPage;
import dev.quorumgate.http.server.LinearizableReads;
import dev.quorumgate.http.server.PlainResponse;
import dev.quorumgate.http.server.QueryParameters;
import dev.quorumgate.http.server.Requests;
import dev.quorumgate.http.server.ServerLimits;
import dev.quorumgate.metrics.format.NameRules;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.state.view.Group;
import io.javalin.http.Context;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.stream.Stream;

/** Handles the web UI routes. Pages also work without a quorum, and then warn that their data may be stale. */
public final class PageRoutes {
    private final PageDataLoader views;
    private final ConcurrencyLimit renderers =
            new ConcurrencyLimit(ServerLimits.PAGES_MAX, ServerLimits.PAGES_WAITING_MAX, "pages");
    private final ListPages lists;
    private final LinearizableReads reads;
    private final NodeInfo info;
    private final ClusterInfo cluster;
    private final NodeConfig.Web web;
    private final NameRules names;

    public PageRoutes(
            PageDataLoader views,
            LinearizableReads reads,
            NodeInfo info,
            ClusterInfo cluster,
            NodeConfig.Web web,
            NameRules names) {
        this.views = views;
        this.lists = new ListPages(web, names);
        this.reads = reads;
        this.info = info;
        this.cluster = cluster;
        this.web = web;
        this.names = names;
    }

    /** Serves the home page: the job list, or the group list if the request has group list parameters. */
    public void first(Context ctx) {
        if (ListPages.asksForGroups(ctx)) {
            groups(ctx);
        } else {
            list(ctx, PageLayout.Tab.JOBS, lists::jobs);
        }
    }

    public void groups(Context ctx) {
        list(ctx, PageLayout.Tab.GROUPS, lists::groups);
    }

    public void refused(Context ctx) {
        list(ctx, PageLayout.Tab.REFUSED, lists::refused);
    }

    public void trash(Context ctx) {
        list(ctx, PageLayout.Tab.TRASH, lists::trash);
    }

    public void rules(Context ctx) {
        list(ctx, PageLayout.Tab.RULES, lists::rules);
    }

    /** Renders a page from the loaded data, and sends it. */
    private interface Use {
        void of(PageDataLoader.Seen seen) throws IOException;
    }

    private void render(Context ctx, Use use) {
        Executor pool = Requests.pool(ctx);
        ctx.future(() -> views.see(ctx)
                .thenComposeAsync(
                        seen -> renderers.run(
                                () -> {
                                    PlainResponse.unchecked(() -> use.of(seen.get()));
                                    return null;
                                },
                                pool),
                        pool));
    }

    private void list(Context ctx, PageLayout.Tab tab, ListPages.Page page) {
        render(ctx, seen -> ListPages.send(page, ctx, views.frame(ctx, tab, seen), seen.data()));
    }

    public void job(Context ctx) {
        list(ctx, PageLayout.Tab.JOBS, lists::job);
    }

    public void group(Context ctx) {
        Optional<GroupingKey> key = key(ctx);
        render(ctx, seen -> {
            PageLayout frame = views.frame(ctx, PageLayout.Tab.GROUPS, seen);
            Optional<Group> group = key.flatMap(it -> GroupsV2.find(seen.groups(), it));
            if (group.isEmpty()) {
                PageResponse.send(ctx, 404, Pages.failure(frame, "No such group", missing(key)));
            } else if (!PageResponse.isKnown(
                    ctx,
                    frame,
                    seen.data(),
                    List.of(
                            seen.data().judge().faultOf(group.get()),
                            seen.data().judge().missedRunOf(group.get())))) {
                PageResponse.send(ctx, 200, Pages.group(frame, seen.data(), group.get(), names));
            }
        });
    }

    public void text(Context ctx) {
        Optional<GroupingKey> key = key(ctx);
        ctx.future(() -> reads.answer(ctx, (groups, out) -> {
            Optional<Group> group = key.flatMap(it -> GroupsV2.find(groups, it));
            if (group.isEmpty()) {
                throw new RequestException(RefusalReason.NOT_FOUND, missing(key));
            }
            PlainResponse.contentType(ctx, PlainResponse.PLAIN_TEXT);
            ctx.header("X-Content-Type-Options", "nosniff");
            GroupTextWriter.write(group.get(), out);
        }));
    }

    private static String missing(Optional<GroupingKey> key) {
        return key.map(it -> "Group " + it + " does not exist. If it was deleted, the trash may still have it.")
                .orElse("A group URL must contain each grouping label once, including job: group?job=some_job");
    }

    public void cluster(Context ctx) {
        render(ctx, seen -> cluster(ctx, seen, seen.data().members()));
    }

    private void cluster(Context ctx, PageDataLoader.Seen seen, ClusterView view) throws IOException {
        NodeReport own = cluster.report().get();
        List<Alarm> alarms = Stream.concat(
                        own.alarms().stream(),
                        view.reports().values().stream()
                                .filter(report -> !report.self().equals(own.self()))
                                .flatMap(report -> report.alarms().stream()))
                .toList();
        PageLayout frame = views.frame(
                ctx, PageLayout.Tab.CLUSTER, seen, own, alarms, view.pushesRefusedBecause(seen.isCurrent()));
        ClusterPage page = ClusterPage.of(cluster.id().get(), own, view, seen.isCurrent());
        PageResponse.send(ctx, 200, Pages.cluster(frame, page));
    }

    public void status(Context ctx) {
        render(ctx, seen -> {
            StatusPage page = StatusPage.of(
                    info.build(),
                    info.flags(),
                    info.startedAt(),
                    seen.groups(),
                    cluster.id().get(),
                    cluster.report().get(),
                    cluster.statistics().get(),
                    web.telemetryPath());
            PageResponse.send(ctx, 200, Pages.status(views.frame(ctx, PageLayout.Tab.STATUS, seen), page));
        });
    }

    public void manual(Context ctx) {
        String name = ListPages.parameter(ctx, "page", ManualPage.FIRST);
        render(ctx, seen -> {
            PageLayout frame = views.frame(ctx, PageLayout.Tab.DOCS, seen);
            Optional<ManualPage> page = ManualPage.of(name);
            if (page.isPresent()) {
                PageResponse.send(ctx, 200, Pages.manual(frame, page.get()));
            } else {
                PageResponse.send(
                        ctx,
                        404,
                        Pages.failure(frame, "No such page", "The documentation has no page with this name."));
            }
        });
    }

    /** Parses the query parameters as grouping labels. Returns empty if they do not form a valid grouping key. */
    private static Optional<GroupingKey> key(Context ctx) {
        List<Label> labels = new ArrayList<>();
        try {
            QueryParameters.all(ctx)
                    .forEach((name, values) -> values.forEach(value -> labels.add(new Label(name, value))));
            return Optional.of(GroupingKey.of(labels));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }
}
