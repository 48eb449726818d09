package dev.quorumgate.storage.codec;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.quorumgate.state.command.SavedGroup;

/** Encodes and decodes the {@code SavedGroup} messages of the log, which the admin port takes as well. */
public final class SavedGroupCodec {
    private SavedGroupCodec() {}

    public static dev.quorumgate.proto.log.SavedGroup encode(SavedGroup saved) {
        var encoded = dev.quorumgate.proto.log.SavedGroup.newBuilder()
                .setSavedAtNanos(saved.savedAtNanos())
                .putAllFamilyTimes(saved.familyTimes())
                .putAllRunGauges(saved.runGauges())
                .setOutput(saved.output())
                .setFailureReason(saved.failureReason())
                .setFailureSource(saved.failureSource())
                .setReplacedBy(saved.replacedBy())
                .setOldestPushNanos(saved.oldestPushNanos())
                .setExpired(saved.isExpired())
                .setHasExports(saved.hasExports())
                .setRenamed(saved.isRenamed());
        for (SavedGroup.SavedRun run : saved.runs()) {
            encoded.addRunsBuilder()
                    .setKind(run.kind())
                    .setTimeNanos(run.timeNanos())
                    .setStartNanos(run.startNanos())
                    .setId(run.id())
                    .setValue(run.value())
                    .setDetail(run.detail())
                    .setSource(run.source());
        }
        return encoded.build();
    }

    public static SavedGroup decode(ByteString encoded) throws InvalidProtocolBufferException {
        return decode(dev.quorumgate.proto.log.SavedGroup.parseFrom(encoded));
    }

    static SavedGroup decode(dev.quorumgate.proto.log.SavedGroup saved) {
        return new SavedGroup(
                saved.getSavedAtNanos(),
                saved.getFamilyTimesMap(),
                saved.getRunGaugesMap(),
                saved.getRunsList().stream()
                        .map(run -> new SavedGroup.SavedRun(
                                run.getKind(),
                                run.getTimeNanos(),
                                run.getStartNanos(),
                                run.getId(),
                                run.getValue(),
                                run.getDetail(),
                                run.getSource()))
                        .toList(),
                saved.getOutput(),
                saved.getFailureReason(),
                saved.getFailureSource(),
                saved.getReplacedBy(),
                saved.getOldestPushNanos(),
                saved.getExpired(),
                saved.getHasExports(),
                saved.getRenamed());
    }
}
