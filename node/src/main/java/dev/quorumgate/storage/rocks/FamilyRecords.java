package dev.quorumgate.storage.rocks;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnsafeByteOperations;
import dev.quorumgate.metrics.model.FamilyMetadata;
import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.proto.store.FamilyRecord;
import dev.quorumgate.proto.store.SeriesRecord;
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
    interface Writer {
        void put(byte[] key, byte @Nullable [] value);
    }

    /** Creates a reader for the family and series records that follow a group's record. */
    FamilyRecords(byte[] groupKey) {
        this.groupKey = groupKey;
    }

    /** Writes or deletes a family's record, and the series records that differ between two versions of the family. */
    static void write(byte[] key, @Nullable GroupFamily before, @Nullable GroupFamily after, Writer out) {
        out.put(key, after == null ? null : family(after));
        treeOf(after)
                .byLabels()
                .visitDifferences(
                        treeOf(before).byLabels(),
                        (labels, old, now) -> out.put(StoreKeys.series(key, labels), now == null ? null : series(now)));
    }

    private static SeriesTree treeOf(@Nullable GroupFamily family) {
        return Objects.requireNonNullElse(family == null ? null : family.tree(), SeriesTree.EMPTY);
    }

    private static byte[] family(GroupFamily held) {
        FamilyMetadata metadata = held.metadata();
        FamilyRecord.Builder record = FamilyRecord.newBuilder()
                .setType(metadata.type().number())
                .setHeldSince(held.heldSince())
                .setPushedAtNanos(held.pushedAtNanos())
                .setRenewedNanos(held.renewedNanos());
        if (held.tree() == null) {
            record.setMetrics(UnsafeByteOperations.unsafeWrap(held.family().metrics()));
        }
        metadata.help().ifPresent(record::setHelp);
        metadata.unit().ifPresent(record::setUnit);
        return record.build().toByteArray();
    }

    private static byte[] series(SeriesValue value) {
        return SeriesRecord.newBuilder()
                .setValue(UnsafeByteOperations.unsafeWrap(value.fields()))
                .setRenewedNanos(value.renewedNanos())
                .build()
                .toByteArray();
    }

    void read(byte[] key, byte[] value) throws InvalidProtocolBufferException {
        String name = StoreKeys.familyNameOf(groupKey, key);
        byte[] labels = StoreKeys.labelsOf(groupKey, key);
        if (labels == null) {
            families.add(Map.entry(name, FamilyRecord.parseFrom(value)));
        } else {
            SeriesRecord record = SeriesRecord.parseFrom(value);
            series.computeIfAbsent(name, any -> new ArrayList<>())
                    .add(Map.entry(labels, new SeriesValue(record.getValue().toByteArray(), record.getRenewedNanos())));
        }
    }

    /** Returns the families that were read, sorted by name. */
    List<GroupFamily> finish() {
        List<GroupFamily> all = new ArrayList<>(families.size());
        families.forEach(family -> all.add(familyOf(family.getKey(), family.getValue())));
        if (!series.isEmpty()) {
            throw new IllegalStateException("there are series without a family: " + new TreeSet<>(series.keySet()));
        }
        return all;
    }

    private GroupFamily familyOf(String name, FamilyRecord record) {
        FamilyMetadata metadata = new FamilyMetadata(
                name,
                StoreRecords.type(record.getType(), name),
                record.hasHelp() ? Optional.of(record.getHelp()) : Optional.empty(),
                record.hasUnit() ? Optional.of(record.getUnit()) : Optional.empty());
        List<Map.Entry<byte[], SeriesValue>> own = series.remove(name);
        return own == null
                ? new GroupFamily(
                        MetricFamily.ofCanonical(metadata, record.getMetrics().toByteArray()),
                        record.getHeldSince(),
                        record.getPushedAtNanos(),
                        record.getRenewedNanos())
                : new GroupFamily(
                        metadata,
                        SeriesTree.restored(own),
                        record.getHeldSince(),
                        record.getPushedAtNanos(),
                        record.getRenewedNanos());
    }
}
