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
        List<Fact> build,
        Instant startedAt,
        List<Fact> storage,
        List<Fact> raft,
        SortedMap<String, String> flags,
        List<Link> links) {
    /** A name-value row in a table of the status page. */
    public record Fact(String name, String value) {}

    /** A link to an HTTP endpoint of this node; {@code href} is relative. */
    public record Link(String href, String title, String text) {}

    /**
     * Builds the status page from this node's local data.
     *
     * @param telemetryPath the path of the scrape endpoint, with its leading slash
     */
    public static StatusPage of(
            Map<String, String> build,
            SortedMap<String, String> flags,
            Instant startedAt,
            StateView latest,
            String clusterId,
            NodeReport node,
            Optional<ReplicationStatistics> statistics,
            String telemetryPath) {
        return new StatusPage(
                build.entrySet().stream()
                        .filter(entry -> !entry.getValue().isEmpty())
                        .map(entry -> new Fact(
                                describe(entry.getKey()), entry.getValue().replaceFirst("^java(?=\\d)", "")))
                        .toList(),
                startedAt,
                storage(latest, flags, node),
                raft(clusterId, node, statistics),
                flags,
                List.of(
                        new Link(telemetryPath.substring(1), telemetryPath, "Metrics endpoint"),
                        new Link("api/v2/openapi.json", "/api/v2/openapi.json", "OpenAPI description"),
                        new Link("api/v2/status", "/api/v2/status", "Status as JSON"),
                        new Link("api/v2/cluster", "/api/v2/cluster", "Cluster as JSON"),
                        new Link("-/ready", "/-/ready", "Readiness check"),
                        new Link("api/v2/jobs", "/api/v2/jobs", "Jobs as JSON")));
    }

    private static List<Fact> storage(StateView latest, SortedMap<String, String> flags, NodeReport node) {
        List<Fact> facts = new ArrayList<>();
        facts.add(new Fact("Groups", DisplayFormat.count(latest.byKey().size())));
        facts.add(new Fact("Series", DisplayFormat.count(latest.pushedSeriesCount())));
        facts.add(new Fact("Metric names", DisplayFormat.count(latest.byName().size())));
        facts.add(new Fact("Conflicting metrics not exposed", DisplayFormat.count(latest.withheldCount())));
        facts.add(new Fact("Data size", DisplayFormat.bytes(node.message().getStoreBytes())));
        facts.add(new Fact(
                "Log since the latest snapshot",
                DisplayFormat.bytes(node.message().getLogBytes())));
        facts.add(new Fact(
                "Trash size", DisplayFormat.bytes(latest.history().trash().bytes())));
        NodeReport.Disk disk = node.disk();
        if (disk.freeBytes() >= 0) {
            facts.add(new Fact(
                    "Disk free",
                    DisplayFormat.bytes(disk.freeBytes()) + " of " + DisplayFormat.bytes(disk.totalBytes())
                            + " (pushes are rejected below " + DisplayFormat.bytes(disk.reserveBytes()) + ")"));
        }
        String directory = flags.get("storage.path");
        if (directory != null) {
            facts.add(new Fact("Data directory", directory));
        }
        Runtime runtime = Runtime.getRuntime();
        facts.add(new Fact(
                "Heap",
                DisplayFormat.bytes(runtime.totalMemory() - runtime.freeMemory()) + " used, "
                        + DisplayFormat.bytes(runtime.maxMemory()) + " at most"));
        return facts;
    }

    private static List<Fact> raft(String clusterId, NodeReport node, Optional<ReplicationStatistics> statistics) {
        List<Fact> facts = new ArrayList<>();
        facts.add(new Fact("Role", DisplayFormat.role(node.role()) + (node.drained() ? ", drained" : "")));
        facts.add(
                new Fact("Ready", node.unreadyBecause().map(why -> "no: " + why).orElse("yes")));
        facts.add(new Fact("Leader", node.leader().map(NodeId::name).orElse("none known")));
        facts.add(new Fact(
                "Members",
                DisplayFormat.count(node.message().getVotersCount(), "voting member") + ", "
                        + node.message().getNonVotersCount() + " non-voting"));
        facts.add(new Fact("Term", DisplayFormat.count(node.term())));
        facts.add(new Fact("Commit index", index(node.commitIndex())));
        facts.add(new Fact("Applied index", index(node.appliedIndex())));
        facts.add(new Fact("Snapshot index", index(node.message().getSnapshotIndex())));
        facts.add(new Fact("Cluster ID", clusterId.isEmpty() ? "unknown" : clusterId));
        facts.add(new Fact("Peer ID", node.self().id().toString()));
        statistics.ifPresent(it -> {
            facts.add(new Fact("Elections since startup", DisplayFormat.count(it.elections())));
            facts.add(new Fact(
                    "Entries committed as the leader",
                    DisplayFormat.count(it.commits())
                            + (it.commits() == 0
                                    ? ""
                                    : ", " + DisplayFormat.latency(meanOf(it.commitTime(), it.commits())) + " each")));
            facts.add(new Fact(
                    "Log writes synced to disk",
                    DisplayFormat.count(it.logSyncs()) + ", median " + DisplayFormat.latency(it.logSyncMedian())
                            + ", p99 " + DisplayFormat.latency(it.logSyncP99())));
        });
        return facts;
    }

    private static String index(long index) {
        return index < 0 ? "none yet" : DisplayFormat.count(index);
    }

    private static Duration meanOf(Duration all, long count) {
        return all.dividedBy(count);
    }

    /**
     * Converts one of the Pushgateway's build information keys to a display name, such as {@code buildDate} to
     * {@code build date}.
     */
    private static String describe(String key) {
        return key.equals("goVersion")
                ? "Java"
                : key.replaceAll("([A-Z])", " $1").toLowerCase(Locale.ROOT);
    }
}
