package dev.quorumgate.admin.cli.importing;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.UnsafeByteOperations;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.metrics.model.MetricCursor;
import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.proto.admin.PushRequest;
import dev.quorumgate.state.command.FamilyOrigin;
import dev.quorumgate.state.command.GroupBackupState;
import dev.quorumgate.state.runs.FailedRun;
import dev.quorumgate.state.runs.JobRunCounters;
import dev.quorumgate.state.runs.PingGauges;
import dev.quorumgate.state.runs.Run;
import dev.quorumgate.state.view.Group;
import dev.quorumgate.state.view.GroupFamily;
import dev.quorumgate.storage.codec.GroupBackupStateCodec;
import dev.quorumgate.storage.pushgateway.PushgatewayGroup;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Converts a group from a backup into push requests. A large group needs several requests, because aggregated totals
 * can outgrow the push size limit. Single-use.
 */
final class GroupSplitter {
    static final int CHUNK_BYTES = 256 << 10;
    private static final int CHUNK_SERIES = 2000;

    private final Group group;
    private final Context context;
    private final List<GroupFamily> pushedFamilies;
    private final GroupingKey key;
    private final boolean hasOrigins;

    private final List<PushRequest> requests = new ArrayList<>();
    private final List<MetricFamily> chunk = new ArrayList<>();
    private int chunkBytes;
    private int chunkSeries;

    /**
     * The backup data that applies to a group but is stored outside the group's record. See {@link GroupBackupState}.
     */
    record Context(
            long savedAtNanos,
            boolean isTombstone,
            Optional<JobRunCounters.JobWideSettings> jobSettings,
            GroupBackupState.TotalsContext totals,
            List<FailedRun> failures) {}

    private GroupSplitter(Group group, Context context) {
        this.group = group;
        this.context = context;
        this.pushedFamilies = selectPushedFamilies(group);
        this.key = retainSharedLabels(group.key(), pushedFamilies);
        this.hasOrigins = group.hasExports() && !group.lacksOrigins();
    }

    static List<PushRequest> toRequests(Group group, Context context) {
        try {
            return new GroupSplitter(group, context).split();
        } catch (IOException e) {
            throw new UncheckedIOException(e); // cannot happen: all I/O is in memory
        }
    }

    static List<GroupFamily> selectPushedFamilies(Group group) {
        return group.families().toList().stream()
                .filter(family -> !PingGauges.isPingGauge(family.name()))
                .toList();
    }

    /**
     * Returns the grouping key reduced to the labels that all series share. Log format 7 stored totals that lack one of
     * their grouping labels, and a push with the full key would add that label to them.
     */
    private static GroupingKey retainSharedLabels(GroupingKey key, List<GroupFamily> families) {
        List<Label> shared = new ArrayList<>(key.labels());
        for (GroupFamily family : families) {
            for (MetricCursor metric = family.family().cursor(); metric.nextMetric(); ) {
                shared.retainAll(metric.labels());
            }
        }
        return GroupingKey.of(shared);
    }

    private List<PushRequest> split() throws IOException {
        MetricFamily.Builder builder = new MetricFamily.Builder();
        for (GroupFamily family : pushedFamilies) {
            for (MetricCursor metric = family.family().cursor(); metric.nextMetric(); ) {
                if (chunkBytes >= CHUNK_BYTES || chunkSeries >= CHUNK_SERIES) {
                    if (builder.byteCount() > 0) {
                        chunk.add(builder.build(family.metadata()));
                    }
                    flushChunk();
                }
                builder.add(metric);
                chunkBytes += metric.metricEnd() - metric.metricStart();
                chunkSeries++;
            }
            chunk.add(builder.build(family.metadata()));
            chunkBytes +=
                    family.name().length() + family.metadata().help().orElse("").length();
        }
        flushChunk();
        return requests;
    }

    private void flushChunk() throws IOException {
        ByteString.Output body = ByteString.newOutput();
        for (MetricFamily family : chunk) {
            var header = dev.quorumgate.proto.client.MetricFamily.newBuilder()
                    .setName(family.name())
                    .setType(dev.quorumgate.proto.client.MetricType.forNumber(
                            family.type().number()));
            family.metadata().help().ifPresent(header::setHelp);
            family.metadata().unit().ifPresent(header::setUnit);
            CodedOutputStream out = CodedOutputStream.newInstance(body, 0);
            out.writeBytesNoTag(
                    header.build().toByteString().concat(UnsafeByteOperations.unsafeWrap(family.metrics())));
            out.flush();
        }
        requests.add(PushRequest.newBuilder()
                .addAllLabels(GroupUploader.toProtoLabels(key))
                .setContentType(PushgatewayGroup.CONTENT_TYPE)
                .setBody(body.toByteString())
                .setPushedAtNanos(group.pushTimeNanos())
                .setFailedAtNanos(group.failure().timeNanos())
                .setSavedGroup(GroupBackupStateCodec.encode(buildBackupState()).toByteString())
                .build());
        chunk.clear();
        chunkBytes = 0;
        chunkSeries = 0;
    }

    /**
     * Builds the group metadata that accompanies the current request. Omits unfinished runs, which would appear to hang
     * because their completion was lost with the group.
     */
    private GroupBackupState buildBackupState() throws IOException {
        Map<String, Long> times = new TreeMap<>();
        Map<String, FamilyOrigin> origins = new TreeMap<>();
        for (MetricFamily family : chunk) {
            GroupFamily stored = Objects.requireNonNull(group.families().get(family.name()));
            times.put(family.name(), stored.pushedAtNanos());
            if (hasOrigins) {
                origins.put(family.name(), stored.origin());
            }
        }
        Map<String, Double> gauges = new TreeMap<>();
        for (PingGauges gauge : PingGauges.values()) {
            GroupFamily family = group.families().get(gauge.metricName());
            if (family != null) {
                times.put(family.name(), family.pushedAtNanos());
                gauges.put(
                        family.name(),
                        dev.quorumgate.proto.client.MetricFamily.parseFrom(
                                        family.family().metrics())
                                .getMetric(0)
                                .getGauge()
                                .getValue());
            }
        }
        return new GroupBackupState(
                context.savedAtNanos(),
                times,
                origins,
                gauges,
                group.runs().allRuns().map(GroupSplitter::toSavedRun).toList(),
                group.runs().pings().output(),
                context.failures().stream()
                        .filter(any -> requests.isEmpty())
                        .map(failure -> new GroupBackupState.SavedFailure(toSavedRun(failure.run()), failure.output()))
                        .toList(),
                group.failure().reason(),
                group.failure().source(),
                group.sources().lastHost(),
                pushedFamilies.stream()
                        .mapToLong(GroupFamily::pushedAtNanos)
                        .min()
                        .orElse(0),
                group.isExpired(),
                group.hasExports(),
                group.isRenamed() || (group.key().hasLabel("instance") && !key.hasLabel("instance")),
                context.isTombstone(),
                group.runs().deletion(),
                group.runs()
                        .pingSettings()
                        .map(stored -> new GroupBackupState.SavedSettings(
                                stored.settings(), stored.source(), stored.sinceNanos(), stored.latestNanos())),
                context.jobSettings()
                        .map(stored -> new GroupBackupState.SavedSettings(
                                stored.settings(), stored.source(), stored.sinceNanos(), stored.sinceNanos())),
                Optional.of(group.runIntervals())
                        .filter(intervals -> intervals.lastNanos() != 0)
                        .map(intervals -> new GroupBackupState.SavedRunIntervals(
                                intervals.firstNanos(),
                                intervals.lastNanos(),
                                intervals.gapSeconds(),
                                intervals.earlierGapSeconds())),
                context.totals());
    }

    private static GroupBackupState.SavedRun toSavedRun(Run run) {
        return new GroupBackupState.SavedRun(
                run.kind().code(),
                run.timeNanos(),
                run.startNanos(),
                run.id(),
                run.value(),
                run.detail(),
                run.source(),
                run.host());
    }
}
