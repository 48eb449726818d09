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
 * What the cluster remembers about a process between its exports. See {@link ExportingProcess} for the fields of the same names.
 *
 * @param id finds its levels
 * @param resource that of its first export. Its streams stay under this hash if its attributes change
 * @param parent the {@code resource} of the first known process with its start, which is its parent or a sibling; 0 for none
 * @param forgottenNanos its last export before it was forgotten; 0 if it never was
 * @param run the sequence number of the first export of its present run
 * @param runStartNanos by the clock of the log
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

    /** The resources that one collector makes are exported together. A change of one resource comes later. */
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

    /** Returns whether an export with the same key is from this process. Attributes may come and go, but another value needs a proof. */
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

    /** Returns whether another process has the same start because of a fork. */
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
