package dev.quorumgate.storage.codec;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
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
    public static List<Outcome> decode(ByteString bytes, int commands) throws IOException {
        List<Outcome> outcomes = decode(bytes);
        if (outcomes.size() != commands) {
            throw new IOException(outcomes.size() + " outcomes for " + commands + " commands");
        }
        return outcomes;
    }

    public static List<Outcome> decode(ByteString bytes) throws InvalidProtocolBufferException {
        return Outcomes.parseFrom(bytes).getOutcomesList().stream()
                .map(one -> decode(one))
                .toList();
    }

    private static dev.quorumgate.proto.log.Outcome encode(Outcome outcome) {
        dev.quorumgate.proto.log.Outcome.Builder encoded = dev.quorumgate.proto.log.Outcome.newBuilder();
        if (outcome instanceof Outcome.Rejected rejected) {
            encoded.setRejectedBecause(rejected.reason())
                    .setRejectedCause(encode(rejected.cause()))
                    .setRejectedPosition(rejected.position());
        } else if (outcome instanceof Outcome.UnexpectedCount unexpected) {
            encoded.setUnexpectedCount(unexpected.matching());
        } else if (outcome instanceof Outcome.Restored restored) {
            encoded.getRestoredBuilder()
                    .setGroups(restored.groups())
                    .setSkipped(restored.skipped())
                    .setReason(restored.reason());
        } else if (outcome instanceof Outcome.SeriesChanged changed) {
            encoded.getSeriesChangedBuilder()
                    .setDeletion(changed.deletion())
                    .setSeries(changed.series())
                    .setLost(changed.lost());
        } else if (outcome instanceof Outcome.Exported exported) {
            encoded.setRefusedPoints(PointsCodec.encode(exported.refused()))
                    .setRejectedCause(encode(exported.cause()))
                    .setForgottenPoints(exported.forgotten())
                    .addAllWarnings(exported.warnings().stream()
                            .map(PointsCodec::encodeWarning)
                            .toList());
        } else if (outcome instanceof Outcome.Outdated) {
            encoded.setOutdated(true);
        } else if (outcome instanceof Outcome.Forgotten) {
            encoded.setForgotten(true);
        } else if (outcome instanceof Outcome.Deferred) {
            encoded.setForgotten(true).setDeferred(true);
        } else if (outcome instanceof Outcome.Unfinished unfinished) {
            encoded.mergeFrom(encode(unfinished.soFar()))
                    .setForgotten(true)
                    .getUnfinishedBuilder()
                    .setId(unfinished.id())
                    .setKeysDone(unfinished.keysDone());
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
        } else if (hint instanceof Hint.NotRestorable lost) {
            encoded.setNotRestorable(lost.groups());
        } else if (hint instanceof Hint.Repeated) {
            encoded.setRepeatedKey(true);
        } else if (hint instanceof Hint.PushedSince) {
            encoded.setPushedSince(true);
        } else if (hint instanceof Hint.DeletedSince) {
            encoded.setDeletedSince(true);
        } else if (hint instanceof Hint.Unchanged) {
            encoded.setUnchanged(true);
        } else if (hint instanceof Hint.Treatment treatment) {
            encoded.setTreatment(treatment.sentence());
        } else if (hint instanceof Hint.OwnTotals totals) {
            encoded.setOwnTotals(totals.name());
        } else if (hint instanceof Hint.FromBackup backup) {
            encoded.getBackupEffectsBuilder()
                    .addAllNames(
                            backup.effects().stream().map(Enum::name).sorted().toList());
        }
    }

    private static Outcome decode(dev.quorumgate.proto.log.Outcome one) {
        if (one.hasRejectedBecause()) {
            return new Outcome.Rejected(causeOf(one), one.getRejectedBecause(), one.getRejectedPosition());
        }
        if (one.hasRefusedPoints()) {
            return new Outcome.Exported(
                    PointsCodec.decode(one.getRefusedPoints()),
                    causeOf(one),
                    one.getForgottenPoints(),
                    one.getWarningsList().stream()
                            .map(PointsCodec::decodeWarning)
                            .toList());
        }
        if (one.getOutdated()) {
            return new Outcome.Outdated();
        }
        if (one.hasUnfinished()) {
            return new Outcome.Unfinished(
                    one.getUnfinished().getId(), one.getUnfinished().getKeysDone(), effect(one));
        }
        if (one.getForgotten()) {
            return one.getDeferred() ? new Outcome.Deferred() : new Outcome.Forgotten();
        }
        return effect(one);
    }

    private static Outcome.Cause causeOf(dev.quorumgate.proto.log.Outcome one) {
        return one.getRejectedCause() == dev.quorumgate.proto.log.Outcome.Cause.UNRECOGNIZED
                ? Outcome.Cause.INCONSISTENT
                : Outcome.Cause.valueOf(one.getRejectedCause().name());
    }

    private static Outcome effect(dev.quorumgate.proto.log.Outcome one) {
        if (one.hasRestored()) {
            Restored restored = one.getRestored();
            return new Outcome.Restored(restored.getGroups(), restored.getSkipped(), restored.getReason());
        }
        if (one.hasSeriesChanged()) {
            var changed = one.getSeriesChanged();
            return new Outcome.SeriesChanged(changed.getDeletion(), changed.getSeries(), changed.getLost());
        }
        if (one.hasUnexpectedCount()) {
            return new Outcome.UnexpectedCount(one.getUnexpectedCount());
        }
        return new Outcome.Accepted(
                one.getDeletedGroups(),
                switch (one.getHintCase()) {
                    case GROUPS_OF_JOB -> Optional.of(new Hint.NoSuchGroup(one.getGroupsOfJob()));
                    case ALTERNATING_HOST -> Optional.of(new Hint.AlternatingSources(one.getAlternatingHost()));
                    case PUSHED_SINCE -> Optional.of(new Hint.PushedSince());
                    case DELETED_SINCE -> Optional.of(new Hint.DeletedSince());
                    case UNCHANGED -> Optional.of(new Hint.Unchanged());
                    case NOT_RESTORABLE -> Optional.of(new Hint.NotRestorable(one.getNotRestorable()));
                    case REPEATED_KEY -> Optional.of(new Hint.Repeated());
                    case TREATMENT -> Optional.of(new Hint.Treatment(one.getTreatment()));
                    case OWN_TOTALS -> Optional.of(Hint.OwnTotals.valueOf(one.getOwnTotals()));
                    case BACKUP_EFFECTS ->
                        Optional.of(new Hint.FromBackup(one.getBackupEffects().getNamesList().stream()
                                .map(Hint.BackupEffect::valueOf)
                                .collect(Collectors.toUnmodifiableSet())));
                    case HINT_NOT_SET -> Optional.empty();
                });
    }
}
