package dev.quorumgate.state.exports;

import dev.quorumgate.metrics.model.ExportingProcess;
import dev.quorumgate.metrics.model.ExportingProcess.Trait;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.senders.KnownProcess;
import org.jspecify.annotations.Nullable;

/**
 * The rows of {@link ProcessTables} in which a process is looked up and stored, one for each of its
 * {@link ExportingProcess.Keys}.
 *
 * @param isContinuation true if the export is a later chunk of a large export
 */
record ProcessSlots(ExportingProcess sent, boolean isContinuation, Slot byTime, Slot previous, Slot byName) {
    /**
     * The result of looking up a process by one key.
     *
     * @param id the row ID, or 0 if the export does not provide the key
     * @param own the process that sent the export, or null if it is not known under this key
     * @param other the different process that already occupies the key, or null if there is no collision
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

    /**
     * Finds a process's slot for a key. The first process uses the key itself; colliding processes mix in their name
     * or, failing that, their whole resource.
     */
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

    /** Stores the matched process under its lookup keys, and removes the row for its previous delta export. */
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
