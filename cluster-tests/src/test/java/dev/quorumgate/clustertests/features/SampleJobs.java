package dev.quorumgate.clustertests.features;

import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.TestCluster;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.common.text.Reason;
import dev.quorumgate.gateway.rules.RulesParser;
import dev.quorumgate.metrics.format.NameRules;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.PushedFamily;
import dev.quorumgate.metrics.parse.PushBody;
import dev.quorumgate.state.apply.CommandExecutor;
import dev.quorumgate.state.command.Batch;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.PushCommands;
import dev.quorumgate.state.command.PushPolicy;
import dev.quorumgate.state.rules.JobSettings;
import dev.quorumgate.state.rules.StoreLimits;
import dev.quorumgate.state.view.StateView;
import dev.quorumgate.storage.backup.BackupManifest;
import dev.quorumgate.storage.backup.BackupWriter;
import dev.quorumgate.storage.rocks.GroupStore;
import dev.quorumgate.storage.rocks.ReadOnlyStore;
import dev.quorumgate.storage.rocks.RecordCursor;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Starts clusters with two weeks of job history. The pushes are applied to an in-process state machine, and the nodes
 * start from a backup of the result. {@code backup} and {@code cleanup} are on time, and {@code invoices} has missed
 * its last nightly run.
 */
public final class SampleJobs {
    private static final String CLUSTER = "11111111-1111-1111-1111-111111111111";
    private static final String SOURCE = "10.0.0.7:40312";
    private static final int HOURS = 15 * 24;
    private static final int GROUPS_PER_JOB = 300;

    private final Instant now = Instant.now();
    private final SortedMap<Instant, List<Command>> commands = new TreeMap<>();

    private SampleJobs() {}

    /**
     * Starts a cluster with the sample jobs, and waits until all nodes are ready.
     *
     * @param extraGroups the number of extra groups, spread over the jobs {@code fleet-0}, {@code fleet-1} and so on,
     *     with 300 instances each
     */
    public static TestCluster start(TestRun run, TestCluster.Builder builder, int extraGroups) throws Exception {
        SampleJobs jobs = new SampleJobs();
        jobs.addPushHistory(extraGroups);
        return jobs.start(run, builder);
    }

    /**
     * Starts a cluster that also has jobs with rules and pings. {@code db-dump} missed its last run, {@code borg} has
     * failed with output, {@code sync-prices} has pushed a failure, {@code report} is getting slower, and the host
     * {@code web-4} of {@code updates} is overdue.
     */
    public static TestCluster startWithRuns(TestRun run, TestCluster.Builder builder) throws Exception {
        SampleJobs jobs = new SampleJobs();
        jobs.addPushHistory(0);
        jobs.addRunHistory();
        return jobs.start(run, builder);
    }

    private TestCluster start(TestRun run, TestCluster.Builder builder) throws Exception {
        Path backup = writeBackup(Files.createTempDirectory(run.directory("past"), "jobs"));
        TestCluster cluster = builder.build();
        for (ClusterNode node : cluster.allNodes()) {
            cluster.restore(node, backup);
        }
        cluster.startAll();
        cluster.awaitAllReady();
        return cluster;
    }

    private void addPushHistory(int extraGroups) throws Exception {
        for (int hours = HOURS; hours >= 0; hours--) {
            if (hours % 24 == 6) {
                push(hours, "backup", "db-1", "backup_bytes 91824719824\nbackup_duration_seconds 412\n");
                push(hours, "backup", "db-2", "backup_bytes 1824719824\nbackup_duration_seconds 37\n");
            }
            if (hours % 24 == 7 && hours > 24) {
                push(hours, "invoices", "batch-01", "invoices_sent 1204\n");
            }
            push(hours, "cleanup", "web-17", "files_removed{folder=\"uploads\"} 12\n");
        }
        for (int i = 0; i < extraGroups; i++) {
            push(
                    0,
                    "fleet-" + i / GROUPS_PER_JOB,
                    "web-" + i % GROUPS_PER_JOB,
                    "update_duration_seconds 12.5\nupdate_packages 31\nupdate_success 1\n");
        }
    }

    private void addRunHistory() throws Exception {
        OffsetDateTime night = now.minus(Duration.ofHours(5)).atOffset(ZoneOffset.UTC);
        addCommand(Duration.ofHours(HOURS + 1), new Command.SetRules(RulesParser.parse("""
                rules:
                  - {match: '{job="db-dump"}', schedule: '%d %d * * *', expire_after: 7d}
                  - {match: '{job="sync-prices"}', failed_when: 'sync_success == 0'}
                  - {match: '{job="updates"}', each_group: true, max_groups: 20}
                access: [{user: '*', may: admin}]
                """.formatted(
                        night.getMinute(), night.getHour()))));
        for (int days = HOURS / 24 - 1; days >= 0; days--) {
            if (days > 0) {
                ping(24 * days + 5, "db-dump", 11 + days % 3, 0, "");
            }
            ping(
                    24 * days + 4,
                    "borg",
                    days == 0 ? 3 : 25 + days % 4,
                    days == 0 || days == 9 ? 2 : 0,
                    "Creating archive\nInsufficient free space on /mnt/backup\n");
            ping(24 * days + 3, "report", 48 - 3 * days, 0, "");
            push(
                    24 * days + 2,
                    "sync-prices",
                    "batch-02",
                    "sync_success " + (days == 0 ? 0 : 1) + "\nsync_bytes 29687012345\n");
            for (int host = 1; host <= 6; host++) {
                if (host != 4 || days > 2) {
                    push(24 * days + 1, "updates", "web-" + host, "update_packages 31\n");
                }
            }
        }
    }

    private void ping(int hoursAgo, String job, int minutes, int exitCode, String output) {
        GroupingKey key = GroupingKey.ofJob(job);
        Duration start = Duration.ofHours(hoursAgo);
        addCommand(
                start,
                new Command.Ping(
                        key,
                        Command.Signal.START,
                        0,
                        0,
                        "",
                        "",
                        JobSettings.NONE,
                        Reason.NONE,
                        Reason.NONE,
                        Reason.NONE,
                        true,
                        StoreLimits.UNLIMITED,
                        SOURCE));
        addCommand(
                start.minusMinutes(minutes),
                new Command.Ping(
                        key,
                        Command.Signal.EXIT,
                        exitCode,
                        0,
                        output,
                        "",
                        JobSettings.NONE,
                        Reason.NONE,
                        Reason.NONE,
                        Reason.NONE,
                        true,
                        StoreLimits.UNLIMITED,
                        SOURCE));
    }

    private void push(int hoursAgo, String job, String instance, String text) throws Exception {
        List<PushedFamily> families =
                PushBody.of(text.getBytes(StandardCharsets.UTF_8)).parse("", NameRules.LEGACY, size -> {});
        Command push = PushCommands.buildCommand(
                GroupingKey.of(Map.of("job", job, "instance", instance)),
                families,
                Command.Scope.GROUP,
                PushPolicy.CHECKED,
                SOURCE);
        addCommand(Duration.ofHours(hoursAgo), push);
    }

    private void addCommand(Duration ago, Command command) {
        commands.computeIfAbsent(now.minus(ago), time -> new ArrayList<>()).add(command);
    }

    private StateView applyCommands() {
        StateView view = StateView.EMPTY;
        for (Map.Entry<Instant, List<Command>> entry : commands.entrySet()) {
            long nanos = ChronoUnit.NANOS.between(Instant.EPOCH, entry.getKey());
            for (Command command : entry.getValue()) {
                view = CommandExecutor.apply(
                                view, new Batch(view.position().appliedIndex() + 1, nanos, List.of(command)))
                        .next();
            }
        }
        return view;
    }

    private Path writeBackup(Path directory) throws IOException {
        StateView view = applyCommands();
        Path checkpoint = directory.resolve("checkpoint");
        try (GroupStore store = GroupStore.open(directory.resolve("live"), CLUSTER)) {
            store.load();
            store.checkpoint(view, 1, checkpoint);
        }
        StateView.Position position = view.position();
        BackupManifest manifest = new BackupManifest(
                CLUSTER,
                "n1",
                new BackupManifest.Position(
                        1, position.appliedIndex(), position.sequence(), position.timeNanos(), position.stateHash()),
                view.byKey().size(),
                view.seriesCount(),
                now,
                "test",
                GroupStore.FORMAT_VERSION,
                List.of());
        Path file = directory.resolve("past.qgb");
        try (OutputStream out = Files.newOutputStream(file);
                ReadOnlyStore store = ReadOnlyStore.open(checkpoint, checkpoint)) {
            BackupWriter writer = new BackupWriter(out, manifest);
            for (RecordCursor records = store.records(); records.next(); ) {
                writer.addRecord(records.key(), records.value());
            }
            writer.finish();
        }
        return file;
    }
}
