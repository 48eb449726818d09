package dev.quorumgate.http.pages;

import dev.quorumgate.cluster.model.Alarm;
import dev.quorumgate.cluster.model.ClusterView;
import dev.quorumgate.cluster.model.NodeReport;
import dev.quorumgate.config.NodeConfig;
import dev.quorumgate.gateway.scrape.GroupText;
import dev.quorumgate.gateway.telemetry.ClusterInfo;
import dev.quorumgate.gateway.telemetry.NodeInfo;
import dev.quorumgate.http.json.GroupsV2;
import dev.quorumgate.http.pages.view.ClusterPage;
import dev.quorumgate.http.pages.view.Frame;
import dev.quorumgate.http.pages.view.ManualPage;
import dev.quorumgate.http.pages.view.Pages;
import dev.quorumgate.http.pages.view.StatusPage;
import dev.quorumgate.http.query.LinearizableReads;
import dev.quorumgate.http.server.Answer;
import dev.quorumgate.http.server.Exchange;
import dev.quorumgate.http.server.QueryParameters;
import dev.quorumgate.http.server.RequestException;
import dev.quorumgate.http.server.RequestPath;
import dev.quorumgate.http.server.Resource;
import dev.quorumgate.http.server.Route;
import dev.quorumgate.http.server.Turns;
import dev.quorumgate.metrics.format.NameRules;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.state.view.Group;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** The web pages. They work with and without a majority, and say whether they are current. */
public final class PageRoutes {
    private final PageViews views;
    private final Turns turns;
    private final LinearizableReads reads;
    private final NodeInfo info;
    private final ClusterInfo cluster;
    private final NodeConfig.Web web;
    private final NameRules names;

    public PageRoutes(
            PageViews views,
            Turns turns,
            LinearizableReads reads,
            NodeInfo info,
            ClusterInfo cluster,
            NodeConfig.Web web,
            NameRules names) {
        this.views = views;
        this.turns = turns;
        this.reads = reads;
        this.info = info;
        this.cluster = cluster;
        this.web = web;
        this.names = names;
    }

    /** By path below the prefix. */
    public Map<String, Resource> resources() {
        Map<String, Resource> resources = new HashMap<>();
        ListPages lists = new ListPages(web, names);
        Route jobs = list(Frame.Tab.JOBS, lists::jobs);
        Route groups = list(Frame.Tab.GROUPS, lists::groups);
        Route first = (exchange, path) -> (ListPages.asksForGroups(exchange) ? groups : jobs).handle(exchange, path);
        resources.put("/", Resource.readable("status", first));
        resources.put("/groups", Resource.readable("groups", groups));
        resources.put("/refused", Resource.readable("refused", list(Frame.Tab.REFUSED, lists::refused)));
        resources.put("/trash", Resource.readable("trash", list(Frame.Tab.TRASH, lists::trash)));
        resources.put("/docs", Resource.readable("docs", this::manual));
        resources.put("/group", Resource.readable("group", this::group));
        resources.put("/group.txt", Resource.readable("group", this::text));
        resources.put("/cluster", Resource.readable("cluster", this::cluster));
        resources.put("/status", Resource.readable("status", this::status));
        resources.putAll(PageAsset.resources());
        return resources;
    }

    /** Responds with a page. */
    private interface Use {
        void of(PageViews.Seen seen) throws IOException;
    }

    private CompletableFuture<Void> seen(Exchange exchange, Use use) {
        return views.see(exchange)
                .thenComposeAsync(
                        seen -> turns.run(
                                () -> {
                                    Answer.unchecked(() -> use.of(seen.get()));
                                    return null;
                                },
                                exchange.pool()),
                        exchange.pool());
    }

    private Route list(Frame.Tab tab, ListPages.Page page) {
        return (exchange, path) ->
                seen(exchange, seen -> ListPages.send(page, exchange, views.frame(exchange, tab, seen), seen.data()));
    }

    private CompletableFuture<Void> group(Exchange exchange, RequestPath path) {
        Optional<GroupingKey> key = key(exchange);
        return seen(exchange, seen -> {
            Frame frame = views.frame(exchange, Frame.Tab.GROUPS, seen);
            Optional<Group> group = key.flatMap(it -> GroupsV2.find(seen.groups(), it));
            if (group.isEmpty()) {
                PageAnswer.send(exchange, 404, Pages.failure(frame, "No such group", missing(key)));
            } else if (!PageAnswer.isKnown(exchange, frame, seen.data(), List.of())) {
                PageAnswer.send(exchange, 200, Pages.group(frame, seen.data(), group.get(), names));
            }
        });
    }

    private CompletableFuture<Void> text(Exchange exchange, RequestPath path) {
        Optional<GroupingKey> key = key(exchange);
        return reads.answer(exchange, (groups, out) -> {
            Optional<Group> group = key.flatMap(it -> GroupsV2.find(groups, it));
            if (group.isEmpty()) {
                throw new RequestException(404, missing(key));
            }
            Answer.contentType(exchange, Answer.PLAIN_TEXT);
            exchange.setHeader("X-Content-Type-Options", "nosniff");
            GroupText.write(group.get(), out);
        });
    }

    private static String missing(Optional<GroupingKey> key) {
        return key.map(it -> "Group " + it + " does not exist. If it was deleted, the trash may still have it.")
                .orElse("The address of a group has each of its labels once, including job: group?job=some_job");
    }

    private CompletableFuture<Void> cluster(Exchange exchange, RequestPath path) {
        return seen(exchange, seen -> cluster(exchange, seen, seen.data().members()));
    }

    private void cluster(Exchange exchange, PageViews.Seen seen, ClusterView view) throws IOException {
        NodeReport own = cluster.report().get();
        List<Alarm> alarms = Stream.concat(
                        own.alarms().stream(),
                        view.reports().values().stream()
                                .filter(report -> !report.self().equals(own.self()))
                                .flatMap(report -> report.alarms().stream()))
                .toList();
        Frame frame = views.frame(
                exchange, Frame.Tab.CLUSTER, seen, own, alarms, view.pushesRefusedBecause(seen.isCurrent()));
        ClusterPage page = ClusterPage.of(cluster.id().get(), own, view, seen.isCurrent());
        PageAnswer.send(exchange, 200, Pages.cluster(frame, page));
    }

    private CompletableFuture<Void> status(Exchange exchange, RequestPath path) {
        return seen(exchange, seen -> {
            StatusPage page = StatusPage.of(
                    info.build(),
                    info.flags(),
                    info.startedAt(),
                    seen.groups(),
                    cluster.id().get(),
                    cluster.report().get(),
                    cluster.figures().get(),
                    web.telemetryPath());
            PageAnswer.send(exchange, 200, Pages.status(views.frame(exchange, Frame.Tab.STATUS, seen), page));
        });
    }

    private CompletableFuture<Void> manual(Exchange exchange, RequestPath path) {
        String name = QueryParameters.all(exchange)
                .getOrDefault("page", List.of(ManualPage.FIRST))
                .get(0);
        return seen(exchange, seen -> {
            Frame frame = views.frame(exchange, Frame.Tab.DOCS, seen);
            Optional<ManualPage> page = ManualPage.of(name);
            if (page.isPresent()) {
                PageAnswer.send(exchange, 200, Pages.manual(frame, page.get()));
            } else {
                PageAnswer.send(
                        exchange,
                        404,
                        Pages.failure(frame, "No such page", "The documentation has no page with this name."));
            }
        });
    }

    /** Each parameter is a label; empty if they are not a grouping key. */
    private static Optional<GroupingKey> key(Exchange exchange) {
        List<Label> labels = new ArrayList<>();
        try {
            QueryParameters.all(exchange)
                    .forEach((name, values) -> values.forEach(value -> labels.add(new Label(name, value))));
            return Optional.of(GroupingKey.of(labels));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }
}
