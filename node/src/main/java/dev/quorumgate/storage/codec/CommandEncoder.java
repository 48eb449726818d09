package dev.quorumgate.storage.codec;

import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.proto.log.ChangeSeries;
import dev.quorumgate.proto.log.Client;
import dev.quorumgate.proto.log.Delete;
import dev.quorumgate.proto.log.DeleteGroups;
import dev.quorumgate.proto.log.DeleteMatching;
import dev.quorumgate.proto.log.Expire;
import dev.quorumgate.proto.log.Export;
import dev.quorumgate.proto.log.NoteRefusal;
import dev.quorumgate.proto.log.Ping;
import dev.quorumgate.proto.log.Push;
import dev.quorumgate.proto.log.PushGroups;
import dev.quorumgate.proto.log.RecordFailure;
import dev.quorumgate.proto.log.Restore;
import dev.quorumgate.proto.log.RestoreSeries;
import dev.quorumgate.proto.log.Resume;
import dev.quorumgate.proto.log.SetPauses;
import dev.quorumgate.proto.log.Wipe;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.rules.StoreLimits;
import java.util.UUID;

/** Converts commands to protobuf messages for the Raft log. */
final class CommandEncoder implements Command.Visitor<dev.quorumgate.proto.log.Command> {
    static final CommandEncoder INSTANCE = new CommandEncoder();

    private CommandEncoder() {}

    @Override
    public dev.quorumgate.proto.log.Command visitPush(Command.Push push) {
        return newCommandBuilder().setPush(encode(push)).build();
    }

    @Override
    public dev.quorumgate.proto.log.Command visitPushGroups(Command.PushGroups pushes) {
        PushGroups.Builder encoded = PushGroups.newBuilder();
        pushes.pushes().forEach(push -> encoded.addPushes(encode(push)));
        return newCommandBuilder().setPushGroups(encoded).build();
    }

    @Override
    public dev.quorumgate.proto.log.Command visitRecordFailure(Command.RecordFailure failure) {
        RecordFailure.Builder encoded = RecordFailure.newBuilder()
                .setKey(encode(failure.key()))
                .setReason(failure.reason().text())
                .setTypedReason(failure.reason().storedIfTyped())
                .setSource(failure.source());
        if (!failure.limits().equals(StoreLimits.UNLIMITED)) {
            encoded.setLimits(encode(failure.limits()));
        }
        return newCommandBuilder().setRecordFailure(encoded).build();
    }

    @Override
    public dev.quorumgate.proto.log.Command visitRecordRefusal(Command.RecordRefusal refusal) {
        return newCommandBuilder()
                .setNoteRefusal(NoteRefusal.newBuilder()
                        .setKey(encode(refusal.key()))
                        .setReason(refusal.reason().text())
                        .setTypedReason(refusal.reason().storedIfTyped())
                        .setSource(refusal.source()))
                .build();
    }

    @Override
    public dev.quorumgate.proto.log.Command visitPing(Command.Ping ping) {
        return newCommandBuilder().setPing(encode(ping)).build();
    }

    private static Ping encode(Command.Ping ping) {
        return Ping.newBuilder()
                .setKey(encode(ping.key()))
                .setSignal(Ping.Signal.valueOf(ping.signal().name()))
                .setExitCode(ping.exitCode())
                .setRunId(ping.runId())
                .setOutput(ping.output())
                .setSettings(RulesCodec.encodeSettings(ping.settings()))
                .setHost(ping.host())
                .setMistake(ping.error().text())
                .setTypedMistake(ping.error().storedIfTyped())
                .setScheduleError(ping.scheduleError().text())
                .setTypedScheduleError(ping.scheduleError().storedIfTyped())
                .setFailureReason(ping.failureReason().text())
                .setTypedFailureReason(ping.failureReason().storedIfTyped())
                .setChecked(ping.checked())
                .setLimits(encode(ping.limits()))
                .setSource(ping.source())
                .build();
    }

    @Override
    public dev.quorumgate.proto.log.Command visitExport(Command.Export export) {
        Export.Builder encoded = Export.newBuilder()
                .setKey(encode(export.key()))
                .addAllResourceLabels(export.resourceLabels())
                .setId(export.id())
                .setContinuation(export.isContinuation())
                .setRefused(PointsCodec.encode(export.refused()))
                .setChecked(export.checked())
                .setLimits(encode(export.limits()))
                .setSenderBytesMax(export.senderBytesMax())
                .setSource(export.source());
        export.metrics().forEach(points -> encoded.addMetrics(PointsCodec.encode(points)));
        export.process().map(PointsCodec::encodeProcess).ifPresent(encoded::setProcess);
        return newCommandBuilder().setExport(encoded).build();
    }

    @Override
    public dev.quorumgate.proto.log.Command visitDelete(Command.Delete delete) {
        return newCommandBuilder()
                .setDelete(Delete.newBuilder().setKey(encode(delete.key())))
                .build();
    }

    @Override
    public dev.quorumgate.proto.log.Command visitDeleteMatching(Command.DeleteMatching delete) {
        DeleteMatching.Builder encoded =
                DeleteMatching.newBuilder().addAllMatchers(SelectorCodec.encode(delete.selector()));
        delete.expectedCount().ifPresent(encoded::setExpectedCount);
        if (delete.stepsMax() != Command.DeleteMatching.UNLIMITED_STEPS) {
            encoded.setStepsMax(delete.stepsMax());
        }
        delete.seenSequence().ifPresent(encoded::setSeenSequence);
        return newCommandBuilder().setDeleteMatching(encoded).build();
    }

    @Override
    public dev.quorumgate.proto.log.Command visitWipe(Command.Wipe wipe) {
        return newCommandBuilder().setWipe(Wipe.getDefaultInstance()).build();
    }

    @Override
    public dev.quorumgate.proto.log.Command visitDeleteGroups(Command.DeleteGroups delete) {
        DeleteGroups.Builder encoded = DeleteGroups.newBuilder()
                .setPurpose(DeleteGroups.Purpose.valueOf(delete.purpose().name()))
                .setHasMore(delete.hasMore());
        delete.deletionId().ifPresent(encoded::setDeletion);
        delete.keys().forEach(key -> encoded.addKeys(encode(key)));
        return newCommandBuilder().setDeleteGroups(encoded).build();
    }

    @Override
    public dev.quorumgate.proto.log.Command visitRestore(Command.Restore restore) {
        Restore.Builder encoded = Restore.newBuilder()
                .addAllDeletions(restore.deletions())
                .setChecked(restore.checked())
                .setLimits(encode(restore.limits()));
        restore.keys().forEach(key -> encoded.addKeys(encode(key)));
        return newCommandBuilder().setRestore(encoded).build();
    }

    @Override
    public dev.quorumgate.proto.log.Command visitChangeSeries(Command.ChangeSeries change) {
        ChangeSeries.Builder encoded = ChangeSeries.newBuilder()
                .setKey(encode(change.key()))
                .setAction(ChangeSeries.Action.valueOf(change.action().name()))
                .setHasMore(change.hasMore());
        change.series().forEach(family -> encoded.addSeries(FamilyCodec.encode(family)));
        change.deletionId().ifPresent(encoded::setDeletion);
        return newCommandBuilder().setChangeSeries(encoded).build();
    }

    @Override
    public dev.quorumgate.proto.log.Command visitRestoreSeries(Command.RestoreSeries restore) {
        return newCommandBuilder()
                .setRestoreSeries(RestoreSeries.newBuilder()
                        .setKey(encode(restore.key()))
                        .setDeletion(restore.deletionId())
                        .setChecked(restore.checked())
                        .setLimits(encode(restore.limits())))
                .build();
    }

    @Override
    public dev.quorumgate.proto.log.Command visitKeyedPush(Command.KeyedPush keyedPush) {
        UUID key = keyedPush.idempotencyKey();
        return newCommandBuilder()
                .setPush(encode(keyedPush.push()))
                .setOperator(Client.newBuilder()
                        .setKeyHigh(key.getMostSignificantBits())
                        .setKeyLow(key.getLeastSignificantBits()))
                .build();
    }

    @Override
    public dev.quorumgate.proto.log.Command visitSetRules(Command.SetRules change) {
        dev.quorumgate.proto.log.Command.Builder encoded = newCommandBuilder()
                .setSetRules(RulesCodec.encode(change.rules()).toByteString());
        change.ifVersion().ifPresent(encoded::setIfRulesVersion);
        return encoded.build();
    }

    @Override
    public dev.quorumgate.proto.log.Command visitExpire(Command.Expire expire) {
        Expire.Builder encoded =
                Expire.newBuilder().setClockNanos(expire.clockNanos()).setElapsedNanos(expire.elapsedNanos());
        expire.keys().forEach(key -> encoded.addKeys(encode(key)));
        return newCommandBuilder().setExpire(encoded).build();
    }

    @Override
    public dev.quorumgate.proto.log.Command visitResume(Command.Resume resume) {
        return newCommandBuilder()
                .setResume(Resume.newBuilder().setId(resume.id()))
                .build();
    }

    @Override
    public dev.quorumgate.proto.log.Command visitRequest(Command.Request request) {
        Client.Builder client = Client.newBuilder().addAllUserNames(request.userNames());
        request.idempotencyKey()
                .ifPresent(key ->
                        client.setKeyHigh(key.getMostSignificantBits()).setKeyLow(key.getLeastSignificantBits()));
        return request.command().accept(this).toBuilder().setClient(client).build();
    }

    @Override
    public dev.quorumgate.proto.log.Command visitSetPauses(Command.SetPauses pauses) {
        SetPauses.Builder encoded = SetPauses.newBuilder()
                .setJob(pauses.job())
                .setDurationMillis(pauses.duration().toMillis())
                .setUser(pauses.user())
                .setSource(pauses.source())
                .setNote(pauses.note());
        pauses.checks()
                .forEach(check ->
                        encoded.addChecksBuilder().setKey(encode(check.key())).setGroup(encode(check.group())));
        return newCommandBuilder().setSetPauses(encoded).build();
    }

    private static dev.quorumgate.proto.log.Command.Builder newCommandBuilder() {
        return dev.quorumgate.proto.log.Command.newBuilder();
    }

    private static Push encode(Command.Push push) {
        Push.Builder encoded = Push.newBuilder()
                .setKey(encode(push.key()))
                .setScope(push.scope() == Command.Scope.GROUP ? Push.Scope.GROUP : Push.Scope.NAMED_FAMILIES)
                .setChecked(push.checked())
                .setSource(push.source());
        push.imported()
                .ifPresent(times -> encoded.getImportedBuilder()
                        .setPushedAtNanos(times.pushedAtNanos())
                        .setFailedAtNanos(times.failedAtNanos())
                        .setUndoesDeletion(times.undoesDeletion())
                        .setAddsToTotals(times.addsToTotals()));
        push.imported()
                .flatMap(Command.ImportMetadata::backupState)
                .ifPresent(backupState ->
                        encoded.getImportedBuilder().setSaved(GroupBackupStateCodec.encode(backupState)));
        push.settings().ifPresent(ping -> encoded.setSettings(encode(ping)));
        if (!push.limits().equals(StoreLimits.UNLIMITED)) {
            encoded.setLimits(encode(push.limits()));
        }
        for (MetricFamily family : push.families()) {
            encoded.addFamilies(FamilyCodec.encode(family));
        }
        return encoded.build();
    }

    private static dev.quorumgate.proto.log.StoreLimits encode(StoreLimits limits) {
        dev.quorumgate.proto.log.StoreLimits.Builder encoded = dev.quorumgate.proto.log.StoreLimits.newBuilder();
        if (limits.groups() != StoreLimits.NONE) {
            encoded.setGroups(limits.groups());
        }
        if (limits.series() != StoreLimits.NONE) {
            encoded.setSeries(limits.series());
        }
        return encoded.build();
    }

    private static dev.quorumgate.proto.log.GroupingKey encode(GroupingKey key) {
        dev.quorumgate.proto.log.GroupingKey.Builder encoded = dev.quorumgate.proto.log.GroupingKey.newBuilder();
        for (Label label : key.labels()) {
            encoded.addLabelsBuilder().setName(label.name()).setValue(label.value());
        }
        return encoded.build();
    }
}
