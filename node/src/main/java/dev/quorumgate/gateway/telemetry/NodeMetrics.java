package dev.quorumgate.gateway.telemetry;

import dev.quorumgate.cluster.alarms.HeapUsage;
import dev.quorumgate.cluster.model.Alarm;
import dev.quorumgate.cluster.model.ClusterView;
import dev.quorumgate.cluster.model.NodeReport;
import dev.quorumgate.cluster.model.RaftStatus;
import dev.quorumgate.cluster.model.ReplicationStatistics;
import dev.quorumgate.cluster.reports.MemberReports;
import dev.quorumgate.gateway.jobs.JobEvaluators;
import dev.quorumgate.gateway.jobs.JobProblems;
import dev.quorumgate.gateway.request.RefusalReason;
import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.state.command.TableQuota;
import dev.quorumgate.state.rules.Permissions;
import dev.quorumgate.state.rules.StoreLimits;
import dev.quorumgate.state.view.StateView;
import dev.quorumgate.storage.directory.NodeId;
import io.prometheus.metrics.core.metrics.Counter;
import io.prometheus.metrics.core.metrics.CounterWithCallback;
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
import java.util.function.BiFunction;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;

/**
 * The registry of a node's own metrics. Metrics that the Pushgateway also has keep their names, labels and HELP
 * strings, except that {@code jvm_*} replaces {@code go_*}. Thread-safe.
 */
public final class NodeMetrics {
    private static final double NANOS_PER_SECOND = 1e9;

    private final PrometheusRegistry registry = new PrometheusRegistry();
    private final OtlpMetrics otlpMetrics = new OtlpMetrics(registry);
    private final MetricSnapshotConverter converter;
    private final Counter requests;
    private final PushSummary pushDuration;
    private final PushSummary pushSize;
    private final RefusalMetrics refusals = new RefusalMetrics(registry);
    private final Counter failedLogins = Counter.builder()
            .name("quorumgate_auth_failures_total")
            .help("Requests whose password was wrong, or was not checked because of too many failed attempts.")
            .register(registry);
    private final OutdatedLogins outdatedLogins = new OutdatedLogins(registry);
    private final Summary scrapeWait;
    private final Summary scrapeWrite;
    private final Counter scrapes;
    private final Counter hiddenFamilyCount;
    private volatile BiFunction<StateView, Permissions, List<MetricFamily>> jobMetrics =
            (view, permissions) -> List.of();

    /** The result of a scrape of pushed metrics. */
    public enum ScrapeResult {
        CURRENT,
        STALE,
        REFUSED
    }

    /**
     * Creates the metrics of this node.
     *
     * @param instance the value of the {@code instance} label that is added to every metric to distinguish nodes, or
     *     empty for no label
     */
    public NodeMetrics(BuildInfo build, Optional<String> instance) {
        this.converter = new MetricSnapshotConverter(instance.map(name -> new Label("instance", name)));
        JvmMetrics.builder().register(registry);
        registerBuildInfo(build);
        requests = Counter.builder()
                .name("pushgateway_http_requests_total")
                .help("Total HTTP requests processed by the Pushgateway, excluding scrapes.")
                .labelNames("code", "handler", "method")
                .register(registry);
        pushDuration = registerPushSummary(
                "pushgateway_http_push_duration_seconds",
                "HTTP request duration for pushes to the Pushgateway.",
                NANOS_PER_SECOND);
        pushSize = registerPushSummary(
                "pushgateway_http_push_size_bytes", "HTTP request size for pushes to the Pushgateway.", 1);
        scrapeWait = Summary.builder()
                .name("quorumgate_scrape_wait_seconds")
                .help(
                        "Time that a scrape waited for a quorum to confirm that the data is up to date, whether or not it was confirmed.")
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
                .help("Scrapes of pushed metrics by result: current, stale, or refused (no quorum).")
                .labelNames("result")
                .register(registry);
        for (ScrapeResult result : ScrapeResult.values()) {
            scrapes.initLabelValues(toLowerCase(result.name()));
        }
        hiddenFamilyCount = Counter.builder()
                .name("quorumgate_scrape_hidden_families_total")
                .help(
                        "Metric families omitted from a scrape, completely or in part: node metrics that conflict with a pushed metric of the same name and a different type, and metrics whose names collide after escaping.")
                .register(registry);
    }

    /** Registers the Raft status and replication metrics, which are absent until replication has started. */
    public void registerReplicationMetrics(
            Supplier<Optional<RaftStatus>> status, Supplier<Optional<ReplicationStatistics>> statistics) {
        new ReplicationMetrics(registry, statistics).register();
        registerGauge(
                "quorumgate_raft_is_leader",
                "1 if this node is the leader.",
                status,
                current -> current.role() == RaftStatus.Role.LEADER ? 1 : 0);
        registerGauge(
                "quorumgate_raft_has_leader",
                "1 if this node has a known leader.",
                status,
                current -> current.leader().isPresent() ? 1 : 0);
        registerGauge("quorumgate_raft_term", "Raft term of this node.", status, RaftStatus::term);
        registerGauge(
                "quorumgate_raft_commit_index",
                "Highest log index that this node knows to be committed.",
                status,
                RaftStatus::commitIndex);
        registerGauge(
                "quorumgate_raft_applied_index",
                "Highest log index that this node has applied.",
                status,
                RaftStatus::appliedIndex);
        registerGauge(
                "quorumgate_raft_snapshot_index",
                "Log index of this node's latest snapshot; -1 if there is none.",
                status,
                RaftStatus::snapshotIndex);
        registerGauge(
                "quorumgate_raft_voters",
                "Number of voting members.",
                status,
                current -> current.members().voters().size());
        registerGauge(
                "quorumgate_raft_non_voters",
                "Number of non-voting members.",
                status,
                current -> current.members().nonVoters().size());
    }

    /** Registers the metrics about the members' health, which only the leader exposes. */
    public void registerMemberHealthMetrics(Supplier<Optional<ClusterView>> viewIfLeader) {
        MemberHealthMetrics.register(registry, viewIfLeader);
    }

    /** Registers metrics that show which members respond to this node while it has no known leader. */
    public void registerLeaderlessMetrics(NodeId self, Supplier<Optional<RaftStatus>> status, MemberReports reports) {
        LeaderlessMetrics.register(registry, self, status, reports);
    }

    /** Registers the alarm and disk space metrics. Disk space is absent until it has been measured. */
    public void registerAlarmMetrics(Supplier<List<Alarm>> alarms, Supplier<Optional<NodeReport.Disk>> disk) {
        new AlarmMetrics(registry).register(alarms, disk);
    }

    /** Registers a gauge of certificate expiry times, labeled by each certificate's purpose. */
    public void registerCertificateExpiry(Supplier<Map<String, Instant>> expiryTimes) {
        GaugeWithCallback.builder()
                .name("quorumgate_certificate_expiry_timestamp_seconds")
                .help("Unix time when the certificate for clients, nodes or operators expires.")
                .labelNames("use")
                .callback(callback -> expiryTimes
                        .get()
                        .forEach((use, expiry) -> callback.call((double) expiry.getEpochSecond(), use)))
                .register(registry);
    }

    /** Registers gauges for the number of stored groups, series and families, and for the trash size. */
    public void registerStoreMetrics(Supplier<StateView> latestView) {
        Supplier<Optional<StateView>> view = () -> Optional.of(latestView.get());
        registerGauge(
                "quorumgate_store_groups",
                "Stored groups.",
                view,
                current -> current.byKey().size());
        registerGauge(
                "quorumgate_store_series",
                "Stored series, including the two push timestamp series of each group.",
                view,
                StateView::seriesCount);
        registerGauge(
                "quorumgate_store_pushed_series",
                "Stored series without the two push timestamp series of each group, as the web UI counts them.",
                view,
                StateView::pushedSeriesCount);
        registerGauge(
                "quorumgate_store_families",
                "Stored metric names.",
                view,
                current -> current.byName().size());
        registerGauge(
                "quorumgate_store_withheld_families",
                "Stored metric families that are omitted from scrapes because they conflict with earlier ones. Caused by pushes without the consistency check.",
                view,
                StateView::withheldCount);
        registerGauge(
                "quorumgate_store_trash_bytes",
                "Estimated size of the deleted groups in the trash.",
                view,
                current -> current.history().trash().bytes());
    }

    /** Registers gauges for the limits that flags and rules set, and for their usage. */
    public void registerLimitMetrics(Supplier<StateView> latestView, StoreLimits flagLimits) {
        new LimitMetrics(registry, latestView, flagLimits).register();
    }

    public void registerDroppedLogLines(LongSupplier count) {
        CounterWithCallback.builder()
                .name("quorumgate_log_dropped_lines_total")
                .help("Log lines that were dropped because stderr was read too slowly.")
                .callback(callback -> callback.call((double) count.getAsLong()))
                .register(registry);
    }

    public void registerLastBackupTime(LastBackup backup) {
        registerGauge(
                "quorumgate_backup_timestamp_seconds",
                "Unix time of the last backup that this node has sent or written completely; 0 if there is none.",
                () -> Optional.of(backup.time().orElse(Instant.EPOCH)),
                time -> time.toEpochMilli() / 1e3);
    }

    /**
     * Registers the metrics of scheduled backups.
     *
     * @param status supplies the backup status, or empty if scheduled backups are disabled
     */
    public void registerBackupStatus(Supplier<Optional<BackupStatus>> status) {
        registerGauge(
                "quorumgate_backup_interval_seconds",
                "Time between the scheduled backups of this node; 0 if it takes none.",
                () -> Optional.of(status.get().map(BackupStatus::interval).orElse(Duration.ZERO)),
                interval -> interval.toMillis() / 1e3);
        registerGauge(
                "quorumgate_backup_failing",
                "1 while this node cannot take its scheduled backups, otherwise 0.",
                () -> Optional.of(status.get().flatMap(BackupStatus::problem).isPresent()),
                isFailing -> isFailing ? 1 : 0);
    }

    public void registerHeapMetrics(HeapUsage usage, IntSupplier waitingPushes) {
        HeapMetrics.register(registry, usage, waitingPushes);
    }

    public RuleMetrics registerRuleMetrics(Supplier<StateView> latestView, Supplier<TableQuota> quota) {
        return new RuleMetrics(registry, latestView, quota);
    }

    /** Registers gauges for the number and size of the stored OTLP senders. */
    public void registerSenderMetrics(Supplier<StateView> latestView, LongSupplier bytesMax) {
        otlpMetrics.registerSenderMetrics(() -> latestView.get().history().senders(), bytesMax);
    }

    /**
     * Counts the data points of an OTLP export.
     *
     * @param refused the number of rejected points, including {@code forgotten}
     * @param forgotten the number of points that were not added because their sender may already have been counted
     */
    public void recordOtlpPoints(long total, long refused, long forgotten) {
        otlpMetrics.recordPoints(total, refused, forgotten);
    }

    /** Registers the metrics about overdue and failing jobs. */
    public void registerJobMetrics(Supplier<StateView> latestView, JobEvaluators evaluators, RecentRefusals recent) {
        BiFunction<StateView, Permissions, JobProblems> problems =
                (view, permissions) -> JobProblems.of(evaluators.forScrape(view, permissions, Instant.now()))
                        .explainWith(() -> recent.read(view, permissions));
        jobMetrics = problems.andThen(NodeMetrics::collectJobMetrics);
        registry.register(new JobMetrics(() -> problems.apply(latestView.get(), Permissions.ALL)));
    }

    /** Returns only the metrics about the jobs in a view that is filtered for a client. */
    public List<MetricFamily> collectJobMetrics(StateView view, Permissions permissions) {
        return jobMetrics.apply(view, permissions);
    }

    /**
     * Returns only the metrics about jobs. They are the same on all nodes, so they omit this node's {@code instance}
     * label.
     */
    public static List<MetricFamily> collectJobMetrics(JobProblems problems) {
        return new MetricSnapshotConverter(Optional.empty()).convert(new JobMetrics(() -> problems).collect());
    }

    /**
     * Counts a completed HTTP request. {@code handler} is a Pushgateway-style handler label, and {@code method} is
     * case-insensitive.
     */
    public void recordRequest(int code, String handler, String method) {
        requests.labelValues(Integer.toString(code), handler, toLowerCase(method))
                .inc();
    }

    /** Records a push. {@code bytes} is the size of the whole request, as in the Pushgateway. */
    public void observePush(String method, long nanos, long bytes) {
        String label = toLowerCase(method);
        pushDuration.observe(label, nanos);
        pushSize.observe(label, bytes);
    }

    /** Counts a push that was not stored. {@code idempotencyKey} is empty if the push has none. */
    public void recordRefusedPush(RefusalReason reason, String path, String idempotencyKey) {
        refusals.record(reason, path, idempotencyKey);
    }

    public void recordUnauthorizedPushes(long count) {
        refusals.recordUnauthorized(count);
    }

    public OutdatedLogins outdatedLogins() {
        return outdatedLogins;
    }

    public void recordFailedLogin() {
        failedLogins.inc();
    }

    public void recordScrape(ScrapeResult result) {
        scrapes.labelValues(toLowerCase(result.name())).inc();
    }

    public void observeScrapeWait(double seconds) {
        scrapeWait.observe(seconds);
    }

    /** Records how long a scrape response took to write, and how many families it omitted. */
    public void observeScrapeWrite(double seconds, int hiddenFamilies) {
        scrapeWrite.observe(seconds);
        hiddenFamilyCount.inc(hiddenFamilies);
    }

    /** Returns the current metrics of the node. */
    public List<MetricFamily> collect() {
        return converter.convert(registry.scrape());
    }

    /** Builds the gauge that reports whether a scrape may be stale because no quorum confirmed it. */
    public MetricFamily buildStalenessGauge(boolean isStale) {
        return converter.buildGaugeFamily(
                "quorumgate_scrape_stale",
                "1 if a quorum did not confirm that this scrape is up to date.",
                isStale ? 1 : 0);
    }

    /** Builds the metric with the web UI's URL, from which alerts derive their runbook links. */
    public MetricFamily buildWebInfoGauge(String url) {
        return converter.buildGaugeFamily(
                "quorumgate_web_info",
                "A metric with a constant '1' value labeled by the URL of the web UI: --web.external-url, or else the address of this scrape.",
                1,
                new Label("url", url));
    }

    private PushSummary registerPushSummary(String name, String help, double unitDivisor) {
        PushSummary summary = new PushSummary(name, help, unitDivisor, System::nanoTime);
        registry.register(summary);
        return summary;
    }

    private <T> void registerGauge(String name, String help, Supplier<Optional<T>> source, ToDoubleFunction<T> value) {
        GaugeWithCallback.builder()
                .name(name)
                .help(help)
                .callback(callback -> source.get().ifPresent(current -> callback.call(value.applyAsDouble(current))))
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
                .help("A metric with a constant '1' value labeled by the Quorumgate and Java versions.")
                .labelNames("java", "version")
                .register(registry)
                .addLabelValues(build.javaVersion(), build.version());
    }

    private static String toLowerCase(String value) {
        return value.toLowerCase(Locale.ROOT);
    }
}
