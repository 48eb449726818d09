package dev.quorumgate.http.pages;

import dev.quorumgate.cluster.log.ReadUnavailableException;
import dev.quorumgate.cluster.log.StateReader;
import dev.quorumgate.cluster.model.Alarm;
import dev.quorumgate.cluster.model.NodeReport;
import dev.quorumgate.cluster.model.RaftStatus;
import dev.quorumgate.common.concurrent.Futures;
import dev.quorumgate.config.NodeConfig;
import dev.quorumgate.gateway.request.AccessControl;
import dev.quorumgate.gateway.telemetry.ClusterInfo;
import dev.quorumgate.gateway.telemetry.Readiness;
import dev.quorumgate.http.pages.view.DisplayFormat;
import dev.quorumgate.http.pages.view.HealthSummary;
import dev.quorumgate.http.pages.view.Notice;
import dev.quorumgate.http.pages.view.PageData;
import dev.quorumgate.http.pages.view.PageLayout;
import dev.quorumgate.http.server.Requests;
import dev.quorumgate.state.rules.Permission;
import dev.quorumgate.state.rules.Permissions;
import dev.quorumgate.state.view.StateView;
import io.javalin.http.Context;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.eclipse.jetty.http.HttpCookie;
import org.eclipse.jetty.server.Request;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Loads the data and layout of web UI pages. A scrape fails if it cannot be up to date, but a page falls back to this
 * node's latest state and shows a notice. The fallback happens within a second, or immediately if no leader is known.
 */
public final class PageDataLoader {
    private static final Logger logger = LoggerFactory.getLogger(PageDataLoader.class);

    private static final Duration TIMEOUT = Duration.ofSeconds(1);
    private static final String THEME = "quorumgate-theme";

    private final String nodeName;
    private final StateReader reader;
    private final Readiness readiness;
    private final ClusterInfo cluster;
    private final NodeConfig.Web web;

    public PageDataLoader(
            String nodeName, StateReader reader, Readiness readiness, ClusterInfo cluster, NodeConfig.Web web) {
        this.nodeName = nodeName;
        this.reader = reader;
        this.readiness = readiness;
        this.cluster = cluster;
        this.web = web;
    }

    /** The reason why a page's data may be stale, as a short title and a full sentence. */
    record Doubt(String title, String reason) {
        static Doubt noMajority(String reason) {
            return new Doubt("The cluster has no quorum.", reason);
        }
    }

    /**
     * The data loaded for a page.
     *
     * @param doubt the reason why the data may be stale, or empty if it includes every previously acknowledged write
     */
    record Seen(PageData data, Optional<Doubt> doubt) {
        StateView groups() {
            return data.groups();
        }

        boolean isCurrent() {
            return doubt.isEmpty();
        }
    }

    private record Read(StateView groups, Optional<Doubt> doubt) {}

    /**
     * Loads the member reports and a state view, which is stale if a linearizable read fails or times out. The returned
     * supplier filters both by the client's permissions. Filtering is expensive, so it is deferred until the request
     * has a rendering permit.
     */
    CompletableFuture<Supplier<Seen>> see(Context ctx) {
        return read().thenCombine(cluster.survey().get(), (read, members) -> () -> {
            Permissions user = Requests.permissions(ctx, read.groups);
            StateView groups = AccessControl.permitted(user, read.groups, Permission.SCRAPE);
            return new Seen(
                    PageData.of(groups, AccessControl.permitted(user, members), user, Instant.now()), read.doubt);
        });
    }

    private CompletableFuture<Read> read() {
        if (cluster.status().get().flatMap(RaftStatus::leader).isEmpty()) {
            return CompletableFuture.completedFuture(stale(Doubt.noMajority("This node has no leader.")));
        }
        return reader.linearizable()
                .thenApply(groups -> new Read(groups, Optional.empty()))
                .orTimeout(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .exceptionally(failure -> stale(doubt(Futures.cause(failure))));
    }

    private static Doubt doubt(Throwable cause) {
        if (cause instanceof TimeoutException) {
            // The other members may be unreachable, or this node may be lagging.
            return new Doubt(
                    "Not confirmed.",
                    "A quorum did not confirm within " + TIMEOUT.toMillis() + " ms that this node is up to date.");
        }
        if (!(cause instanceof ReadUnavailableException)) {
            logger.error("a read for a web page failed unexpectedly", cause);
        }
        return Doubt.noMajority(String.valueOf(cause.getMessage()));
    }

    private Read stale(Doubt doubt) {
        StateView view = reader.latest();
        return new Read(
                view,
                Optional.of(
                        view.isLoaded()
                                ? doubt
                                : new Doubt(
                                        doubt.title(), doubt.reason() + " This node has not loaded its groups yet.")));
    }

    /** Builds a page layout that shows only this node's alarms. */
    PageLayout frame(Context ctx, PageLayout.Tab tab, Seen seen) {
        NodeReport own = cluster.report().get();
        return frame(ctx, tab, seen, own, own.alarms(), own.pushesRefusedBecause());
    }

    /**
     * Builds a page layout that shows the given alarms.
     *
     * @param alarms the alarms to show, which may include alarms of other members
     * @param refusal the reason why pushes are rejected, or empty if none is known
     */
    PageLayout frame(
            Context ctx, PageLayout.Tab tab, Seen seen, NodeReport own, List<Alarm> alarms, Optional<String> refusal) {
        List<Notice> notices = new ArrayList<>();
        readiness.brokenBecause().ifPresent(reason -> notices.add(Notice.error("This node is broken.", reason)));
        notices.addAll(standing(seen));
        if (seen.isCurrent()) {
            refusal.or(() -> cluster.pushesRefused().getAsBoolean()
                            ? Optional.of("a disk is nearly full; the Cluster page shows which one")
                            : Optional.empty())
                    .ifPresent(reason -> notices.add(Notice.error("Pushes are rejected:", sentence(reason))));
        }
        alarms.forEach(alarm -> notices.add(notice(alarm)));
        return new PageLayout(
                tab,
                nodeName,
                DisplayFormat.role(own.role()) + (own.drained() ? ", drained" : ""),
                theme(ctx),
                Requests.baseUrl(ctx, web),
                web.prometheusUrl(),
                HealthSummary.of(seen.data.members(), seen.isCurrent()),
                seen.data.now(),
                notices,
                Requests.permissions(ctx, seen.groups()),
                !Requests.userNames(ctx).isEmpty());
    }

    /** Returns the notices that warn that this node is not ready or that the page may be stale. */
    private List<Notice> standing(Seen seen) {
        List<Notice> notices = new ArrayList<>();
        readiness
                .unreadyBecause()
                .ifPresent(reason -> notices.add(Notice.warning(
                        "Not ready.",
                        sentence(reason)
                                + (seen.isCurrent() ? " This page is current." : " This page may be out of date."))));
        // Startup and shutdown do not indicate a loss of quorum, but a drained node may have lost its quorum as well.
        if (notices.isEmpty() || readiness.isDrained()) {
            seen.doubt.map(this::notice).ifPresent(notices::add);
        }
        return notices;
    }

    private Notice notice(Doubt doubt) {
        String confirmed = reader.sinceConfirmed()
                .map(it -> " (last confirmed " + DisplayFormat.span(it.toSeconds()) + " ago)")
                .orElse("");
        return Notice.error(
                doubt.title,
                sentence(doubt.reason) + " Pushes and deletions fail without a quorum. This data may be out of date"
                        + confirmed + ".");
    }

    private static Notice notice(Alarm alarm) {
        return Notice.error(
                alarm.kind() + " on " + alarm.member() + " since " + DisplayFormat.second(alarm.since()) + ":",
                sentence(alarm.detail()));
    }

    private static String sentence(String text) {
        String upper = text.isEmpty() ? text : text.substring(0, 1).toUpperCase(Locale.ROOT) + text.substring(1);
        return upper.endsWith(".") ? upper : upper + ".";
    }

    private static String theme(Context ctx) {
        for (HttpCookie cookie : Request.getCookies(Requests.sent(ctx))) {
            if (cookie.getName().equals(THEME) && List.of("light", "dark").contains(cookie.getValue())) {
                return cookie.getValue();
            }
        }
        return "auto";
    }
}
