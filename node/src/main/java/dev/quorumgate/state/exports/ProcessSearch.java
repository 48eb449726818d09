package dev.quorumgate.state.exports;

import dev.quorumgate.metrics.model.ExportingProcess;
import dev.quorumgate.metrics.model.ExportingProcess.Trait;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.senders.KnownProcess;
import java.time.Duration;
import java.util.Optional;

/**
 * Finds the sender of an OTLP export among the tracked processes, and decides whether the export starts a new run.
 * Single-use.
 */
final class ProcessSearch {
    /**
     * The longest gap within a run. A process that sends deltas exports nothing while idle; after a longer gap, an
     * export with its name starts a new run.
     */
    private static final long GAP_NANOS_MAX = Duration.ofMinutes(30).toNanos();

    /**
     * The longest gap within a run identified by host name and process ID, both of which the next container may reuse.
     */
    private static final long PID_GAP_NANOS_MAX = Duration.ofSeconds(150).toNanos();

    /**
     * The maximum plausible age of a process at its first export. An earlier start time is the host's, or comes from a
     * wrong clock.
     */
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

    /**
     * Matches an export to a known or new process.
     *
     * @param sequence the command's sequence number, which becomes the run ID if the export starts a run
     */
    static ProcessMatch find(ProcessTables tables, Command.Export export, long sequence, long nowNanos) {
        ProcessSearch search = new ProcessSearch(tables, export);
        return search.withSameTime()
                .or(search::withPrecedingDeltas)
                .or(search::withSameUniqueName)
                .or(search::withRepeatedLevels)
                .<ProcessMatch>map(known -> new ProcessMatch.SameRun(search.slots, known, known.after(search.sent)))
                .orElseGet(() -> search.begin(sequence, nowNanos));
    }

    /**
     * Finds the process by timestamp: cumulative points keep their start time, and retried deltas keep their end time.
     */
    private Optional<KnownProcess> withSameTime() {
        return Optional.ofNullable(slots.byTime().own());
    }

    /** Finds the process whose previous deltas ended when this export's deltas start. */
    private Optional<KnownProcess> withPrecedingDeltas() {
        return Optional.ofNullable(slots.previous().own());
    }

    private Optional<KnownProcess> withSameUniqueName() {
        long deltaGapMax = sent.has(Trait.CERTAIN) ? GAP_NANOS_MAX : PID_GAP_NANOS_MAX;
long gapMax = sent.has(Trait.CUMULATIVE) ? 0 : deltaGapMax;
        return namesake().filter(known -> sent.has(Trait.UNIQUE) && sent.startNanos() - known.timeNanos() <= gapMax);
    }

    /**
     * Finds the process for an export without a timestamp key, which continues a run only if it is a later chunk or a
     * retry. Retried deltas were already deduplicated.
     */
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
        // A collector can split an export, and a later chunk then has a later start time.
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
