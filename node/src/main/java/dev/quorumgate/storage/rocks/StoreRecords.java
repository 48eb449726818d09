package dev.quorumgate.storage.rocks;

import com.google.protobuf.InvalidProtocolBufferException;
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

    static byte[] meta(int format, int logFormat, String clusterId, long term, StateView.Position position) {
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
        byte[] checked = Arrays.copyOf(record, record.length + CHECKSUM_BYTES);
        System.arraycopy(checksum(record), 0, checked, record.length, CHECKSUM_BYTES);
        return checked;
    }

    private static byte[] checksum(byte[] record) {
        return MetaRecord.newBuilder().setChecksum(Hash64.of(record)).build().toByteArray();
    }

    /**
     * Decodes the meta record, and verifies its checksum.
     *
     * @throws IllegalStateException if the record is corrupt
     */
    static MetaRecord meta(byte[] value) throws InvalidProtocolBufferException {
        MetaRecord meta = MetaRecord.parseFrom(value);
        int end = Math.max(0, value.length - CHECKSUM_BYTES);
        boolean isValid = meta.hasChecksum()
                ? Arrays.equals(checksum(Arrays.copyOf(value, end)), Arrays.copyOfRange(value, end, value.length))
                // Older versions write neither a checksum nor newer fields, so an unknown field indicates a corrupt
                // checksum.
                : meta.getUnknownFields().asMap().isEmpty();
        if (!isValid) {
            throw new IllegalStateException("the meta record has a wrong checksum");
        }
        return meta;
    }

    static StateView.Position position(MetaRecord meta) {
        return new StateView.Position(
                meta.getAppliedIndex(), meta.getSequence(), meta.getTimeNanos(), meta.getStateHash());
    }

    static byte[] name(FamilyIndexEntry named) {
        NameRecord.Builder record = NameRecord.newBuilder();
        named.help().ifPresent(record::setHelp);
        named.unit().ifPresent(record::setUnit);
        for (FamilyIndexEntry.Holders holders : named.holders()) {
            record.addTypes(
                    HeldType.newBuilder().setType(holders.type().number()).setSince(holders.since()));
        }
        return record.build().toByteArray();
    }

    static void restoreName(String name, byte[] value, ViewBuilder builder) throws InvalidProtocolBufferException {
        NameRecord record = NameRecord.parseFrom(value);
        List<ViewBuilder.HeldType> types = new ArrayList<>();
        for (HeldType each : record.getTypesList()) {
            types.add(new ViewBuilder.HeldType(type(each.getType(), name), each.getSince()));
        }
        builder.name(
                name,
                record.hasHelp() ? Optional.of(record.getHelp()) : Optional.empty(),
                record.hasUnit() ? Optional.of(record.getUnit()) : Optional.empty(),
                types);
    }

    static byte[] deleted(DeletedGroup deleted) {
        GroupRecord.Builder record = groupRecord(deleted.group());
        if (!deleted.remains().equals(DeletedGroup.Remains.NONE)) {
            record.setRemains(RunRecords.remains(deleted.remains()));
        }
        return record.setDeletion(deleted.deletion())
                .setDeletedAtNanos(deleted.deletedAtNanos())
                .build()
                .toByteArray();
    }

    static byte[] group(Group group) {
        return groupRecord(group).build().toByteArray();
    }

    private static GroupRecord.Builder groupRecord(Group group) {
        GroupRecord.Builder record = GroupRecord.newBuilder()
                .setSince(group.since())
                .setPushSequence(group.pushSequence())
                .setPushTimeNanos(group.pushTimeNanos())
                .setFailureTimeNanos(group.failure().timeNanos())
                .setFailureReason(group.failure().reason())
                .setFailureSource(group.failure().source())
                .setLastHost(group.sources().last())
                .setHostBefore(group.sources().before())
                .setHostReturns(group.sources().returns())
                .setRenewedNanos(group.renewedNanos())
                .setExpired(group.isExpired())
                .setHasExports(group.hasExports())
                .setRenamed(group.isRenamed());
        if (!group.pace().isEmpty()) {
            record.setPace(RunRecords.pace(group.pace()));
        }
        return group.runs().isEmpty() ? record : record.setRuns(RunRecords.runs(group.runs()));
    }

    static Group groupOf(GroupingKey key, GroupRecord record, GroupFamilies families) {
        return new Group(
                key,
                record.getSince(),
                record.getPushSequence(),
                record.getPushTimeNanos(),
                new Group.Failure(record.getFailureTimeNanos(), record.getFailureReason(), record.getFailureSource()),
                new RecentPushers(record.getLastHost(), record.getHostBefore(), record.getHostReturns()),
                families,
                record.getRenewedNanos(),
                record.getExpired(),
                record.getHasExports(),
                record.getRenamed(),
                record.hasRuns() ? RunRecords.runsOf(record.getRuns()) : RunHistory.NONE,
                record.hasPace() ? RunRecords.paceOf(record.getPace()) : RunIntervals.NONE);
    }

    static MetricType type(int number, String name) {
        return MetricType.ofNumber(number)
                .orElseThrow(() -> new IllegalStateException("'" + name + "' has the unknown type " + number));
    }

    static byte[] imported(ImportedKeys.Entry entry) {
        return ImportedRecord.newBuilder()
                .setDeletedAtNanos(entry.deletedAtNanos())
                .setSequence(entry.sequence())
                .build()
                .toByteArray();
    }

    static ImportedKeys.Entry importedOf(byte[] value) throws InvalidProtocolBufferException {
        ImportedRecord record = ImportedRecord.parseFrom(value);
        return new ImportedKeys.Entry(record.getDeletedAtNanos(), record.getSequence());
    }
}
