package dev.quorumgate.http.pages.view;

import dev.quorumgate.cluster.model.NodeReport;
import dev.quorumgate.cluster.model.ReplicationStatistics;
import dev.quorumgate.state.view.StateView;
import dev.quorumgate.storage.directory.NodeId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;

/** The view model of the status page: this node's build information, storage use, Raft status and flags. */
public record StatusPage(
        List<Row> build,
        Instant startedAt,
        List<Row> storage,
        List<Row> raft,
        SortedMap<String, String> flags,
        List<Link> links) {
    /** A name-value row in a table of the status page. */
    public record Row(String name, String value) {}

    /** A link to an HTTP endpoint of this node; {@code href} is relative. */
    public record Link(String href, String title, String description) {}

    /**
     * Builds the status page from this node's local data.
     *
     * @param telemetryPath the path of the scrape endpoint, with its leading slash
     */
    public static StatusPage of(
            Map<String, String> build,
            SortedMap<String, String> flags,
            Instant startedAt,
            StateView latestView,
            String clusterId,
            NodeReport node,
            Optional<ReplicationStatistics> statistics,
            String telemetryPath) {
        return new StatusPage(
                build.entrySet().stream()
                        .filter(entry -> !entry.getValue().isEmpty())
                        .map(entry -> new Row(
                                formatBuildInfoKey(entry.getKey()),
                                entry.getValue().replaceFirst("^java(?=\\d)", "")))
                        .toList(),
                startedAt,
                buildStorageRows(latestView, flags, node),
                buildRaftRows(clusterId, node, statistics),
                flags,
                List.of(
                        new Link(telemetryPath.substring(1), telemetryPath, "Metrics endpoint"),
                        new Link("api/v2/openapi.json", "/api/v2/openapi.json", "OpenAPI description"),
                        new Link("api/v2/status", "/api/v2/status", "Status as JSON"),
                        new Link("api/v2/cluster", "/api/v2/cluster", "Cluster as JSON"),
                        new Link("-/ready", "/-/ready", "Readiness check"),
                        new Link("api/v2/jobs", "/api/v2/jobs", "Jobs as JSON")));
    }

    private static List<Row> buildStorageRows(StateView latestView, SortedMap<String, String> flags, NodeReport node) {
        List<Row> rows = new ArrayList<>();
        rows.add(new Row("Groups", DisplayFormat.formatCount(latestView.byKey().size())));
        rows.add(new Row("Series", DisplayFormat.formatCount(latestView.pushedSeriesCount())));
        rows.add(new Row(
                "Metric names", DisplayFormat.formatCount(latestView.byName().size())));
        rows.add(new Row("Conflicting metrics not exposed", DisplayFormat.formatCount(latestView.withheldCount())));
        rows.add(new Row("Data size", DisplayFormat.formatBytes(node.message().getStoreBytes())));
        rows.add(new Row(
                "Log since the latest snapshot",
                DisplayFormat.formatBytes(node.message().getLogBytes())));
        rows.add(new Row(
                "Trash size",
                DisplayFormat.formatBytes(latestView.history().trash().bytes())));
        NodeReport.Disk disk = node.disk();
        if (disk.freeBytes() >= 0) {
            rows.add(new Row(
                    "Disk free",
                    DisplayFormat.formatBytes(disk.freeBytes()) + " of " + DisplayFormat.formatBytes(disk.totalBytes())
                            + " (pushes are rejected below " + DisplayFormat.formatBytes(disk.reserveBytes()) + ")"));
        }
        String directory = flags.get("storage.path");
        if (directory != null) {
            rows.add(new Row("Data directory", directory));
        }
        Runtime runtime = Runtime.getRuntime();
        rows.add(new Row(
                "Heap",
                DisplayFormat.formatBytes(runtime.totalMemory() - runtime.freeMemory()) + " used, "
                        + DisplayFormat.formatBytes(runtime.maxMemory()) + " at most"));
        return rows;
    }

    private static List<Row> buildRaftRows(
            String clusterId, NodeReport node, Optional<ReplicationStatistics> statistics) {
        List<Row> rows = new ArrayList<>();
        rows.add(new Row("Role", DisplayFormat.formatRole(node.role()) + (node.isDrained() ? ", drained" : "")));
        rows.add(new Row(
                "Ready", node.notReadyReason().map(reason -> "no: " + reason).orElse("yes")));
        rows.add(new Row("Leader", node.leader().map(NodeId::name).orElse("none known")));
        rows.add(new Row(
                "Members",
                DisplayFormat.formatCount(node.message().getVotersCount(), "voting member") + ", "
                        + node.message().getNonVotersCount() + " non-voting"));
        rows.add(new Row("Term", DisplayFormat.formatCount(node.term())));
        rows.add(new Row("Commit index", formatLogIndex(node.commitIndex())));
        rows.add(new Row("Applied index", formatLogIndex(node.appliedIndex())));
        rows.add(new Row("Snapshot index", formatLogIndex(node.message().getSnapshotIndex())));
        rows.add(new Row("Cluster ID", clusterId.isEmpty() ? "unknown" : clusterId));
        rows.add(new Row("Peer ID", node.self().id().toString()));
        statistics.ifPresent(stats -> {
            rows.add(new Row("Elections since startup", DisplayFormat.formatCount(stats.elections())));
            rows.add(new Row(
                    "Entries committed as the leader",
                    DisplayFormat.formatCount(stats.commits())
                            + (stats.commits() == 0
                                    ? ""
                                    : ", "
                                            + DisplayFormat.formatLatency(
                                                    meanDuration(stats.commitTime(), stats.commits()))
                                            + " each")));
            rows.add(new Row(
                    "Log writes synced to disk",
                    DisplayFormat.formatCount(stats.logSyncs()) + ", median "
                            + DisplayFormat.formatLatency(stats.logSyncMedian()) + ", p99 "
                            + DisplayFormat.formatLatency(stats.logSyncP99())));
        });
        return rows;
    }

    private static String formatLogIndex(long index) {
        return index < 0 ? "none yet" : DisplayFormat.formatCount(index);
    }

    private static Duration meanDuration(Duration total, long count) {
        return total.dividedBy(count);
    }

    /**
     * Converts one of the Pushgateway's build information keys to a display name, such as {@code buildDate} to
     * {@code build date}.
     */
    private static String formatBuildInfoKey(String key) {
        return key.equals("goVersion")
                ? "Java"
                : key.replaceAll("([A-Z])", " $1").toLowerCase(Locale.ROOT);
    }
}
