package dev.quorumgate.storage.rocks;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.quorumgate.common.text.Reason;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Hash64;
import dev.quorumgate.metrics.model.MetricType;
import dev.quorumgate.proto.store.GroupRecord;
import dev.quorumgate.proto.store.HeldType;
import dev.quorumgate.proto.store.ImportedRecord;
import dev.quorumgate.proto.store.MetaRecord;
import dev.quorumgate.proto.store.NameRecord;
import dev.quorumgate.state.apply.ViewBuilder;
import dev.quorumgate.state.runs.RunHistory;
import dev.quorumgate.state.runs.RunIntervals;
import dev.quorumgate.state.view.DeletedGroup;
import dev.quorumgate.state.view.FamilyIndexEntry;
import dev.quorumgate.state.view.Group;
import dev.quorumgate.state.view.GroupFamilies;
import dev.quorumgate.state.view.ImportedKeys;
import dev.quorumgate.state.view.RecentPushers;
import dev.quorumgate.state.view.StateView;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/** Encodes and decodes the store's meta, metric name, group and import records. */
final class StoreRecords {
    /** The encoded size (tag and value) of the checksum, which is the last field of a {@link MetaRecord}. */
    private static final int CHECKSUM_BYTES = 1 + Long.BYTES;

    private StoreRecords() {}

    static byte[] encodeMeta(int format, int logFormat, String clusterId, long term, StateView.Position position) {
        byte[] record = MetaRecord.newBuilder()
                .setFormatVersion(format)
                .setLogFormat(logFormat)
                .setClusterId(clusterId)
                .setAppliedTerm(term)
                .setAppliedIndex(position.appliedIndex())
                .setSequence(position.sequence())
                .setTimeNanos(position.timeNanos())
                .setStateHash(position.stateHash())
                .build()
                .toByteArray();
        byte[] withChecksum = Arrays.copyOf(record, record.length + CHECKSUM_BYTES);
        System.arraycopy(encodeChecksum(record), 0, withChecksum, record.length, CHECKSUM_BYTES);
        return withChecksum;
    }

    private static byte[] encodeChecksum(byte[] record) {
        return MetaRecord.newBuilder().setChecksum(Hash64.of(record)).build().toByteArray();
    }

    /**
     * Decodes the meta record, and verifies its checksum.
     *
     * @throws IllegalStateException if the record is corrupt
     */
    static MetaRecord decodeMeta(byte[] value) throws InvalidProtocolBufferException {
        MetaRecord meta = MetaRecord.parseFrom(value);
        int end = Math.max(0, value.length - CHECKSUM_BYTES);
        boolean isValid = meta.hasChecksum()
                ? Arrays.equals(encodeChecksum(Arrays.copyOf(value, end)), Arrays.copyOfRange(value, end, value.length))
                // Older versions write neither a checksum nor newer fields, so an unknown field indicates a corrupt
                // checksum.
                : meta.getUnknownFields().asMap().isEmpty();
        if (!isValid) {
            throw new IllegalStateException("the meta record has a wrong checksum");
        }
        return meta;
    }

    static StateView.Position decodePosition(MetaRecord meta) {
        return new StateView.Position(
                meta.getAppliedIndex(), meta.getSequence(), meta.getTimeNanos(), meta.getStateHash());
    }

    static byte[] encodeMetricName(FamilyIndexEntry entry) {
        NameRecord.Builder record = NameRecord.newBuilder();
        entry.help().ifPresent(record::setHelp);
        entry.unit().ifPresent(record::setUnit);
        for (FamilyIndexEntry.TypedGroups holders : entry.groupsByType()) {
            record.addTypes(
                    HeldType.newBuilder().setType(holders.type().number()).setSince(holders.since()));
        }
        return record.build().toByteArray();
    }

    static void restoreMetricName(String name, byte[] value, ViewBuilder builder)
            throws InvalidProtocolBufferException {
        NameRecord record = NameRecord.parseFrom(value);
        List<ViewBuilder.StoredType> types = new ArrayList<>();
        for (HeldType storedType : record.getTypesList()) {
            types.add(new ViewBuilder.StoredType(decodeMetricType(storedType.getType(), name), storedType.getSince()));
        }
        builder.addFamilyName(
                name,
                record.hasHelp() ? Optional.of(record.getHelp()) : Optional.empty(),
                record.hasUnit() ? Optional.of(record.getUnit()) : Optional.empty(),
                types);
    }

    static byte[] encodeDeletedGroup(DeletedGroup deleted) {
        GroupRecord.Builder record = toGroupRecord(deleted.group());
        if (!deleted.undoState().equals(DeletedGroup.UndoState.NONE)) {
            record.setRemains(RunRecords.encodeUndoState(deleted.undoState()));
        }
        return record.setDeletion(deleted.deletion())
                .setDeletedAtNanos(deleted.deletedAtNanos())
                .build()
                .toByteArray();
    }

    static byte[] encodeGroup(Group group) {
        return toGroupRecord(group).build().toByteArray();
    }

    private static GroupRecord.Builder toGroupRecord(Group group) {
        GroupRecord.Builder record = GroupRecord.newBuilder()
                .setSince(group.createdSequence())
                .setPushSequence(group.pushSequence())
                .setPushTimeNanos(group.pushTimeNanos())
                .setFailureTimeNanos(group.failure().timeNanos())
                .setFailureReason(group.failure().reason().stored())
                .setFailureSource(group.failure().source())
                .setLastHost(group.sources().lastHost())
                .setHostBefore(group.sources().previousHost())
                .setHostReturns(group.sources().score())
                .setRenewedNanos(group.renewedNanos())
                .setExpired(group.isExpired())
                .setHasExports(group.hasExports())
                .setRenamed(group.isRenamed());
        if (!group.runIntervals().isEmpty()) {
            record.setPace(RunRecords.encodeRunIntervals(group.runIntervals()));
        }
        return group.runs().isEmpty() ? record : record.setRuns(RunRecords.encodeRunHistory(group.runs()));
    }

    static Group decodeGroup(GroupingKey key, GroupRecord record, GroupFamilies families) {
        return new Group(
                key,
                record.getSince(),
                record.getPushSequence(),
                record.getPushTimeNanos(),
                decodeFailure(record),
                new RecentPushers(record.getLastHost(), record.getHostBefore(), record.getHostReturns()),
                families,
                record.getRenewedNanos(),
                record.getExpired(),
                record.getHasExports(),
                record.getRenamed(),
                record.hasRuns() ? RunRecords.decodeRunHistory(record.getRuns()) : RunHistory.NONE,
                record.hasPace() ? RunRecords.decodeRunIntervals(record.getPace()) : RunIntervals.NONE);
    }

    /** Most groups never had a failed push, and share one object. */
    private static Group.Failure decodeFailure(GroupRecord record) {
        Group.Failure failure = new Group.Failure(
                record.getFailureTimeNanos(), new Reason(record.getFailureReason()), record.getFailureSource());
        return failure.equals(Group.Failure.NEVER) ? Group.Failure.NEVER : failure;
    }

    static MetricType decodeMetricType(int number, String name) {
        return MetricType.ofNumber(number)
                .orElseThrow(() -> new IllegalStateException("'" + name + "' has the unknown type " + number));
    }

    static byte[] encodeImportedKey(ImportedKeys.Entry entry) {
        return ImportedRecord.newBuilder()
                .setDeletedAtNanos(entry.deletedAtNanos())
                .setSequence(entry.sequence())
                .setSourcePushTime(entry.version().pushSeconds())
                .setSourceSeries(entry.version().series())
                .build()
                .toByteArray();
    }

    static ImportedKeys.Entry decodeImportedKey(byte[] value) throws InvalidProtocolBufferException {
        ImportedRecord record = ImportedRecord.parseFrom(value);
        return new ImportedKeys.Entry(
                record.getDeletedAtNanos(),
                record.getSequence(),
                new ImportedKeys.SourceVersion(record.getSourcePushTime(), record.getSourceSeries()));
    }
}
