package dev.quorumgate.storage.codec;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.quorumgate.common.text.Reason;
import dev.quorumgate.proto.log.Outcomes;
import dev.quorumgate.proto.log.Restored;
import dev.quorumgate.state.command.Hint;
import dev.quorumgate.state.command.Outcome;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Encodes and decodes the outcomes of a log entry's commands. The encoding is compact, because nodes retain recent
 * outcomes.
 */
public final class OutcomeCodec {
    private OutcomeCodec() {}

    public static ByteString encode(List<Outcome> outcomes) {
        Outcomes.Builder encoded = Outcomes.newBuilder();
        outcomes.forEach(outcome -> encoded.addOutcomes(encode(outcome)));
        return encoded.build().toByteString();
    }

    /**
     * Decodes the outcomes that the leader returned for a batch.
     *
     * @throws IOException if the bytes are malformed, or do not contain exactly one outcome per command
     */
    public static List<Outcome> decode(ByteString bytes, int commandCount) throws IOException {
        List<Outcome> outcomes = decode(bytes);
        if (outcomes.size() != commandCount) {
            throw new IOException(outcomes.size() + " outcomes for " + commandCount + " commands");
        }
        return outcomes;
    }

    public static List<Outcome> decode(ByteString bytes) throws InvalidProtocolBufferException {
        return Outcomes.parseFrom(bytes).getOutcomesList().stream()
                .map(encoded -> decode(encoded))
                .toList();
    }

    private static dev.quorumgate.proto.log.Outcome encode(Outcome outcome) {
        dev.quorumgate.proto.log.Outcome.Builder encoded = dev.quorumgate.proto.log.Outcome.newBuilder();
        if (outcome instanceof Outcome.Rejected rejected) {
            encoded.setRejectedBecause(rejected.reason().text())
                    .setTypedReason(rejected.reason().storedIfTyped())
                    .setRejectedCause(encode(rejected.cause()))
                    .setRejectedPosition(rejected.position());
        } else if (outcome instanceof Outcome.UnexpectedCount unexpected) {
            encoded.setUnexpectedCount(unexpected.matchCount());
        } else if (outcome instanceof Outcome.Restored restored) {
            encoded.getRestoredBuilder()
                    .setGroups(restored.groups())
                    .setSkipped(restored.skipped())
                    .setReason(restored.reason().text())
                    .setTypedReason(restored.reason().storedIfTyped());
        } else if (outcome instanceof Outcome.SeriesChanged changed) {
            encoded.getSeriesChangedBuilder()
                    .setDeletion(changed.deletionId())
                    .setSeries(changed.series())
                    .setLost(changed.lost());
        } else if (outcome instanceof Outcome.Exported exported) {
            encoded.setRefusedPoints(PointsCodec.encode(exported.refused()))
                    .setRejectedCause(encode(exported.cause()))
                    .setForgottenPoints(exported.evictedSenderPoints())
                    .addAllWarnings(exported.warnings().stream()
                            .map(PointsCodec::encodeWarning)
                            .toList());
        } else if (outcome instanceof Outcome.RulesOutdated) {
            encoded.setOutdated(true);
        } else if (outcome instanceof Outcome.SendersFull) {
            encoded.setSendersFull(true);
        } else if (outcome instanceof Outcome.RetryTooLate) {
            encoded.setForgotten(true);
        } else if (outcome instanceof Outcome.Deferred) {
            encoded.setForgotten(true).setDeferred(true);
        } else if (outcome instanceof Outcome.Unfinished unfinished) {
            encoded.mergeFrom(encode(unfinished.partialOutcome()))
                    .setForgotten(true)
                    .getUnfinishedBuilder()
                    .setId(unfinished.id())
                    .setKeysDone(unfinished.itemsDone());
        } else if (outcome instanceof Outcome.Accepted accepted) {
            encoded.setDeletedGroups(accepted.deletedGroups());
            accepted.hint().ifPresent(hint -> encode(hint, encoded));
        }
        return encoded.build();
    }

    private static dev.quorumgate.proto.log.Outcome.Cause encode(Outcome.Cause cause) {
        return dev.quorumgate.proto.log.Outcome.Cause.valueOf(cause.name());
    }

    private static void encode(Hint hint, dev.quorumgate.proto.log.Outcome.Builder encoded) {
        if (hint instanceof Hint.NoSuchGroup noSuchGroup) {
            encoded.setGroupsOfJob(noSuchGroup.groupsOfJob());
        } else if (hint instanceof Hint.AlternatingSources alternating) {
            encoded.setAlternatingHost(alternating.otherHost());
        } else if (hint instanceof Hint.NotRestorable notRestorable) {
            encoded.setNotRestorable(notRestorable.groups());
        } else if (hint instanceof Hint.Repeated) {
            encoded.setRepeatedKey(true);
        } else if (hint instanceof Hint.PushedSince) {
            encoded.setPushedSince(true);
        } else if (hint instanceof Hint.DeletedSince) {
            encoded.setDeletedSince(true);
        } else if (hint instanceof Hint.Unchanged) {
            encoded.setUnchanged(true);
        } else if (hint instanceof Hint.MetricNotice treatment) {
            encoded.setTreatment(treatment.message());
        } else if (hint instanceof Hint.OwnTotals totals) {
            encoded.setOwnTotals(totals.name());
        } else if (hint instanceof Hint.FromBackup backup) {
            encoded.getBackupEffectsBuilder()
                    .addAllNames(
                            backup.effects().stream().map(Enum::name).sorted().toList());
        }
    }

    private static Outcome decode(dev.quorumgate.proto.log.Outcome encoded) {
        if (encoded.hasRejectedBecause()) {
            return new Outcome.Rejected(
                    decodeCause(encoded),
                    Reason.fromMessage(encoded.getRejectedBecause(), encoded.getTypedReason()),
                    encoded.getRejectedPosition());
        }
        if (encoded.hasRefusedPoints()) {
            return new Outcome.Exported(
                    PointsCodec.decode(encoded.getRefusedPoints()),
                    decodeCause(encoded),
                    encoded.getForgottenPoints(),
                    encoded.getWarningsList().stream()
                            .map(PointsCodec::decodeWarning)
                            .toList());
        }
        if (encoded.getOutdated()) {
            return new Outcome.RulesOutdated();
        }
        if (encoded.getSendersFull()) {
            return new Outcome.SendersFull();
        }
        if (encoded.hasUnfinished()) {
            return new Outcome.Unfinished(
                    encoded.getUnfinished().getId(),
                    encoded.getUnfinished().getKeysDone(),
                    decodeAppliedOutcome(encoded));
        }
        if (encoded.getForgotten()) {
            return encoded.getDeferred() ? new Outcome.Deferred() : new Outcome.RetryTooLate();
        }
        return decodeAppliedOutcome(encoded);
    }

    private static Outcome.Cause decodeCause(dev.quorumgate.proto.log.Outcome encoded) {
        return encoded.getRejectedCause() == dev.quorumgate.proto.log.Outcome.Cause.UNRECOGNIZED
                ? Outcome.Cause.INCONSISTENT
                : Outcome.Cause.valueOf(encoded.getRejectedCause().name());
    }

    private static Outcome decodeAppliedOutcome(dev.quorumgate.proto.log.Outcome encoded) {
        if (encoded.hasRestored()) {
            Restored restored = encoded.getRestored();
            return new Outcome.Restored(
                    restored.getGroups(),
                    restored.getSkipped(),
                    Reason.fromMessage(restored.getReason(), restored.getTypedReason()));
        }
        if (encoded.hasSeriesChanged()) {
            var changed = encoded.getSeriesChanged();
            return new Outcome.SeriesChanged(changed.getDeletion(), changed.getSeries(), changed.getLost());
        }
        if (encoded.hasUnexpectedCount()) {
            return new Outcome.UnexpectedCount(encoded.getUnexpectedCount());
        }
        return new Outcome.Accepted(
                encoded.getDeletedGroups(),
                switch (encoded.getHintCase()) {
                    case GROUPS_OF_JOB -> Optional.of(new Hint.NoSuchGroup(encoded.getGroupsOfJob()));
                    case ALTERNATING_HOST -> Optional.of(new Hint.AlternatingSources(encoded.getAlternatingHost()));
                    case PUSHED_SINCE -> Optional.of(new Hint.PushedSince());
                    case DELETED_SINCE -> Optional.of(new Hint.DeletedSince());
                    case UNCHANGED -> Optional.of(new Hint.Unchanged());
                    case NOT_RESTORABLE -> Optional.of(new Hint.NotRestorable(encoded.getNotRestorable()));
                    case REPEATED_KEY -> Optional.of(new Hint.Repeated());
                    case TREATMENT -> Optional.of(new Hint.MetricNotice(encoded.getTreatment()));
                    case OWN_TOTALS -> Optional.of(Hint.OwnTotals.valueOf(encoded.getOwnTotals()));
                    case BACKUP_EFFECTS ->
                        Optional.of(new Hint.FromBackup(encoded.getBackupEffects().getNamesList().stream()
                                .map(Hint.BackupEffect::valueOf)
                                .collect(Collectors.toUnmodifiableSet())));
                    case HINT_NOT_SET -> Optional.empty();
                });
    }
}
