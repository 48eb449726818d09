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
    private final ExportingProcess exporter;

    private ProcessSearch(ProcessTables tables, Command.Export export) {
        this.tables = tables;
        this.export = export;
        this.slots = ProcessSlots.of(tables, export);
        this.exporter = slots.exporter();
    }

    /**
     * Matches an export to a known or new process.
     *
     * @param sequence the command's sequence number, which becomes the run ID if the export starts a run
     */
    static ProcessMatch find(ProcessTables tables, Command.Export export, long sequence, long nowNanos) {
        ProcessSearch search = new ProcessSearch(tables, export);
        return search.findByTimestamp()
                .or(search::findByPrecedingDeltas)
                .or(search::findByUniqueName)
                .or(search::findForRetryOrContinuation)
                .<ProcessMatch>map(candidate ->
                        new ProcessMatch.SameRun(search.slots, candidate, candidate.withExport(search.exporter)))
                .orElseGet(() -> search.startRun(sequence, nowNanos));
    }

    /**
     * Finds the process by timestamp: cumulative points keep their start time, and retried deltas keep their end time.
     */
    private Optional<KnownProcess> findByTimestamp() {
        return Optional.ofNullable(slots.byTime().matchedProcess());
    }

    /** Finds the process whose previous deltas ended when this export's deltas start. */
    private Optional<KnownProcess> findByPrecedingDeltas() {
        return Optional.ofNullable(slots.previous().matchedProcess());
    }

    private Optional<KnownProcess> findByUniqueName() {
        long deltaGapMax = exporter.has(Trait.CERTAIN) ? GAP_NANOS_MAX : PID_GAP_NANOS_MAX;
        long gapMax = exporter.has(Trait.CUMULATIVE) ? 0 : deltaGapMax;
        return findByName()
                .filter(candidate ->
                        exporter.has(Trait.UNIQUE) && exporter.startNanos() - candidate.timeNanos() <= gapMax);
    }

    /**
     * Finds the process for an export without a timestamp key, which continues a run only if it is a later chunk or a
     * retry. Retried deltas were already deduplicated.
     */
    private Optional<KnownProcess> findForRetryOrContinuation() {
        return findByName()
                .filter(candidate ->
                        !exporter.has(Trait.UNIQUE) && slots.byTime().id() == 0)
                .filter(candidate -> export.isContinuation()
                        || (export.id() == 0
                                && exporter.timeNanos() <= candidate.timeNanos()
                                && candidate.timeNanos() - exporter.timeNanos() <= GAP_NANOS_MAX));
    }

    private Optional<KnownProcess> findByName() {
        return Optional.ofNullable(slots.byName().matchedProcess());
    }

    private ProcessMatch startRun(long sequence, long nowNanos) {
        // A collector can split an export, and a later chunk then has a later start time.
        Optional<KnownProcess> overlapping =
                findByName().filter(candidate -> exporter.startNanos() <= candidate.timeNanos());
        long timeKey = slots.byTime().id();
        long age = exporter.timeNanos() - exporter.startNanos();
        boolean hasStartTime = timeKey != 0 || exporter.has(Trait.UNIQUE);
        KnownProcess process = new KnownProcess(
                timeKey != 0 && !exporter.has(Trait.UNIQUE)
                        ? timeKey
                        : slots.byName().id(),
                overlapping.map(KnownProcess::resource).orElse(exporter.resourceHash()),
                overlapping.map(KnownProcess::isNamed).orElse(exporter.has(Trait.NAMED)),
                exporter.nameHash(),
                findPossibleParent().map(KnownProcess::resource).orElse(0L),
                exporter.has(Trait.CUMULATIVE) ? tables.tombstoneSeenNanos(timeKey) : 0,
                sequence,
                hasStartTime && age > 0 && age <= FIRST_EXPORT_NANOS_MAX ? nowNanos - age : nowNanos,
                exporter.timeNanos(),
                exporter.attributeHashes());
        return findByName()
                .<ProcessMatch>map(candidate -> new ProcessMatch.NextRun(slots, candidate, process))
                .orElseGet(() -> new ProcessMatch.NewProcess(slots, process));
    }

    private Optional<KnownProcess> findPossibleParent() {
        return Optional.ofNullable(slots.byTime().collidingProcess())
                .filter(candidate -> candidate.isRelatedByFork(exporter));
    }
}
