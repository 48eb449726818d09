package dev.quorumgate.gateway.telemetry;

import dev.quorumgate.cluster.model.Alarm;
import dev.quorumgate.cluster.model.NodeReport;
import dev.quorumgate.cluster.model.RaftStatus;
import dev.quorumgate.cluster.model.ReplicationStatistics;
import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.state.view.Groups;
import io.prometheus.metrics.core.metrics.Counter;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.core.metrics.Info;
import io.prometheus.metrics.core.metrics.Summary;
import io.prometheus.metrics.instrumentation.jvm.JvmMetrics;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;

/**
 * The metrics of a node about itself. Those of the Pushgateway have the same names, labels and HELP texts, with {@code jvm_*}
 * instead of {@code go_*}. Thread-safe.
 */
public final class NodeMetrics {
    private static final List<String> REFUSALS = List.of(
            "malformed",
            "inconsistent",
            "limit",
            "timeout",
            "unavailable",
            "abandoned",
            "unknown",
            "no_space",
            "forbidden");

    private static final double NANOS_PER_SECOND = 1e9;
    public static final int OVERDUE_JOBS_MAX = 1000;

    private final PrometheusRegistry registry = new PrometheusRegistry();
    private final OwnFamilies families;
    private final Counter requests;
    private final PushSummary pushDuration;
    private final PushSummary pushSize;
    private final Counter refusedPushes;
    private final Counter failedLogins = Counter.builder()
            .name("quorumgate_auth_failures_total")
            .help("Requests whose password was wrong, or was not checked because of too many guesses.")
            .register(registry);
    private final Summary scrapeWait;
    private final Summary scrapeWrite;
    private final Counter scrapes;
    private final Counter hiddenFamilyCount;

    /** The result of a scrape of pushed metrics. */
    public enum ScrapeResult {
        CURRENT,
        STALE,
        REFUSED
    }

    /** The values of the gauges for the store. */
    public record StoreStatistics(long groups, long series, long familyNames, long withheldFamilies, long trashBytes) {}

    /**
     * Creates the metrics of this node.
     *
     * @param instance label for each metric, which distinguishes the nodes
     */
    public NodeMetrics(BuildInfo build, Optional<String> instance) {
        this.families = new OwnFamilies(instance.map(name -> new Label("instance", name)));
        JvmMetrics.builder().register(registry);
        registerBuildInfo(build);
        requests = Counter.builder()
                .name("pushgateway_http_requests_total")
                .help("Total HTTP requests processed by the Pushgateway, excluding scrapes.")
                .labelNames("code", "handler", "method")
                .register(registry);
        pushDuration = pushSummary(
                "pushgateway_http_push_duration_seconds",
                "HTTP request duration for pushes to the Pushgateway.",
                NANOS_PER_SECOND);
        pushSize =
                pushSummary("pushgateway_http_push_size_bytes", "HTTP request size for pushes to the Pushgateway.", 1);
        refusedPushes = Counter.builder()
                .name("quorumgate_pushes_refused_total")
                .help("Pushes that were not stored, by reason.")
                .labelNames("reason")
                .register(registry);
        // An alert can notice the first refusal only if the counter existed with 0 before.
        REFUSALS.forEach(refusedPushes::initLabelValues);
        scrapeWait = Summary.builder()
                .name("quorumgate_scrape_wait_seconds")
                .help("Time until a majority confirmed that the view of a scrape is current.")
                .quantile(0.5)
                .quantile(0.99)
                .register(registry);
        scrapeWrite = Summary.builder()
                .name("quorumgate_scrape_write_seconds")
                .help("Time to render and write a scrape.")
                .quantile(0.5)
                .quantile(0.99)
                .register(registry);
        scrapes = Counter.builder()
                .name("quorumgate_scrapes_total")
                .help("Scrapes of pushed metrics by result: current, stale, or refused without a majority.")
                .labelNames("result")
                .register(registry);
        for (ScrapeResult result : ScrapeResult.values()) {
            scrapes.initLabelValues(lowerCase(result.name()));
        }
        hiddenFamilyCount = Counter.builder()
                .name("quorumgate_scrape_hidden_families_total")
                .help(
                        "Metric families that a scrape left out, completely or in part: those of the node if a pushed one has"
                                + " the same name and another type, and those that escaping made equal to others.")
                .register(registry);
    }

    /** Adds the state and the counters of replication, as soon as they exist. */
    public void showReplication(
            Supplier<Optional<RaftStatus>> status, Supplier<Optional<ReplicationStatistics>> statistics) {
        new ReplicationMetrics(registry, statistics).register();
        gauge(
                "quorumgate_raft_is_leader",
                "1 on the leader.",
                status,
                now -> now.role() == RaftStatus.Role.LEADER ? 1 : 0);
        gauge(
                "quorumgate_raft_has_leader",
                "1 while this node knows a leader.",
                status,
                now -> now.leader().isPresent() ? 1 : 0);
        gauge("quorumgate_raft_term", "Raft term of this node.", status, RaftStatus::term);
        gauge(
                "quorumgate_raft_commit_index",
                "Highest log index that this node knows to be on a majority.",
                status,
                RaftStatus::commitIndex);
        gauge(
                "quorumgate_raft_applied_index",
                "Highest log index that this node has applied.",
                status,
                RaftStatus::appliedIndex);
        gauge(
                "quorumgate_raft_snapshot_index",
                "Log index of the newest snapshot of this node; -1 without one.",
                status,
                RaftStatus::snapshotIndex);
        gauge(
                "quorumgate_raft_voters",
                "Members with a vote.",
                status,
                now -> now.members().voters().size());
        GaugeWithCallback.builder()
                .name("quorumgate_raft_tolerance")
                .help("On the leader: how many more voters may fail before the majority is lost. Voters that have not"
                        + " answered for 10 s count as failed.")
                .callback(callback -> status.get()
                        .flatMap(now -> statistics.get().flatMap(done -> FaultTolerance.of(now, done.followers())))
                        .ifPresent(callback::call))
                .register(registry);
    }

    /** Adds the alarms, and the disk space once it is known. */
    public void showAlarms(Supplier<List<Alarm>> alarms, Supplier<Optional<NodeReport.Disk>> disk) {
        new AlarmMetrics(registry).register(alarms, disk);
    }

    /** Adds the expiry times of certificates, by their use. */
    public void showCertificates(Supplier<Map<String, Instant>> ends) {
        GaugeWithCallback.builder()
                .name("quorumgate_certificate_expiry_timestamp_seconds")
                .help("Unix time when the certificate for clients, nodes or operators expires.")
                .labelNames("use")
                .callback(callback ->
                        ends.get().forEach((use, end) -> callback.call((double) end.getEpochSecond(), use)))
                .register(registry);
    }

    /** Adds the size of the store. */
    public void showStore(Supplier<StoreStatistics> statistics) {
        Supplier<Optional<StoreStatistics>> present = () -> Optional.of(statistics.get());
        gauge("quorumgate_store_groups", "Stored groups.", present, StoreStatistics::groups);
        gauge(
                "quorumgate_store_series",
                "Stored series, including the two time series of each group.",
                present,
                StoreStatistics::series);
        gauge("quorumgate_store_families", "Stored metric names.", present, StoreStatistics::familyNames);
        gauge(
                "quorumgate_store_withheld_families",
                "Stored families that scrapes leave out, because they contradict earlier ones. Only after pushes"
                        + " without the consistency check.",
                present,
                StoreStatistics::withheldFamilies);
        gauge(
                "quorumgate_store_trash_bytes",
                "Estimated size of the deleted groups that are kept to be restored.",
                present,
                StoreStatistics::trashBytes);
    }

    public RuleMetrics showRules(Supplier<Groups> latest) {
        return new RuleMetrics(registry, latest);
    }

    /** Adds the overdue jobs. Their label is not {@code job}, so that queries for the metrics of a job find nothing new. */
    public void showOverdueJobs(Supplier<SortedMap<String, Duration>> overdue) {
        GaugeWithCallback.builder()
                .name("quorumgate_job_overdue_seconds")
                .help("Time since a job should have pushed, by its usual interval. Only for overdue jobs: at most "
                        + OVERDUE_JOBS_MAX + ", those that became overdue last.")
                .labelNames("pushed_job")
                .callback(callback -> overdue.get().entrySet().stream()
                        .sorted(Map.Entry.comparingByValue())
                        .limit(OVERDUE_JOBS_MAX)
                        .forEach(job -> callback.call(job.getValue().toMillis() / 1e3, job.getKey())))
                .register(registry);
    }

    /** Counts an answered request. {@code handler} is a name of the Pushgateway, {@code method} may be in any case. */
    public void countRequest(int code, String handler, String method) {
        requests.labelValues(Integer.toString(code), handler, lowerCase(method)).inc();
    }

    /** Records a push. {@code bytes} is the size of the whole request, as in the Pushgateway. */
    public void observePush(String method, long nanos, long bytes) {
        String label = lowerCase(method);
        pushDuration.observe(label, nanos);
        pushSize.observe(label, bytes);
    }

    /** Counts a push that was not stored. {@code reason} is one of a few words. */
    public void countRefusedPush(String reason) {
        refusedPushes.labelValues(reason).inc();
    }

    public void countFailedLogin() {
        failedLogins.inc();
    }

    public void countScrape(ScrapeResult result) {
        scrapes.labelValues(lowerCase(result.name())).inc();
    }

    public void observeScrapeWait(double seconds) {
        scrapeWait.observe(seconds);
    }

    /** Records the time of a written scrape, and the number of families that were left out. */
    public void observeScrapeWrite(double seconds, int hiddenFamilies) {
        scrapeWrite.observe(seconds);
        hiddenFamilyCount.inc(hiddenFamilies);
    }

    /** Returns the current metrics of the node. */
    public List<MetricFamily> collect() {
        return families.of(registry.scrape());
    }

    /** Returns the metric that tells whether a scrape was confirmed by a majority. */
    public MetricFamily staleMark(boolean isStale) {
        return families.gauge(
                "quorumgate_scrape_stale",
                "1 in a scrape that no majority has confirmed to be current.",
                isStale ? 1 : 0);
    }

    private PushSummary pushSummary(String name, String help, double stepsPerUnit) {
        PushSummary summary = new PushSummary(name, help, stepsPerUnit, System::nanoTime);
        registry.register(summary);
        return summary;
    }

    private <T> void gauge(String name, String help, Supplier<Optional<T>> source, ToDoubleFunction<T> value) {
        GaugeWithCallback.builder()
                .name(name)
                .help(help)
                .callback(callback -> source.get().ifPresent(now -> callback.call(value.applyAsDouble(now))))
                .register(registry);
    }

    private void registerBuildInfo(BuildInfo build) {
        Info.builder()
                .name("pushgateway_build_info")
                .help("A metric with a constant '1' value labeled by version, revision, branch, goversion from which"
                        + " pushgateway was built, and the goos and goarch for the build.")
                .labelNames("branch", "goarch", "goos", "goversion", "revision", "tags", "version")
                .register(registry)
                .addLabelValues(
                        build.branch(),
                        build.architecture(),
                        build.operatingSystem(),
                        build.javaVersion(),
                        build.revision(),
                        BuildInfo.UNKNOWN,
                        build.version());
        Info.builder()
                .name("quorumgate_build_info")
                .help(
                        "A metric with a constant '1' value labeled by the version of Quorumgate and of the Java that runs"
                                + " it.")
                .labelNames("java", "version")
                .register(registry)
                .addLabelValues(build.javaVersion(), build.version());
    }

    private static String lowerCase(String method) {
        return method.toLowerCase(Locale.ROOT);
    }
}
