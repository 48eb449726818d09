package dev.quorumgate.state.exports;

import dev.quorumgate.metrics.model.ExportingProcess;
import dev.quorumgate.metrics.model.ExportingProcess.Trait;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.senders.KnownProcess;
import org.jspecify.annotations.Nullable;

/**
 * The rows of {@link ProcessTables} in which a process is looked up and stored, one for each of its
 * {@link ExportingProcess.LookupKeys}.
 *
 * @param isContinuation true if the export is a later chunk of a large export
 */
record ProcessSlots(ExportingProcess exporter, boolean isContinuation, Slot byTime, Slot previous, Slot byName) {
    /**
     * The result of looking up a process by one key.
     *
     * @param id the row ID, or 0 if the export does not provide the key
     * @param matchedProcess the process that sent the export, or null if it is not known under this key
     * @param collidingProcess the different process that already occupies the key, or null if there is no collision
     */
    record Slot(
            long id,
            @Nullable KnownProcess matchedProcess,
            @Nullable KnownProcess collidingProcess) {}

    static ProcessSlots of(ProcessTables tables, Command.Export export) {
        ExportingProcess exporter = export.process().orElseThrow();
        return new ProcessSlots(
                exporter,
                export.isContinuation(),
                findSlot(tables, exporter, exporter.keys().byTime()),
                findSlot(tables, exporter, exporter.keys().previous()),
                findSlot(tables, exporter, exporter.keys().byName()));
    }

    /**
     * Finds a process's slot for a key. The first process uses the key itself; colliding processes mix in their name
     * or, failing that, their whole resource.
     */
    private static Slot findSlot(ProcessTables tables, ExportingProcess exporter, long key) {
        if (key == 0) {
            return new Slot(0, null, null);
        }
        long resourceKey = ProcessTables.keyWithResource(key, exporter);
        KnownProcess sameResource = tables.findProcess(resourceKey, exporter);
        if (sameResource != null) {
            return new Slot(resourceKey, sameResource, null);
        }
        KnownProcess first = tables.findProcess(key, exporter);
        if (first == null || first.isSenderOf(exporter)) {
            return new Slot(key, first, null);
        }
        long nameKey = ProcessTables.keyWithName(key, exporter);
        KnownProcess sameName = first.name() == exporter.nameHash() ? first : tables.findProcess(nameKey, exporter);
        return sameName == null || sameName.isSenderOf(exporter)
                ? new Slot(nameKey, sameName, first)
                : new Slot(resourceKey, null, first);
    }

    /** Stores the matched process under its lookup keys, and removes the row for its previous delta export. */
    void storeProcess(ProcessTables tables, ProcessMatch match) {
        if (previous.matchedProcess != null) {
            tables.removeProcess(previous.id);
        }
        if (byTime.id != 0) {
            tables.putProcess(byTime.id, exporter.has(Trait.CUMULATIVE) ? exporter.startNanos() : 0, match.process());
        }
        // Most processes export once, and need no second key.
        if (byName.id != 0 && (byTime.id == 0 || !match.startsRun())) {
            tables.putProcess(byName.id, 0, match.process());
        }
    }
}
