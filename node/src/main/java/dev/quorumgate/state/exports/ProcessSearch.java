package dev.quorumgate.state.exports;

import dev.quorumgate.metrics.model.ExportingProcess;
import dev.quorumgate.metrics.model.ExportingProcess.Trait;
import dev.quorumgate.metrics.model.Hash64;
import dev.quorumgate.metrics.model.PointPlace;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.delta.SendersDelta;
import dev.quorumgate.state.senders.KnownProcess;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Finds the process of an export among the remembered ones, and decides whether the export begins a run. For one use. */
public final class ProcessSearch {
    /** A process with deltas exports nothing while it counts nothing. After a longer gap, its name is taken for that of a new run. */
    private static final long GAP_NANOS_MAX = Duration.ofMinutes(30).toNanos();

    /** The next container may have the same host name and process id. */
    private static final long PID_GAP_NANOS_MAX = Duration.ofSeconds(150).toNanos();

    /** An earlier start is that of a host, or comes from a wrong clock. */
    private static final long FIRST_EXPORT_NANOS_MAX = Duration.ofDays(1).toNanos();

    private static final long VALUE = 0;

    private final SendersDelta senders;
    private final ExportingProcess sent;
    private final boolean isContinuation;
    private final Slot byTime;
    private final Slot previous;
    private final Slot byName;
    private final @Nullable KnownProcess before;
    private final KnownProcess process;

    /**
     * The place of the process under one key.
     *
     * @param other the process that has the key itself, if this one had to take another place
     */
    private record Slot(
            long id, @Nullable KnownProcess own, @Nullable KnownProcess other) {}

    public ProcessSearch(SendersDelta senders, Command.Export export, long sequence, long nowNanos) {
        this.senders = senders;
        this.sent = export.process().orElseThrow();
        this.isContinuation = export.isContinuation();
        this.byTime = slot(sent.keys().byTime());
        this.previous = slot(sent.keys().previous());
        this.byName = slot(sent.keys().byName());
        KnownProcess sameTime = byTime.own != null ? byTime.own : previous.own;
        this.before =
                sameTime != null ? sameTime : byName.own != null && continues(byName.own, export) ? byName.own : null;
        this.process = before != null ? before.after(sent) : begin(sequence, nowNanos);
    }

    private Slot slot(long key) {
        if (key == 0) {
            return new Slot(0, null, null);
        }
        long aside = Hash64.mix(key, sent.resource());
        KnownProcess second = read(aside);
        if (second != null) {
            return new Slot(aside, second, null);
        }
        KnownProcess first = read(key);
        if (first == null || first.isSenderOf(sent)) {
            return new Slot(key, first, null);
        }
        long named = Hash64.mix(key, sent.name());
        KnownProcess namesake = first.name() == sent.name() ? first : read(named);
        return namesake == null || namesake.isSenderOf(sent)
                ? new Slot(named, namesake, first)
                : new Slot(aside, null, first);
    }

    private @Nullable KnownProcess read(long id) {
        byte[] encoded = senders.peek(id, VALUE);
        return encoded == null ? null : KnownProcess.decode(encoded);
    }

    private boolean continues(KnownProcess namesake, Command.Export export) {
        if (sent.has(Trait.UNIQUE)) {
            return sent.startNanos() - namesake.timeNanos()
                    <= (sent.has(Trait.CUMULATIVE) ? 0 : sent.has(Trait.CERTAIN) ? GAP_NANOS_MAX : PID_GAP_NANOS_MAX);
        }
        // Deltas that come this far are no retry.
        return byTime.id == 0
                && (export.isContinuation()
                        || (export.id() == 0
                                && sent.timeNanos() <= namesake.timeNanos()
                                && namesake.timeNanos() - sent.timeNanos() <= GAP_NANOS_MAX));
    }

    private KnownProcess begin(long sequence, long nowNanos) {
        KnownProcess namesake = byName.own;
        // A collector can split an export, and a later part then has a later start.
        boolean isPart = namesake != null && sent.startNanos() <= namesake.timeNanos();
        long age = sent.timeNanos() - sent.startNanos();
        boolean hasAge = byTime.id != 0 || sent.has(Trait.UNIQUE);
        return new KnownProcess(
                byTime.id != 0 && !sent.has(Trait.UNIQUE) ? byTime.id : byName.id,
                namesake != null && isPart ? namesake.resource() : sent.resource(),
                (namesake != null && isPart) ? namesake.isNamed() : sent.has(Trait.NAMED),
                sent.name(),
                byTime.other != null && byTime.other.isParentOf(sent) ? byTime.other.resource() : 0,
                sent.has(Trait.CUMULATIVE) ? senders.markOf(byTime.id) : 0,
                sequence,
                hasAge && age > 0 && age <= FIRST_EXPORT_NANOS_MAX ? nowNanos - age : nowNanos,
                sent.timeNanos(),
                sent.attributes());
    }

    ExportingProcess sent() {
        return sent;
    }

    public KnownProcess process() {
        return process;
    }

    /** Returns whether a new process is perhaps a known one with other attributes, because it has the exact start of one and comes later. */
    public boolean isInDoubt() {
        return before == null
                && process.parent() == 0
                && sent.has(Trait.CUMULATIVE)
                && sent.has(Trait.NANOSECONDS)
                && byTime.other != null
                && byTime.other.timeNanos() != sent.timeNanos();
    }

    public boolean beginsRun() {
        return before == null;
    }

    /** Returns whether the export is newer than all others of its run. */
    public boolean isLatest() {
        return before == null || sent.timeNanos() > before.timeNanos();
    }

    /** Returns whether a point is known to be later than the remembered value of its stream. A large export has parts with one time. */
    boolean follows(PointPlace place) {
        KnownProcess last = before != null ? before : byName.own;
        return last != null
                && (place.timeNanos() > last.timeNanos() || (isContinuation && sent.timeNanos() == last.timeNanos()));
    }

    /** Remembers the process, with the next {@link SendersDelta#endAttempt}. */
    public void remember() {
        byte[] encoded = process.encode();
        if (previous.own != null) {
            senders.remove(previous.id);
        }
        if (byTime.id != 0) {
            senders.notes(byTime.id, sent.has(Trait.CUMULATIVE) ? sent.startNanos() : 0)
                    .put(VALUE, encoded);
        }
        // Most processes export once, and need no second key.
        if (byName.id != 0 && (byTime.id == 0 || before != null)) {
            senders.notes(byName.id, 0).put(VALUE, encoded);
        }
    }
}
