package dev.quorumgate.storage.rocks;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.proto.store.FailuresRecord;
import dev.quorumgate.proto.store.GroupRecord;
import dev.quorumgate.proto.store.JobRecord;
import dev.quorumgate.proto.store.LedgerRecord;
import dev.quorumgate.proto.store.PauseRecord;
import dev.quorumgate.proto.store.RefusedRecord;
import dev.quorumgate.proto.store.RunRecord;
import dev.quorumgate.proto.store.RunsRecord;
import dev.quorumgate.state.runs.FailedRun;
import dev.quorumgate.state.runs.GroupFailures;
import dev.quorumgate.state.runs.JobRunCounters;
import dev.quorumgate.state.runs.Pause;
import dev.quorumgate.state.runs.PingHistory;
import dev.quorumgate.state.runs.PingSettings;
import dev.quorumgate.state.runs.ProcessHistory;
import dev.quorumgate.state.runs.PushHistory;
import dev.quorumgate.state.runs.RefusedGroups;
import dev.quorumgate.state.runs.Run;
import dev.quorumgate.state.runs.RunHistory;
import dev.quorumgate.state.runs.RunIntervals;
import dev.quorumgate.state.view.DeletedGroup;
import dev.quorumgate.storage.codec.GroupBackupStateCodec;
import dev.quorumgate.storage.codec.PointsCodec;
import dev.quorumgate.storage.codec.RulesCodec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Encodes and decodes the store records for job monitoring: push and run histories, run counters, refused pushes,
 * failures and pauses.
 */
final class RunRecords {
    private RunRecords() {}

    static JobRecord encodePushHistory(PushHistory pushes) {
        JobRecord.Builder record = JobRecord.newBuilder()
                .setFirstPush(pushes.firstPushSeconds())
                .setLastPush(pushes.lastPushSeconds())
                .setHasRepeated(pushes.hasRepeatedPush());
        pushes.gaps()
                .forEach(gap -> record.addPausesBuilder()
                        .setStart(gap.start())
                        .setEnd(gap.end())
                        .setSlowdown(gap.isSlowdown()));
        return record.build();
    }

    static PushHistory decodePushHistory(JobRecord record) {
        return PushHistory.of(
                record.getFirstPush(),
                record.getLastPush(),
                record.getHasRepeated(),
                record.getPausesList().stream()
                        .map(gap -> new PushHistory.Gap(gap.getStart(), gap.getEnd(), gap.getSlowdown()))
                        .toList());
    }

    static GroupRecord.Pace encodeRunIntervals(RunIntervals intervals) {
        return GroupRecord.Pace.newBuilder()
                .setFirstNanos(intervals.firstNanos())
                .setLastNanos(intervals.lastNanos())
                .setPauseSeconds(intervals.gapSeconds())
                .setEarlierPauseSeconds(intervals.earlierGapSeconds())
                .setEmptyPushNanos(intervals.emptyPushNanos())
                .build();
    }

    static RunIntervals decodeRunIntervals(GroupRecord.Pace record) {
        return new RunIntervals(
                record.getFirstNanos(),
                record.getLastNanos(),
                record.getPauseSeconds(),
                record.getEarlierPauseSeconds(),
                record.getEmptyPushNanos());
    }

    static RunsRecord encodeRunHistory(RunHistory runs) {
        PingHistory pings = runs.pings();
        RunsRecord.Builder record = RunsRecord.newBuilder()
                .setLog(pings.log())
                .setLogRunId(pings.logRunId())
                .setOutput(pings.output())
                .setDeletion(GroupBackupStateCodec.encode(runs.deletion()));
        pings.finishedRuns().forEach(run -> record.addPings(encodeRun(run)));
        pings.openStarts()
                .forEach(start -> record.addOpenBuilder()
                        .setTimeNanos(start.timeNanos())
                        .setId(start.id())
                        .setHost(start.host()));
        runs.pushes().forEach(run -> record.addPushes(encodeRun(run)));
        runs.processes().runs().forEach(run -> record.addProcesses(encodeRun(run)));
        runs.warnings()
                .forEach(warning -> record.addWarningsBuilder()
                        .setWarning(PointsCodec.encodeWarning(warning.warning()))
                        .setTimeNanos(warning.timeNanos()));
        runs.pingSettings()
                .ifPresent(pingSettings -> record.getStatedBuilder()
                        .setSettings(RulesCodec.encodeSettings(pingSettings.settings()))
                        .setSource(pingSettings.source())
                        .setSinceNanos(pingSettings.sinceNanos())
                        .setLatestNanos(pingSettings.latestNanos()));
        runs.pushTimes().map(RunRecords::encodePushHistory).ifPresent(record::setTimes);
        return record.build();
    }

    static RunHistory decodeRunHistory(RunsRecord record) {
        return new RunHistory(
                new PingHistory(
                        record.getPingsList().stream()
                                .map(RunRecords::decodeRun)
                                .toList(),
                        record.getOpenList().stream()
                                .map(start ->
                                        new PingHistory.Start(start.getTimeNanos(), start.getId(), start.getHost()))
                                .toList(),
                        record.getLog(),
                        record.getLogRunId(),
                        record.getOutput()),
                record.getPushesList().stream().map(RunRecords::decodeRun).toList(),
                record.hasTimes() ? Optional.of(decodePushHistory(record.getTimes())) : Optional.empty(),
                new ProcessHistory(record.getProcessesList().stream()
                        .map(RunRecords::decodeRun)
                        .toList()),
                record.getWarningsList().stream()
                        .map(warning -> new RunHistory.RecordedWarning(
                                PointsCodec.decodeWarning(warning.getWarning()), warning.getTimeNanos()))
                        .toList(),
                record.hasStated() ? Optional.of(decodePingSettings(record.getStated())) : Optional.empty(),
                GroupBackupStateCodec.decode(record.getDeletion()));
    }

    private static PingSettings decodePingSettings(RunsRecord.Stated record) {
        return new PingSettings(
                RulesCodec.decodeSettings(record.getSettings()),
                record.getSource(),
                record.getSinceNanos(),
                record.getLatestNanos());
    }

    static byte[] encodeRunCounters(JobRunCounters counters) {
        LedgerRecord.Builder record = LedgerRecord.newBuilder()
                .addAllCounts(counters.counts())
                .setLongestSeconds(counters.longestSeconds())
                .setHasPinged(counters.hasPinged())
                .setFailedAtNanos(counters.failedAtNanos());
        counters.pendingRuns()
                .forEach(run -> record.addOpen(run.id())
                        .addOpen(run.dueNanos())
                        .addOpen(run.result().position()));
        counters.jobWideSettings()
                .ifPresent(jobSettings -> record.setSettings(RulesCodec.encodeSettings(jobSettings.settings()))
                        .setGroup(ByteString.copyFrom(jobSettings.key().encoded()))
                        .setSource(jobSettings.source())
                        .setSinceNanos(jobSettings.sinceNanos()));
        return record.build().toByteArray();
    }

    static JobRunCounters decodeRunCounters(byte[] value) throws InvalidProtocolBufferException {
        LedgerRecord record = LedgerRecord.parseFrom(value);
        List<JobRunCounters.PendingRun> openRuns = new ArrayList<>();
        for (int i = 0; i < record.getOpenCount(); i += 3) {
            openRuns.add(new JobRunCounters.PendingRun(
                    record.getOpen(i),
                    record.getOpen(i + 1),
                    List.of(JobRunCounters.Result.values()).get((int) record.getOpen(i + 2))));
        }
        return new JobRunCounters(
                List.copyOf(record.getCountsList()),
                List.copyOf(openRuns),
                record.getLongestSeconds(),
                record.getFailedAtNanos(),
                record.getHasPinged(),
                record.hasSettings()
                        ? Optional.of(new JobRunCounters.JobWideSettings(
                                RulesCodec.decodeSettings(record.getSettings()),
                                GroupingKey.decode(record.getGroup().toByteArray()),
                                record.getSource(),
                                record.getSinceNanos()))
                        : Optional.empty());
    }

    static byte[] encodeRefusedPush(RefusedGroups.Entry entry) {
        return RefusedRecord.newBuilder()
                .setRefusal(encodeRun(entry.refusal()))
                .setUser(entry.user())
                .build()
                .toByteArray();
    }

    static RefusedGroups.Entry decodeRefusedPush(GroupingKey key, byte[] value) throws InvalidProtocolBufferException {
        RefusedRecord record = RefusedRecord.parseFrom(value);
        return new RefusedGroups.Entry(key, decodeRun(record.getRefusal()), record.getUser());
    }

    static GroupRecord.Remains encodeUndoState(DeletedGroup.UndoState undoState) {
        GroupRecord.Remains.Builder record = GroupRecord.Remains.newBuilder()
                .setPlace(undoState.runLocation().name())
                .setLedger(
                        ByteString.copyFrom(encodeRunCounters(JobRunCounters.EMPTY.with(undoState.jobWideSettings()))));
        undoState.refusal().ifPresent(entry -> record.setRefusal(ByteString.copyFrom(encodeRefusedPush(entry))));
        return record.build();
    }

    static DeletedGroup.UndoState decodeUndoState(GroupingKey key, GroupRecord.Remains record)
            throws InvalidProtocolBufferException {
        return new DeletedGroup.UndoState(
                DeletedGroup.RunLocation.valueOf(record.getPlace()),
                record.hasRefusal()
                        ? Optional.of(decodeRefusedPush(key, record.getRefusal().toByteArray()))
                        : Optional.empty(),
                decodeRunCounters(record.getLedger().toByteArray()).jobWideSettings());
    }

    static byte[] encodeFailures(GroupFailures failures) {
        FailuresRecord.Builder record = FailuresRecord.newBuilder().setTrashedUntilNanos(failures.trashedUntilNanos());
        failures.runs()
                .forEach(each -> record.addFailuresBuilder()
                        .setRun(encodeRun(each.run()))
                        .setOutput(each.output()));
        return record.build().toByteArray();
    }

    static GroupFailures decodeFailures(GroupingKey key, byte[] value) throws InvalidProtocolBufferException {
        FailuresRecord record = FailuresRecord.parseFrom(value);
        return new GroupFailures(
                key,
                record.getFailuresList().stream()
                        .map(each -> FailedRun.of(decodeRun(each.getRun()), each.getOutput()))
                        .toList(),
                record.getTrashedUntilNanos());
    }

    static byte[] encodePause(Pause pause) {
        return PauseRecord.newBuilder()
                .setSinceNanos(pause.sinceNanos())
                .setDurationMillis(pause.duration().toMillis())
                .setResumed(pause.isResumed())
                .setUser(pause.user())
                .setSource(pause.source())
                .setNote(pause.note())
                .build()
                .toByteArray();
    }

    static Pause decodePause(byte[] key, byte[] value) throws InvalidProtocolBufferException {
        PauseRecord record = PauseRecord.parseFrom(value);
        return new Pause(
                new Pause.Target(StoreKeys.parseGroupingKey(key), key[0] == StoreKeys.JOB_PAUSE),
                record.getSinceNanos(),
                Duration.ofMillis(record.getDurationMillis()),
                record.getResumed(),
                record.getUser(),
                record.getSource(),
                record.getNote());
    }

    private static RunRecord encodeRun(Run run) {
        return RunRecord.newBuilder()
                .setKind(run.kind().code())
                .setTimeNanos(run.timeNanos())
                .setStartNanos(run.startNanos())
                .setId(run.id())
                .setValue(run.value())
                .setDetail(run.detail())
                .setSource(run.source())
                .setHost(run.host())
                .build();
    }

    private static Run decodeRun(RunRecord record) {
        return new Run(
                Run.Kind.of(record.getKind())
                        .orElseThrow(() -> new IllegalArgumentException("unknown kind of run: " + record.getKind())),
                record.getTimeNanos(),
                record.getStartNanos(),
                record.getId(),
                record.getValue(),
                record.getDetail(),
                record.getSource(),
                record.getHost());
    }
}
