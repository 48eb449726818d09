package dev.quorumgate.storage.rocks;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnsafeByteOperations;
import dev.quorumgate.metrics.model.FamilyMetadata;
import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.proto.store.FamilyRecord;
import dev.quorumgate.proto.store.SeriesRecord;
import dev.quorumgate.state.command.FamilyOrigin;
import dev.quorumgate.state.series.SeriesTree;
import dev.quorumgate.state.series.SeriesValue;
import dev.quorumgate.state.view.GroupFamily;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes the store records for one group's metric families. A family in a {@link SeriesTree} has one record
 * per series, so that only changed series are written.
 */
final class FamilyRecords {
    private final byte[] groupKey;
    private final List<Map.Entry<String, FamilyRecord>> families = new ArrayList<>();
    private final Map<String, List<Map.Entry<byte[], SeriesValue>>> series = new HashMap<>();

    /** Receives record updates. A null value deletes the record. */
    interface RecordSink {
        void put(byte[] key, byte @Nullable [] value);
    }

    /** Creates a reader for the family and series records that follow a group's record. */
    FamilyRecords(byte[] groupKey) {
        this.groupKey = groupKey;
    }

    /** Writes or deletes a family's record, and the series records that differ between two versions of the family. */
    static void writeChanges(byte[] key, @Nullable GroupFamily before, @Nullable GroupFamily after, RecordSink out) {
        out.put(key, after == null ? null : encodeFamily(after));
        seriesTreeOf(after)
                .byLabels()
                .visitDifferences(
                        seriesTreeOf(before).byLabels(),
                        (labels, old, current) -> out.put(
                                StoreKeys.seriesKey(key, labels), current == null ? null : encodeSeries(current)));
    }

    private static SeriesTree seriesTreeOf(@Nullable GroupFamily family) {
        return Objects.requireNonNullElse(family == null ? null : family.tree(), SeriesTree.EMPTY);
    }

    private static byte[] encodeFamily(GroupFamily stored) {
        FamilyMetadata metadata = stored.metadata();
        FamilyRecord.Builder record = FamilyRecord.newBuilder()
                .setType(metadata.type().number())
                .setHeldSince(stored.createdSequence())
                .setPushedAtNanos(stored.pushedAtNanos())
                .setRenewedNanos(stored.renewedNanos())
                .setOrigin(stored.origin().code());
        if (stored.tree() == null) {
            record.setMetrics(UnsafeByteOperations.unsafeWrap(stored.family().metrics()));
        }
        metadata.help().ifPresent(record::setHelp);
        metadata.unit().ifPresent(record::setUnit);
        return record.build().toByteArray();
    }

    private static byte[] encodeSeries(SeriesValue value) {
        return SeriesRecord.newBuilder()
                .setValue(UnsafeByteOperations.unsafeWrap(value.fields()))
                .setRenewedNanos(value.renewedNanos())
                .build()
                .toByteArray();
    }

    void readRecord(byte[] key, byte[] value) throws InvalidProtocolBufferException {
        String name = StoreKeys.parseFamilyName(groupKey, key);
        byte[] labels = StoreKeys.parseLabels(groupKey, key);
        if (labels == null) {
            families.add(Map.entry(name, FamilyRecord.parseFrom(value)));
        } else {
            SeriesRecord record = SeriesRecord.parseFrom(value);
            series.computeIfAbsent(name, unused -> new ArrayList<>())
                    .add(Map.entry(labels, new SeriesValue(record.getValue().toByteArray(), record.getRenewedNanos())));
        }
    }

    /** Returns the families that were read, sorted by name. */
    List<GroupFamily> buildFamilies() {
        List<GroupFamily> decoded = new ArrayList<>(families.size());
        families.forEach(family -> decoded.add(decodeFamily(family.getKey(), family.getValue())));
        if (!series.isEmpty()) {
            throw new IllegalStateException("there are series without a family: " + new TreeSet<>(series.keySet()));
        }
        return decoded;
    }

    private GroupFamily decodeFamily(String name, FamilyRecord record) {
        FamilyMetadata metadata = new FamilyMetadata(
                name,
                StoreRecords.decodeMetricType(record.getType(), name),
                record.hasHelp() ? Optional.of(record.getHelp()) : Optional.empty(),
                record.hasUnit() ? Optional.of(record.getUnit()) : Optional.empty());
        List<Map.Entry<byte[], SeriesValue>> familySeries = series.remove(name);
        GroupFamily family = familySeries == null
                ? new GroupFamily(
                        MetricFamily.ofCanonical(metadata, record.getMetrics().toByteArray()),
                        record.getHeldSince(),
                        record.getPushedAtNanos(),
                        record.getRenewedNanos())
                : new GroupFamily(
                        metadata,
                        SeriesTree.fromStored(familySeries),
                        record.getHeldSince(),
                        record.getPushedAtNanos(),
                        record.getRenewedNanos());
        return family.with(FamilyOrigin.of(record.getOrigin()));
    }
}
