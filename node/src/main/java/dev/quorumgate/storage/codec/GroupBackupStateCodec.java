package dev.quorumgate.storage.codec;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.quorumgate.common.text.Reason;
import dev.quorumgate.proto.log.Deletion;
import dev.quorumgate.proto.log.SavedGroup.Settings;
import dev.quorumgate.state.command.DeletionKind;
import dev.quorumgate.state.command.FamilyOrigin;
import dev.quorumgate.state.command.GroupBackupState;
import dev.quorumgate.state.command.GroupBackupState.SavedSender;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Converts a {@link GroupBackupState} to and from the {@code SavedGroup} protobuf message, which both the Raft log and
 * the admin service use.
 */
public final class GroupBackupStateCodec {
    private GroupBackupStateCodec() {}

    public static dev.quorumgate.proto.log.SavedGroup encode(GroupBackupState saved) {
        var encoded = dev.quorumgate.proto.log.SavedGroup.newBuilder()
                .setSavedAtNanos(saved.savedAtNanos())
                .putAllFamilyTimes(saved.familyTimes())
                .putAllRunGauges(saved.runGauges())
                .setOutput(saved.output())
                .setFailureReason(saved.failureReason().stored())
                .setFailureSource(saved.failureSource())
                .setReplacedBy(saved.replacedBy())
                .setOldestPushNanos(saved.oldestPushNanos())
                .setExpired(saved.isExpired())
                .setHasExports(saved.hasExports())
                .setRenamed(saved.isRenamed())
                .setGone(saved.isTombstone())
                .setDeletion(encode(saved.deletion()))
                .setNeedsRule(saved.totals().needsRule())
                .setOverlaps(saved.totals().overlaps());
        saved.totals().senders().forEach(sender -> encoded.addSenders(encode(sender)));
        saved.familyOrigins().forEach((name, origin) -> encoded.putFamilyOrigins(name, origin.code()));
        saved.pingSettings().map(GroupBackupStateCodec::encode).ifPresent(encoded::setStated);
        saved.jobSettings().map(GroupBackupStateCodec::encode).ifPresent(encoded::setSettingsOfJob);
        saved.runIntervals()
                .ifPresent(intervals -> encoded.getPaceBuilder()
                        .setFirstNanos(intervals.firstNanos())
                        .setLastNanos(intervals.lastNanos())
                        .setPauseSeconds(intervals.gapSeconds())
                        .setEarlierPauseSeconds(intervals.earlierGapSeconds()));
        saved.runs().forEach(run -> encoded.addRuns(encode(run)));
        saved.failures()
                .forEach(failure -> encoded.addFailuresBuilder()
                        .setRun(encode(failure.run()))
                        .setOutput(failure.output()));
        return encoded.build();
    }

    private static dev.quorumgate.proto.log.SavedGroup.Run encode(GroupBackupState.SavedRun run) {
        return dev.quorumgate.proto.log.SavedGroup.Run.newBuilder()
                .setKind(run.kind())
                .setTimeNanos(run.timeNanos())
                .setStartNanos(run.startNanos())
                .setId(run.id())
                .setValue(run.value())
                .setDetail(run.detail())
                .setSource(run.source())
                .setHost(run.host())
                .build();
    }

    private static GroupBackupState.SavedRun decode(dev.quorumgate.proto.log.SavedGroup.Run run) {
        return new GroupBackupState.SavedRun(
                run.getKind(),
                run.getTimeNanos(),
                run.getStartNanos(),
                run.getId(),
                run.getValue(),
                run.getDetail(),
                run.getSource(),
                run.getHost());
    }

    public static GroupBackupState decode(ByteString encoded) throws InvalidProtocolBufferException {
        try {
            return decode(dev.quorumgate.proto.log.SavedGroup.parseFrom(encoded));
        } catch (IllegalStateException e) {
            throw new InvalidProtocolBufferException(e);
        }
    }

    static GroupBackupState decode(dev.quorumgate.proto.log.SavedGroup saved) {
        return new GroupBackupState(
                saved.getSavedAtNanos(),
                saved.getFamilyTimesMap(),
                saved.getFamilyOriginsMap().entrySet().stream()
                        .collect(Collectors.toMap(Map.Entry::getKey, origin -> FamilyOrigin.of(origin.getValue()))),
                saved.getRunGaugesMap(),
                saved.getRunsList().stream().map(GroupBackupStateCodec::decode).toList(),
                saved.getOutput(),
                saved.getFailuresList().stream()
                        .map(failure ->
                                new GroupBackupState.SavedFailure(decode(failure.getRun()), failure.getOutput()))
                        .toList(),
                new Reason(saved.getFailureReason()),
                saved.getFailureSource(),
                saved.getReplacedBy(),
                saved.getOldestPushNanos(),
                saved.getExpired(),
                saved.getHasExports(),
                saved.getRenamed(),
                saved.getGone(),
                decode(saved.getDeletion()),
                Optional.of(saved.getStated())
                        .filter(unused -> saved.hasStated())
                        .map(GroupBackupStateCodec::decode),
                Optional.of(saved.getSettingsOfJob())
                        .filter(unused -> saved.hasSettingsOfJob())
                        .map(GroupBackupStateCodec::decode),
                Optional.of(saved.getPace())
                        .filter(unused -> saved.hasPace())
                        .map(intervals -> new GroupBackupState.SavedRunIntervals(
                                intervals.getFirstNanos(),
                                intervals.getLastNanos(),
                                intervals.getPauseSeconds(),
                                intervals.getEarlierPauseSeconds())),
                new GroupBackupState.TotalsContext(
                        saved.getNeedsRule(),
                        saved.getOverlaps(),
                        saved.getSendersList().stream()
                                .map(GroupBackupStateCodec::decode)
                                .toList()));
    }

    /** Encodes a request that imports only senders. It has no group, like a tombstone without runs. */
    public static dev.quorumgate.proto.log.SavedGroup encodeSenders(long savedAtNanos, List<SavedSender> senders) {
        return dev.quorumgate.proto.log.SavedGroup.newBuilder()
                .setSavedAtNanos(savedAtNanos)
                .setGone(true)
                .addAllSenders(
                        senders.stream().map(GroupBackupStateCodec::encode).toList())
                .build();
    }

    private static dev.quorumgate.proto.log.SavedGroup.Sender encode(SavedSender sender) {
        var encoded = dev.quorumgate.proto.log.SavedGroup.Sender.newBuilder()
                .setId(sender.id())
                .setStartNanos(sender.startNanos())
                .setSeenNanos(sender.seenNanos())
                .setHasReturned(sender.mayHaveBeenEvicted());
        sender.values().forEach((id, value) -> encoded.putValues(id, ByteString.copyFrom(value)));
        return encoded.build();
    }

    private static SavedSender decode(dev.quorumgate.proto.log.SavedGroup.Sender saved) {
        SortedMap<Long, byte[]> values = new TreeMap<>();
        saved.getValuesMap().forEach((id, value) -> values.put(id, value.toByteArray()));
        return new SavedSender(
                saved.getId(), saved.getStartNanos(), saved.getSeenNanos(), saved.getHasReturned(), values);
    }

    public static Deletion encode(DeletionKind kind) {
        return switch (kind) {
            case NONE -> Deletion.DELETION_NONE;
            case BY_PATH -> Deletion.DELETION_BY_PATH;
            case BY_SELECTOR -> Deletion.DELETION_BY_SELECTOR;
        };
    }

    public static DeletionKind decode(Deletion kind) {
        return switch (kind) {
            case DELETION_NONE, UNRECOGNIZED -> DeletionKind.NONE;
            case DELETION_BY_PATH -> DeletionKind.BY_PATH;
            case DELETION_BY_SELECTOR -> DeletionKind.BY_SELECTOR;
        };
    }

    private static Settings encode(GroupBackupState.SavedSettings saved) {
        return Settings.newBuilder()
                .setSettings(RulesCodec.encodeSettings(saved.settings()))
                .setSource(saved.source())
                .setSinceNanos(saved.sinceNanos())
                .setLatestNanos(saved.latestNanos())
                .build();
    }

    private static GroupBackupState.SavedSettings decode(Settings saved) {
        return new GroupBackupState.SavedSettings(
                RulesCodec.decodeSettings(saved.getSettings()),
                saved.getSource(),
                saved.getSinceNanos(),
                saved.getLatestNanos());
    }
}
