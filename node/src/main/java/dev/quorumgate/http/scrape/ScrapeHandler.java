package dev.quorumgate.http.scrape;

import dev.quorumgate.cluster.log.ReadUnavailableException;
import dev.quorumgate.cluster.log.StateReader;
import dev.quorumgate.common.concurrent.Futures;
import dev.quorumgate.config.NodeConfig;
import dev.quorumgate.gateway.request.AccessControl;
import dev.quorumgate.gateway.request.RefusalReason;
import dev.quorumgate.gateway.request.RequestException;
import dev.quorumgate.gateway.scrape.Compression;
import dev.quorumgate.gateway.scrape.Scrape;
import dev.quorumgate.gateway.scrape.ScrapeCache;
import dev.quorumgate.gateway.telemetry.NodeMetrics;
import dev.quorumgate.http.server.LocalPermissions;
import dev.quorumgate.http.server.PlainResponse;
import dev.quorumgate.http.server.QueryString;
import dev.quorumgate.http.server.ReadMemoryBudget;
import dev.quorumgate.http.server.Requests;
import dev.quorumgate.http.server.ResponseLimiter;
import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.metrics.write.ExpositionFormat;
import dev.quorumgate.state.rules.Permission;
import dev.quorumgate.state.rules.Permissions;
import dev.quorumgate.state.view.StateView;
import io.javalin.http.Context;
import io.javalin.http.Handler;
import jakarta.servlet.http.HttpServletResponse;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Serves GET and HEAD scrapes from a linearizable state view. If no quorum confirms the view, serves the last confirmed
 * view for up to {@code --scrape.max-staleness}, and marks the response as stale.
 */
public final class ScrapeHandler implements Handler {
    private static final double NANOS_PER_SECOND = 1e9;
    private static final String COLLECT = "collect[]";
    private static final String PUSHED = "pushed";
    private static final String NODE = "node";
    private static final String JOBS = "jobs";
    private static final int BUFFER_BYTES = 64 << 10;
    private static final long STALE_AFTER_MILLIS = 1000;
    /**
     * The maximum number of concurrent scrapes of node metrics alone. The limit is separate, so that other scrapes
     * cannot lock out an operator.
     */
    private static final int NODE_SCRAPES_MAX = 20;

    private final StateReader reader;
    private final LocalPermissions localPermissions;
    private final NodeMetrics metrics;
    private final String nodeName;
    private final NodeConfig.Web web;
    private final Duration maxStaleness;
    private final ResponseLimiter limiter;
    private final ReadMemoryBudget memory;
    private final ResponseLimiter nodeLimiter =
            new ResponseLimiter(NODE_SCRAPES_MAX, ResponseLimiter.DEFAULT_LAG_MAX, "scrapes");

    /**
     * Creates the handler.
     *
     * @param maxStaleness how long the last confirmed state view may be served without a quorum
     * @param limiter limits concurrent responses that contain pushed metrics
     */
    public ScrapeHandler(
            StateReader reader,
            LocalPermissions localPermissions,
            NodeMetrics metrics,
            String nodeName,
            NodeConfig.Web web,
            Duration maxStaleness,
            ResponseLimiter limiter,
            ReadMemoryBudget memory) {
        this.memory = memory;
        this.limiter = limiter;
        this.reader = reader;
        this.localPermissions = localPermissions;
        this.metrics = metrics;
        this.nodeName = nodeName;
        this.web = web;
        this.maxStaleness = maxStaleness;
    }

    @Override
    public void handle(Context ctx) {
        Set<String> sections = parseSections(ctx.queryString());
        ctx.future(() -> scrape(ctx, sections));
    }

    private CompletableFuture<Void> scrape(Context ctx, Set<String> sections) {
        long startNanos = System.nanoTime();
        if (sections.equals(Set.of(NODE))) {
            // Node metrics are not replicated, and operators need them most when there is no quorum.
            if (!Requests.userNames(ctx).isEmpty()
                    && !reader.latestView().byKey().isEmpty()) {
                localPermissions.require(ctx); // they name jobs, which access rules later in the log may hide
            }
            return CompletableFuture.runAsync(
                    () -> PlainResponse.runUnchecked(() -> authorizeAndSend(ctx, sections, reader.latestView(), false)),
                    Requests.threadPool(ctx));
        }
        return readView()
                .handleAsync(
                        (view, failure) -> {
                            PlainResponse.runUnchecked(() -> respond(ctx, sections, startNanos, view, failure));
                            return null;
                        },
                        Requests.threadPool(ctx));
    }

    private CompletableFuture<StateView> readView() {
        CompletableFuture<StateView> view = reader.readLinearizable();
        // A stale response is useful only if it arrives quickly.
        return maxStaleness.isZero() ? view : view.orTimeout(STALE_AFTER_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void respond(
            Context ctx, Set<String> sections, long startNanos, @Nullable StateView view, @Nullable Throwable failure)
            throws IOException {
        metrics.observeScrapeWait((System.nanoTime() - startNanos) / NANOS_PER_SECOND);
        if (view != null) {
            metrics.recordScrape(NodeMetrics.ScrapeResult.CURRENT);
            authorizeAndSend(ctx, sections, view, false);
            return;
        }
        StateView latest = reader.latestView();
        if (latest.isLoaded() && canServeStale()) {
            metrics.recordScrape(NodeMetrics.ScrapeResult.STALE);
            authorizeAndSend(ctx, sections, latest, true);
        } else {
            metrics.recordScrape(NodeMetrics.ScrapeResult.REFUSED);
            PlainResponse.sendError(ctx, 503, describeReadFailure(failure));
        }
    }

    /**
     * Checks the client's permissions, acquires a response slot and sends the scrape. Node metrics name jobs and count
     * all groups, so they require permission to scrape every group. Other clients get the metrics of their permitted
     * jobs instead.
     */
    private void authorizeAndSend(Context ctx, Set<String> sections, StateView view, boolean stale) throws IOException {
        Permissions permissions = Requests.permissions(ctx, view);
        boolean isNodeOnly = sections.equals(Set.of(NODE));
        AccessControl.rejectIfDenied(
                isNodeOnly
                        ? permissions.checkForAllGroups(Permission.SCRAPE)
                        : permissions.checkForAnyGroup(Permission.SCRAPE));
        try (ResponseLimiter.Slot slot = (isNodeOnly ? nodeLimiter : limiter).acquire(ctx)) {
            memory.runRetainingView(
                    view,
                    slot::abort,
                    () -> sendMetrics(
                            ctx,
                            permissions.isAllowedForAll(Permission.SCRAPE)
                                    ? sections
                                    : sections.stream()
                                            .map(each -> each.equals(NODE) ? JOBS : each)
                                            .collect(Collectors.toSet()),
                            view.filterByPermission(permissions, Permission.SCRAPE),
                            stale,
                            new BufferedOutputStream(slot.outputStream(), BUFFER_BYTES)));
        }
    }

    private void sendMetrics(Context ctx, Set<String> sections, StateView view, boolean stale, OutputStream out)
            throws IOException {
        long startNanos = System.nanoTime();
        ExpositionFormat format = ExpositionFormat.negotiate(Requests.header(ctx, "Accept"));
        Compression compression = AcceptEncoding.negotiate(Requests.header(ctx, "Accept-Encoding"));
        List<MetricFamily> nodeFamilies = new ArrayList<>();
        if (sections.contains(NODE)) {
            nodeFamilies.addAll(metrics.collect());
            nodeFamilies.add(metrics.buildWebInfoGauge(Requests.baseUrl(ctx, web)));
        } else if (sections.contains(JOBS)) {
            nodeFamilies.addAll(metrics.collectJobMetrics(view, Requests.permissions(ctx, view)));
            nodeFamilies.add(metrics.buildWebInfoGauge(Requests.baseUrl(ctx, web)));
        }
        if (sections.contains(NODE) || stale) {
            nodeFamilies.add(metrics.buildStalenessGauge(stale));
        }
        Scrape scrape = sections.contains(PUSHED)
                ? new Scrape(view, nodeFamilies, format, memory.cache())
                : new Scrape(StateView.EMPTY, nodeFamilies, format, new ScrapeCache(0));
        HttpServletResponse response = ctx.res();
        response.setStatus(200);
        response.setContentType(scrape.format().contentType());
        response.setHeader("Vary", "Accept, Accept-Encoding");
        response.setHeader("Quorumgate-Node", nodeName);
        response.setHeader(
                "Quorumgate-Applied-Index", Long.toString(view.position().appliedIndex()));
        response.setHeader(
                "Quorumgate-State-Hash",
                HexFormat.of().toHexDigits(view.position().comparableHash()));
        if (stale) {
            response.setHeader("Quorumgate-Stale", "1");
        }
        if (compression != Compression.IDENTITY) {
            response.setHeader("Content-Encoding", compression.name().toLowerCase(Locale.ROOT));
        }
        if (Requests.isHead(ctx)) {
            out.flush(); // avoids Content-Length: 0
            return;
        }
        scrape.write(compression, out);
        out.flush();
        metrics.observeScrapeWrite((System.nanoTime() - startNanos) / NANOS_PER_SECOND, scrape.hiddenFamilyCount());
    }

    private boolean canServeStale() {
        return !maxStaleness.isZero()
                && reader.timeSinceConfirmedRead()
                        .filter(age -> age.compareTo(maxStaleness) <= 0)
                        .isPresent();
    }

    private String describeReadFailure(@Nullable Throwable failure) {
        Throwable cause = failure == null ? null : Futures.unwrap(failure);
        if (cause instanceof ReadUnavailableException) {
            return String.valueOf(cause.getMessage());
        }
        if (cause instanceof TimeoutException) {
            return "no majority confirmed in " + STALE_AFTER_MILLIS + " ms that this node is up to date; "
                    + reader.timeSinceConfirmedRead()
                            .map(age -> "the last confirmation was " + age.toSeconds()
                                    + " s ago, which is more than --scrape.max-staleness allows")
                            .orElse("there has been no confirmation since the node started");
        }
        throw new IllegalStateException("a read failed unexpectedly", failure);
    }

    private static Set<String> parseSections(@Nullable String query) {
        List<String> requested = query == null ? List.of() : QueryString.parseValues(query, COLLECT);
        if (requested.isEmpty()) {
            return Set.of(PUSHED, NODE);
        }
        for (String section : requested) {
            if (!section.equals(PUSHED) && !section.equals(NODE) && !section.equals(JOBS)) {
                throw new RequestException(
                        RefusalReason.MALFORMED,
                        "unknown " + COLLECT + " value \"" + section + "\"; expected \"pushed\", \"node\" or \"jobs\"");
            }
        }
        return new TreeSet<>(requested);
    }
}
