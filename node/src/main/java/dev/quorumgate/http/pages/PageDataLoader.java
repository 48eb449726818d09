package dev.quorumgate.http.pages;

import dev.quorumgate.cluster.health.Readiness;
import dev.quorumgate.cluster.log.ReadUnavailableException;
import dev.quorumgate.cluster.log.StateReader;
import dev.quorumgate.cluster.model.Alarm;
import dev.quorumgate.cluster.model.NodeReport;
import dev.quorumgate.cluster.model.RaftStatus;
import dev.quorumgate.common.concurrent.Futures;
import dev.quorumgate.config.NodeConfig;
import dev.quorumgate.gateway.jobs.JobEvaluators;
import dev.quorumgate.gateway.request.AccessControl;
import dev.quorumgate.gateway.telemetry.ClusterInfo;
import dev.quorumgate.http.pages.view.DisplayFormat;
import dev.quorumgate.http.pages.view.HealthSummary;
import dev.quorumgate.http.pages.view.Notice;
import dev.quorumgate.http.pages.view.PageData;
import dev.quorumgate.http.pages.view.PageLayout;
import dev.quorumgate.http.server.LocalPermissions;
import dev.quorumgate.http.server.Requests;
import dev.quorumgate.state.rules.Grant;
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
    private static final String THEME_COOKIE = "quorumgate-theme";

    private final String nodeName;
    private final StateReader reader;
    private final JobEvaluators evaluators;
    private final Readiness readiness;
    private final ClusterInfo cluster;
    private final NodeConfig.Web web;
    private final LocalPermissions localPermissions;

    public PageDataLoader(
            String nodeName,
            StateReader reader,
            JobEvaluators evaluators,
            Readiness readiness,
            ClusterInfo cluster,
            NodeConfig.Web web) {
        this.nodeName = nodeName;
        this.reader = reader;
        this.evaluators = evaluators;
        this.readiness = readiness;
        this.cluster = cluster;
        this.web = web;
        this.localPermissions = new LocalPermissions(reader, readiness, cluster);
    }

    /** The reason why a page's data may be stale, as a short title and a full sentence. */
    record StalenessWarning(String title, String reason) {
        static StalenessWarning noQuorum(String reason) {
            return new StalenessWarning("The cluster has no quorum.", reason);
        }
    }

    /**
     * The data loaded for a page.
     *
     * @param stalenessWarning the reason why the data may be stale, or empty if it includes every previously
     *     acknowledged write
     */
    record LoadedData(PageData data, Optional<StalenessWarning> stalenessWarning) {
        StateView stateView() {
            return data.stateView();
        }

        boolean isUpToDate() {
            return stalenessWarning.isEmpty();
        }

        /** Returns whether this node follows a leader. A diverged node does so without confirming any read. */
        boolean isInTouchWithLeader(NodeReport localReport) {
            return isUpToDate()
                    || (localReport.isDiverged() && localReport.leader().isPresent());
        }
    }

    /** A state view, and the client's permissions unless this node does not know them. */
    private record ReadResult(
            StateView stateView, Optional<Permissions> permissions, Optional<StalenessWarning> stalenessWarning) {}

    /**
     * Loads the member reports and a state view, which is stale if a linearizable read fails or times out. The returned
     * supplier filters both by the client's permissions. Filtering is expensive, so it is deferred until the request
     * has a rendering permit.
     *
     * @param job the only job that the page shows, or an empty string
     */
    CompletableFuture<Supplier<LoadedData>> load(Context ctx, String job) {
        return readStateView(ctx).thenCombine(cluster.pollMembers().get(), (read, members) -> () -> {
            // While the permissions are unknown, a page shows only its notices.
            Permissions permissions = read.permissions.orElse(Permissions.NONE);
            AccessControl.rejectIfDenied(read.permissions.flatMap(known -> known.checkForAnyGroup(Permission.SCRAPE)));
            StateView stateView = read.stateView.filterByPermission(permissions, Permission.SCRAPE, job);
            return new LoadedData(
                    PageData.of(
                            evaluators.forQuery(stateView, permissions, Instant.now()),
                            AccessControl.filterByPermission(permissions, members)),
                    read.stalenessWarning);
        });
    }

    private CompletableFuture<ReadResult> readStateView(Context ctx) {
        if (cluster.status().get().flatMap(RaftStatus::leader).isEmpty()) {
            return CompletableFuture.completedFuture(
                    readStaleView(ctx, StalenessWarning.noQuorum("This node has no leader.")));
        }
        return reader.readLinearizable()
                .thenApply(stateView ->
                        new ReadResult(stateView, Optional.of(Requests.permissions(ctx, stateView)), Optional.empty()))
                .orTimeout(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .exceptionally(failure -> readStaleView(ctx, toStalenessWarning(Futures.unwrap(failure))));
    }

    private static StalenessWarning toStalenessWarning(Throwable cause) {
        if (cause instanceof TimeoutException) {
            // The other members may be unreachable, or this node may be lagging.
            return new StalenessWarning(
                    "Not confirmed.",
                    "A quorum did not confirm within " + TIMEOUT.toMillis() + " ms that this node is up to date.");
        }
        if (!(cause instanceof ReadUnavailableException)) {
            logger.error("a read for a web page failed unexpectedly", cause);
        }
        return StalenessWarning.noQuorum(String.valueOf(cause.getMessage()));
    }

    private ReadResult readStaleView(Context ctx, StalenessWarning staleness) {
        StateView view = reader.latestView();
        return new ReadResult(
                view,
                localPermissions.find(ctx),
                Optional.of(
                        view.isLoaded()
                                ? staleness
                                : new StalenessWarning(
                                        staleness.title(),
                                        staleness.reason() + " This node has not loaded its groups yet.")));
    }

    /** Builds a page layout that shows only this node's alarms. */
    PageLayout buildLayout(Context ctx, PageLayout.Tab tab, LoadedData loaded) {
        NodeReport localReport = cluster.localReport().get();
        return buildLayout(ctx, tab, loaded, localReport, localReport.alarms(), localReport.pushRejectionReason());
    }

    /**
     * Builds a page layout that shows the given alarms.
     *
     * @param alarms the alarms to show, which may include alarms of other members
     * @param refusalReason the reason why pushes are rejected, or empty if none is known
     */
    PageLayout buildLayout(
            Context ctx,
            PageLayout.Tab tab,
            LoadedData loaded,
            NodeReport localReport,
            List<Alarm> alarms,
            Optional<String> refusalReason) {
        List<Notice> notices = new ArrayList<>();

        readiness.fatalError().ifPresent(reason -> notices.add(Notice.error("This node is broken.", reason)));
        notices.addAll(buildStalenessNotices(loaded));
        if (loaded.isUpToDate()) {
            refusalReason
                    .or(() -> cluster.pushesRefused().getAsBoolean()
                            ? Optional.of("a disk is nearly full; the Cluster page shows which one")
                            : Optional.empty())
                    .ifPresent(reason -> notices.add(Notice.error("Pushes are rejected:", formatAsSentence(reason))));
        }
        // An alarm may quote a configuration file, which names all teams.
        boolean isAdmin = loaded.data.permissions().isAllowedForAll(Permission.ADMIN);
        alarms.forEach(alarm -> notices.add(toNotice(alarm, isAdmin)));
        return new PageLayout(
                tab,
                nodeName,
                DisplayFormat.formatRole(localReport.role()) + (localReport.isDrained() ? ", drained" : ""),
                readThemeCookie(ctx),
                Requests.baseUrl(ctx, web),
                web.prometheusUrl(),
                HealthSummary.of(loaded.data.members(), loaded.isInTouchWithLeader(localReport)),
                loaded.data.now(),
                notices,
                Requests.permissions(ctx, loaded.stateView()),
                loaded.isUpToDate(),
                Grant.isIdentified(Requests.userNames(ctx)),
                Requests.userNames(ctx).equals(Grant.UNAUTHENTICATED));
    }

    /** Returns the notices that warn that this node is not ready or that the page may be stale. */
    private List<Notice> buildStalenessNotices(LoadedData loaded) {
        List<Notice> notices = new ArrayList<>();
        readiness
                .notReadyReason()
                .ifPresent(reason -> notices.add(Notice.warning(
                        "Not ready.",
                        formatAsSentence(reason)
                                + (loaded.isUpToDate()
                                        ? " This page is current."
                                        : " This page may be out of date."))));
        // Startup and shutdown do not indicate a loss of quorum, but a drained node may have lost its quorum as well.
        if (notices.isEmpty() || readiness.isDrained()) {
            loaded.stalenessWarning.map(this::toNotice).ifPresent(notices::add);
        }
        return notices;
    }

    private Notice toNotice(StalenessWarning staleness) {
        String lastConfirmed = reader.timeSinceConfirmedRead()
                .map(age -> " (last confirmed " + DisplayFormat.formatDuration(age.toSeconds()) + " ago)")
                .orElse("");
        return Notice.error(
                staleness.title,
                formatAsSentence(staleness.reason)
                        + " Pushes and deletions fail without a quorum. This data may be out of date" + lastConfirmed
                        + ".");
    }

    private static Notice toNotice(Alarm alarm, boolean isAdmin) {
        return Notice.error(
                alarm.kind() + " on " + alarm.member() + " since " + DisplayFormat.formatTimeToSecond(alarm.since())
                        + ":",
                isAdmin
                        ? formatAsSentence(alarm.detail())
                        : (alarm.kind() == Alarm.Kind.BAD_CONFIG
                                        ? "The Rules page shows any error in a rules file. "
                                        : "")
                                + "For the details, run: quorumgate alarm list");
    }

    private static String formatAsSentence(String text) {
        String capitalized = text.isEmpty() ? text : text.substring(0, 1).toUpperCase(Locale.ROOT) + text.substring(1);
        return capitalized.endsWith(".") ? capitalized : capitalized + ".";
    }

    private static String readThemeCookie(Context ctx) {
        for (HttpCookie cookie : Request.getCookies(Requests.originalRequest(ctx))) {
            if (cookie.getName().equals(THEME_COOKIE)
                    && List.of("light", "dark").contains(cookie.getValue())) {
                return cookie.getValue();
            }
        }
        return "auto";
    }
}
