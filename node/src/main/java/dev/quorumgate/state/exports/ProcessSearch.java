package dev.quorumgate.state.exports;

import dev.quorumgate.metrics.model.ExportingProcess;
import dev.quorumgate.metrics.model.ExportingProcess.Trait;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.senders.KnownProcess;
import java.time.Duration;
import java.util.Optional;

/** Finds the process of an export among the remembered ones, and decides whether the export begins a run. For one use. */
final class ProcessSearch {
    /** A process with deltas exports nothing while it counts nothing. After a longer gap, its name is taken for that of a new run. */
    private static final long GAP_NANOS_MAX = Duration.ofMinutes(30).toNanos();

    /** The next container may have the same host name and process id. */
    private static final long PID_GAP_NANOS_MAX = Duration.ofSeconds(150).toNanos();

    /** An earlier start is that of a host, or comes from a wrong clock. */
    static final long FIRST_EXPORT_NANOS_MAX = Duration.ofDays(1).toNanos();

    private final ProcessTables tables;
    private final Command.Export export;
    private final ProcessSlots slots;
    private final ExportingProcess sent;

    private ProcessSearch(ProcessTables tables, Command.Export export) {
        this.tables = tables;
        this.export = export;
        this.slots = ProcessSlots.of(tables, export);
        this.sent = slots.sent();
    }

    /** @param sequence that of the command, which becomes the id of a new run */
    static ProcessMatch find(ProcessTables tables, Command.Export export, long sequence, long nowNanos) {
        ProcessSearch search = new ProcessSearch(tables, export);
        return search.withSameTime()
                .or(search::withPrecedingDeltas)
                .or(search::withSameUniqueName)
                .or(search::withRepeatedLevels)
                .<ProcessMatch>map(known -> new ProcessMatch.SameRun(search.slots, known, known.after(search.sent)))
                .orElseGet(() -> search.begin(sequence, nowNanos));
    }

    /** Cumulative points keep their start, and a retry of deltas keeps their end. */
    private Optional<KnownProcess> withSameTime() {
        return Optional.ofNullable(slots.byTime().own());
    }

    /** Deltas start where the previous ones have ended. */
    private Optional<KnownProcess> withPrecedingDeltas() {
        return Optional.ofNullable(slots.previous().own());
    }

    private Optional<KnownProcess> withSameUniqueName() {
        long gapMax = sent.has(Trait.CUMULATIVE) ? 0 : sent.has(Trait.CERTAIN) ? GAP_NANOS_MAX : PID_GAP_NANOS_MAX;
        return namesake().filter(known -> sent.has(Trait.UNIQUE) && sent.startNanos() - known.timeNanos() <= gapMax);
    }

    /** Without a key by time, only a further part or a retry belongs to the run. Deltas that come this far are no retry. */
    private Optional<KnownProcess> withRepeatedLevels() {
        return namesake()
                .filter(known -> !sent.has(Trait.UNIQUE) && slots.byTime().id() == 0)
                .filter(known -> export.isContinuation()
                        || (export.id() == 0
                                && sent.timeNanos() <= known.timeNanos()
                                && known.timeNanos() - sent.timeNanos() <= GAP_NANOS_MAX));
    }

    private Optional<KnownProcess> namesake() {
        return Optional.ofNullable(slots.byName().own());
    }

    private ProcessMatch begin(long sequence, long nowNanos) {
        // A collector can split an export, and a later part then has a later start.
        Optional<KnownProcess> whole = namesake().filter(known -> sent.startNanos() <= known.timeNanos());
        long byTime = slots.byTime().id();
        long age = sent.timeNanos() - sent.startNanos();
        boolean hasAge = byTime != 0 || sent.has(Trait.UNIQUE);
        KnownProcess process = new KnownProcess(
                byTime != 0 && !sent.has(Trait.UNIQUE) ? byTime : slots.byName().id(),
                whole.map(KnownProcess::resource).orElse(sent.resource()),
                whole.map(KnownProcess::isNamed).orElse(sent.has(Trait.NAMED)),
                sent.name(),
                relative().map(KnownProcess::resource).orElse(0L),
                sent.has(Trait.CUMULATIVE) ? tables.forgottenNanos(byTime) : 0,
                sequence,
                hasAge && age > 0 && age <= FIRST_EXPORT_NANOS_MAX ? nowNanos - age : nowNanos,
                sent.timeNanos(),
                sent.attributes());
        return namesake()
                .<ProcessMatch>map(known -> new ProcessMatch.NextRun(slots, known, process))
                .orElseGet(() -> new ProcessMatch.NewProcess(slots, process));
    }

    private Optional<KnownProcess> relative() {
        return Optional.ofNullable(slots.byTime().other()).filter(known -> known.isRelativeOf(sent));
    }
}
