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
 * @param forgottenNanos the time of the last export before the process was evicted, or 0 if it never was
 * @param run the sequence number of the current run's first export
 * @param runStartNanos the current run's start time, according to log entry timestamps
 */
public record KnownProcess(
        long id,
        long resource,
        boolean isNamed,
        long name,
        long parent,
        long forgottenNanos,
        long run,
        long runStartNanos,
        long timeNanos,
        List<Integer> attributes) {
    private static final int FIXED_BYTES = 8 * Long.BYTES + 1;

    /**
     * The window in which exports count as simultaneous. A collector exports its different resources together, whereas
     * a change to one resource arrives later.
     */
    private static final long TOGETHER_NANOS = Duration.ofSeconds(1).toNanos();

    public static KnownProcess decode(byte[] encoded) {
        ByteBuffer in = ByteBuffer.wrap(encoded);
        List<Integer> attributes = new ArrayList<>();
        for (int at = FIXED_BYTES; at < encoded.length; at += Integer.BYTES) {
            attributes.add(in.getInt(at));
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
                .putLong(forgottenNanos)
                .putLong(run)
                .putLong(runStartNanos)
                .putLong(timeNanos);
        attributes.forEach(out::putInt);
        return out.array();
    }

    /**
     * Returns whether an export with the same lookup key comes from this process. Attributes may be added or removed,
     * but a changed value requires further proof of identity.
     */
    public boolean isSenderOf(ExportingProcess sent) {
        if (sent.resource() == resource || sent.has(Trait.SIBLING)) {
            return sent.resource() == resource;
        }
        if (name != 0 && sent.name() != 0 && name != sent.name()) {
            return attributes.size() != sent.attributes().size() && !contradicts(sent.attributes());
        }
        return !contradicts(sent.attributes())
                || (sent.has(Trait.CERTAIN) && Math.abs(sent.timeNanos() - timeNanos) >= TOGETHER_NANOS);
    }

    /**
     * Returns whether an export comes from a different process that shares this process's start time because of a fork.
     */
    public boolean isRelativeOf(ExportingProcess sent) {
        return sent.has(Trait.CUMULATIVE)
                && sent.has(Trait.NANOSECONDS)
                && name != sent.name()
                && timeNanos != sent.timeNanos();
    }

    private boolean contradicts(List<Integer> others) {
        Set<Integer> keys = new HashSet<>();
        attributes.forEach(attribute -> keys.add(attribute >> Short.SIZE));
        return others.stream().anyMatch(other -> keys.contains(other >> Short.SIZE) && !attributes.contains(other));
    }

    public KnownProcess after(ExportingProcess sent) {
        boolean hasFewer = sent.attributes().size() < attributes.size();
        return new KnownProcess(
                id,
                resource,
                isNamed,
                hasFewer ? name : sent.name(),
                parent,
                forgottenNanos,
                run,
                runStartNanos,
                Math.max(timeNanos, sent.timeNanos()),
                hasFewer ? attributes : sent.attributes());
    }

    public KnownProcess withClusterTimes(LongUnaryOperator map) {
        return new KnownProcess(
                id,
                resource,
                isNamed,
                name,
                parent,
                map.applyAsLong(forgottenNanos),
                run,
                map.applyAsLong(runStartNanos),
                timeNanos,
                attributes);
    }
}
