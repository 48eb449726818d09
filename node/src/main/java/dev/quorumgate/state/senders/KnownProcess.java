package dev.quorumgate.state.senders;

import dev.quorumgate.metrics.model.ExportingProcess;
import dev.quorumgate.metrics.model.ExportingProcess.Trait;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongUnaryOperator;

/**
 * The state that the cluster keeps about an OTLP process between its exports. {@link ExportingProcess} documents the
 * components of the same name.
 *
 * @param id the key under which the process's gauge values are stored
 * @param resource the resource hash of the first export, which still identifies the process's streams if its attributes
 *     change
 * @param parent the {@code resource} of the first known process with the same start time (the parent or a sibling), or
 *     0 if there is none
 * @param evictedExportNanos the time of the last export before the process was evicted, or 0 if it never was
 * @param runSequence the sequence number of the current run's first export
 * @param runStartNanos the current run's start time, according to log entry timestamps
 */
public record KnownProcess(
        long id,
        long resource,
        boolean isNamed,
        long name,
        long parent,
        long evictedExportNanos,
        long runSequence,
        long runStartNanos,
        long timeNanos,
        List<Integer> attributes) {
    private static final int FIXED_BYTES = 8 * Long.BYTES + 1;

    /**
     * The window in which exports count as simultaneous. A collector exports its different resources together, whereas
     * a change to one resource arrives later.
     */
    private static final long SIMULTANEOUS_NANOS = Duration.ofSeconds(1).toNanos();

    public static KnownProcess decode(byte[] encoded) {
        ByteBuffer in = ByteBuffer.wrap(encoded);
        List<Integer> attributes = new ArrayList<>();
        for (int offset = FIXED_BYTES; offset < encoded.length; offset += Integer.BYTES) {
            attributes.add(in.getInt(offset));
        }
        return new KnownProcess(
                in.getLong(),
                in.getLong(),
                in.get() != 0,
                in.getLong(),
                in.getLong(),
                in.getLong(),
                in.getLong(),
                in.getLong(),
                in.getLong(),
                attributes);
    }

    public byte[] encode() {
        ByteBuffer out = ByteBuffer.allocate(FIXED_BYTES + Integer.BYTES * attributes.size())
                .putLong(id)
                .putLong(resource)
                .put((byte) (isNamed ? 1 : 0))
                .putLong(name)
                .putLong(parent)
                .putLong(evictedExportNanos)
                .putLong(runSequence)
                .putLong(runStartNanos)
                .putLong(timeNanos);
        attributes.forEach(out::putInt);
        return out.array();
    }

    /**
     * Returns whether an export with the same lookup key comes from this process. Attributes may be added or removed,
     * but a changed value requires further proof of identity.
     */
    public boolean isSenderOf(ExportingProcess export) {
        if (export.resourceHash() == resource || export.has(Trait.SIBLING)) {
            return export.resourceHash() == resource;
        }
        if (name != 0 && export.nameHash() != 0 && name != export.nameHash()) {
            return attributes.size() != export.attributeHashes().size()
                    && !hasConflictingAttribute(export.attributeHashes());
        }
        return !hasConflictingAttribute(export.attributeHashes())
                || (export.has(Trait.CERTAIN) && Math.abs(export.timeNanos() - timeNanos) >= SIMULTANEOUS_NANOS);
    }

    /**
     * Returns whether an export comes from a different process that shares this process's start time because of a fork.
     */
    public boolean isRelatedByFork(ExportingProcess export) {
        return export.has(Trait.CUMULATIVE)
                && export.has(Trait.NANOSECONDS)
                && name != export.nameHash()
                && timeNanos != export.timeNanos();
    }

    private boolean hasConflictingAttribute(List<Integer> others) {
        Set<Integer> keys = new HashSet<>();
        attributes.forEach(attribute -> keys.add(attribute >> Short.SIZE));
        return others.stream().anyMatch(other -> keys.contains(other >> Short.SIZE) && !attributes.contains(other));
    }

    public KnownProcess withExport(ExportingProcess export) {
        boolean hasFewer = export.attributeHashes().size() < attributes.size();
        return new KnownProcess(
                id,
                resource,
                isNamed,
                hasFewer ? name : export.nameHash(),
                parent,
                evictedExportNanos,
                runSequence,
                runStartNanos,
                Math.max(timeNanos, export.timeNanos()),
                hasFewer ? attributes : export.attributeHashes());
    }

    public KnownProcess withTime(long nanos) {
        return new KnownProcess(
                id, resource, isNamed, name, parent, evictedExportNanos, runSequence, runStartNanos, nanos, attributes);
    }

    public KnownProcess withClusterTimes(LongUnaryOperator mapper) {
        return new KnownProcess(
                id,
                resource,
                isNamed,
                name,
                parent,
                evictedExportNanos == 0 ? 0 : SenderTombstones.mapExportTime(evictedExportNanos, mapper),
                runSequence,
                mapper.applyAsLong(runStartNanos),
                timeNanos,
                attributes);
    }
}
