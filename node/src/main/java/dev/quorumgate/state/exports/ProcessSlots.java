package dev.quorumgate.state.exports;

import dev.quorumgate.metrics.model.ExportingProcess;
import dev.quorumgate.metrics.model.ExportingProcess.Trait;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.senders.KnownProcess;
import org.jspecify.annotations.Nullable;

/**
 * The places of a process in the {@link ProcessTables}, one for each of its {@link ExportingProcess.Keys}.
 *
 * @param isContinuation whether the export is a later part of a large one
 */
record ProcessSlots(ExportingProcess sent, boolean isContinuation, Slot byTime, Slot previous, Slot byName) {
    /**
     * The place under one key.
     *
     * @param id 0 if the export gives no such key
     * @param own the sender of the export, if it is known under this key
     * @param other the process that has the key itself, if this one had to take another place
     */
    record Slot(
            long id, @Nullable KnownProcess own, @Nullable KnownProcess other) {}

    static ProcessSlots of(ProcessTables tables, Command.Export export) {
        ExportingProcess sent = export.process().orElseThrow();
        return new ProcessSlots(
                sent,
                export.isContinuation(),
                slot(tables, sent, sent.keys().byTime()),
                slot(tables, sent, sent.keys().previous()),
                slot(tables, sent, sent.keys().byName()));
    }

    /** The first process takes the key itself. Further ones add their name to it, or else their whole resource. */
    private static Slot slot(ProcessTables tables, ExportingProcess sent, long key) {
        if (key == 0) {
            return new Slot(0, null, null);
        }
        long withResource = ProcessTables.keyWithResource(key, sent);
        KnownProcess sameResource = tables.process(withResource);
        if (sameResource != null) {
            return new Slot(withResource, sameResource, null);
        }
        KnownProcess first = tables.process(key);
        if (first == null || first.isSenderOf(sent)) {
            return new Slot(key, first, null);
        }
        long withName = ProcessTables.keyWithName(key, sent);
        KnownProcess namesake = first.name() == sent.name() ? first : tables.process(withName);
        return namesake == null || namesake.isSenderOf(sent)
                ? new Slot(withName, namesake, first)
                : new Slot(withResource, null, first);
    }

    /** Stores a process in these places. */
    void remember(ProcessTables tables, ProcessMatch match) {
        if (previous.own != null) {
            tables.removeProcess(previous.id);
        }
        if (byTime.id != 0) {
            tables.putProcess(byTime.id, sent.has(Trait.CUMULATIVE) ? sent.startNanos() : 0, match.process());
        }
        // Most processes export once, and need no second key.
        if (byName.id != 0 && (byTime.id == 0 || !match.beginsRun())) {
            tables.putProcess(byName.id, 0, match.process());
        }
    }
}
