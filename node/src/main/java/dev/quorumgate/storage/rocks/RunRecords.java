package dev.quorumgate.storage.rocks;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.proto.store.GroupRecord;
import dev.quorumgate.proto.store.JobRecord;
import dev.quorumgate.proto.store.LedgerRecord;
import dev.quorumgate.proto.store.RefusedRecord;
import dev.quorumgate.proto.store.RunRecord;
import dev.quorumgate.proto.store.RunsRecord;
import dev.quorumgate.state.runs.JobRunCounters;
import dev.quorumgate.state.runs.PingHistory;
import dev.quorumgate.state.runs.PingSettings;
import dev.quorumgate.state.runs.ProcessHistory;
import dev.quorumgate.state.runs.PushHistory;
import dev.quorumgate.state.runs.RefusedGroups;
import dev.quorumgate.state.runs.Run;
import dev.quorumgate.state.runs.RunHistory;
import dev.quorumgate.state.runs.RunIntervals;
import dev.quorumgate.state.view.DeletedGroup;
import dev.quorumgate.storage.codec.PointsCodec;
import dev.quorumgate.storage.codec.RulesCodec;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Encodes and decodes the store records for job monitoring: push and run histories, run counters and refused pushes.
 */
final class RunRecords {
    private RunRecords() {}

    static JobRecord job(PushHistory pushes) {
        JobRecord.Builder record = JobRecord.newBuilder()
                .setFirstPush(pushes.first())
                .setLastPush(pushes.last())
                .setHasRepeated(pushes.hasRepeated());
        pushes.pauses()
                .forEach(pause -> record.addPausesBuilder()
                        .setStart(pause.start())
                        .setEnd(pause.end())
                        .setSlowdown(pause.isSlowdown()));
        return record.build();
    }

    static PushHistory jobOf(JobRecord record) {
        return PushHistory.of(
                record.getFirstPush(),
                record.getLastPush(),
                record.getHasRepeated(),
                record.getPausesList().stream()
                        .map(pause -> new PushHistory.Pause(pause.getStart(), pause.getEnd(), pause.getSlowdown()))
                        .toList());
    }

    static GroupRecord.Pace pace(RunIntervals pace) {
        return GroupRecord.Pace.newBuilder()
                .setFirstNanos(pace.firstNanos())
                .setLastNanos(pace.lastNanos())
                .setPauseSeconds(pace.pauseSeconds())
                .setEarlierPauseSeconds(pace.earlierPauseSeconds())
                .setEmptyPushNanos(pace.emptyPushNanos())
                .build();
    }

    static RunIntervals paceOf(GroupRecord.Pace record) {
        return new RunIntervals(
                record.getFirstNanos(),
                record.getLastNanos(),
                record.getPauseSeconds(),
                record.getEarlierPauseSeconds(),
                record.getEmptyPushNanos());
    }

    static RunsRecord runs(RunHistory runs) {
        PingHistory pings = runs.pings();
        RunsRecord.Builder record = RunsRecord.newBuilder().setLog(pings.log()).setOutput(pings.output());
        pings.ended().forEach(run -> record.addPings(run(run)));
        pings.open()
                .forEach(start -> record.addOpenBuilder()
                        .setTimeNanos(start.timeNanos())
                        .setId(start.id())
                        .setHost(start.host()));
        runs.pushes().forEach(run -> record.addPushes(run(run)));
        runs.processes().runs().forEach(run -> record.addProcesses(run(run)));
        runs.warnings()
                .forEach(each -> record.addWarningsBuilder()
                        .setWarning(PointsCodec.encodeWarning(each.warning()))
                        .setTimeNanos(each.timeNanos()));
        runs.stated()
                .ifPresent(stated -> record.getStatedBuilder()
                        .setSettings(RulesCodec.encodeSettings(stated.settings()))
                        .setSource(stated.source())
                        .setSinceNanos(stated.sinceNanos())
                        .setLatestNanos(stated.latestNanos()));
        runs.times().map(RunRecords::job).ifPresent(record::setTimes);
        return record.build();
    }

    static RunHistory runsOf(RunsRecord record) {
        return new RunHistory(
                new PingHistory(
                        record.getPingsList().stream().map(RunRecords::runOf).toList(),
                        record.getOpenList().stream()
                                .map(start ->
                                        new PingHistory.Start(start.getTimeNanos(), start.getId(), start.getHost()))
                                .toList(),
                        record.getLog(),
                        record.getOutput()),
                record.getPushesList().stream().map(RunRecords::runOf).toList(),
                record.hasTimes() ? Optional.of(jobOf(record.getTimes())) : Optional.empty(),
                new ProcessHistory(record.getProcessesList().stream()
                        .map(RunRecords::runOf)
                        .toList()),
                record.getWarningsList().stream()
                        .map(each -> new RunHistory.Warned(
                                PointsCodec.decodeWarning(each.getWarning()), each.getTimeNanos()))
                        .toList(),
                record.hasStated() ? Optional.of(statedOf(record.getStated())) : Optional.empty());
    }

    private static PingSettings statedOf(RunsRecord.Stated record) {
        return new PingSettings(
                RulesCodec.decodeSettings(record.getSettings()),
                record.getSource(),
                record.getSinceNanos(),
                record.getLatestNanos());
    }

    static byte[] ledger(JobRunCounters ledger) {
        LedgerRecord.Builder record = LedgerRecord.newBuilder()
                .addAllCounts(ledger.counts())
                .setLongestSeconds(ledger.longestSeconds())
                .setHasPinged(ledger.hasPinged())
                .setFailedAtNanos(ledger.failedAtNanos());
        ledger.open()
                .forEach(run -> record.addOpen(run.id())
                        .addOpen(run.dueNanos())
                        .addOpen(run.result().position()));
        ledger.description()
                .ifPresent(known -> record.setSettings(RulesCodec.encodeSettings(known.settings()))
                        .setGroup(ByteString.copyFrom(known.key().encoded()))
                        .setSource(known.source())
                        .setSinceNanos(known.sinceNanos()));
        return record.build().toByteArray();
    }

    static JobRunCounters ledgerOf(byte[] value) throws InvalidProtocolBufferException {
        LedgerRecord record = LedgerRecord.parseFrom(value);
        List<JobRunCounters.Open> open = new ArrayList<>();
        for (int i = 0; i < record.getOpenCount(); i += 3) {
            open.add(new JobRunCounters.Open(
                    record.getOpen(i),
                    record.getOpen(i + 1),
                    List.of(JobRunCounters.Result.values()).get((int) record.getOpen(i + 2))));
        }
        return new JobRunCounters(
                List.copyOf(record.getCountsList()),
                List.copyOf(open),
                record.getLongestSeconds(),
                record.getFailedAtNanos(),
                record.getHasPinged(),
                record.hasSettings()
                        ? Optional.of(new JobRunCounters.Description(
                                RulesCodec.decodeSettings(record.getSettings()),
                                GroupingKey.decode(record.getGroup().toByteArray()),
                                record.getSource(),
                                record.getSinceNanos()))
                        : Optional.empty());
    }

    static byte[] refused(RefusedGroups.Entry entry) {
        return RefusedRecord.newBuilder()
                .setRefusal(run(entry.refusal()))
                .setUser(entry.user())
                .build()
                .toByteArray();
    }

    static RefusedGroups.Entry refusedOf(GroupingKey key, byte[] value) throws InvalidProtocolBufferException {
        RefusedRecord record = RefusedRecord.parseFrom(value);
        return new RefusedGroups.Entry(key, runOf(record.getRefusal()), record.getUser());
    }

    static GroupRecord.Remains remains(DeletedGroup.Remains remains) {
        GroupRecord.Remains.Builder record = GroupRecord.Remains.newBuilder()
                .setPlace(remains.place().name())
                .setLedger(ByteString.copyFrom(ledger(JobRunCounters.EMPTY.with(remains.settingsOfJob()))));
        remains.refusal().ifPresent(entry -> record.setRefusal(ByteString.copyFrom(refused(entry))));
        return record.build();
    }

    static DeletedGroup.Remains remainsOf(GroupingKey key, GroupRecord.Remains record)
            throws InvalidProtocolBufferException {
        return new DeletedGroup.Remains(
                DeletedGroup.Place.valueOf(record.getPlace()),
                record.hasRefusal()
                        ? Optional.of(refusedOf(key, record.getRefusal().toByteArray()))
                        : Optional.empty(),
                ledgerOf(record.getLedger().toByteArray()).description());
    }

    private static RunRecord run(Run run) {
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

    private static Run runOf(RunRecord record) {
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
