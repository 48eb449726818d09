package dev.quorumgate.state.exports;

import dev.quorumgate.metrics.model.DataPointKey;
import dev.quorumgate.metrics.model.ExportingProcess;
import dev.quorumgate.metrics.model.ExportingProcess.Trait;
import dev.quorumgate.state.senders.KnownProcess;
import java.util.Optional;

/**
 * The result of a {@link ProcessSearch}: the process that sent an OTLP export, and whether the export starts a new run.
 */
sealed interface ProcessMatch {
    /** Returns the process's state after the export. */
    KnownProcess process();

    ProcessSlots slots();

    /** Returns the state before the export of this process, or of an earlier process with the same name. */
    Optional<KnownProcess> earlier();

    /** The export continues the run of a known process. */
    record SameRun(ProcessSlots slots, KnownProcess before, KnownProcess process) implements ProcessMatch {
        @Override
        public Optional<KnownProcess> earlier() {
            return Optional.of(before);
        }
    }

    /** The export has the name of a known process, but starts a new run. */
    record NextRun(ProcessSlots slots, KnownProcess namesake, KnownProcess process) implements ProcessMatch {
        @Override
        public Optional<KnownProcess> earlier() {
            return Optional.of(namesake);
        }
    }

    /** The export matches no known process, either by timestamps or by name. */
    record NewProcess(ProcessSlots slots, KnownProcess process) implements ProcessMatch {
        @Override
        public Optional<KnownProcess> earlier() {
            return Optional.empty();
        }
    }

    default ExportingProcess sent() {
        return slots().sent();
    }

    default boolean beginsRun() {
        return earlier().isEmpty() || this instanceof NextRun;
    }

    /** Returns whether the export is newer than all other exports of its run. */
    default boolean isLatest() {
        return beginsRun() || sent().timeNanos() > earlier().orElseThrow().timeNanos();
    }

    /**
     * Returns whether a data point is known to be newer than its stream's stored value. All chunks of a large export
     * share one timestamp.
     */
    default boolean follows(DataPointKey place) {
        return earlier()
                .filter(last -> place.timeNanos() > last.timeNanos()
                        || (slots().isContinuation() && sent().timeNanos() == last.timeNanos()))
                .isPresent();
    }

    /**
     * Returns whether an apparently new process may be a known process with changed attributes: it has exactly the same
     * start time, but a different export time.
     */
    default boolean isInDoubt() {
        KnownProcess other = slots().byTime().other();
        return beginsRun()
                && process().parent() == 0
                && sent().has(Trait.CUMULATIVE)
                && sent().has(Trait.NANOSECONDS)
                && other != null
                && other.timeNanos() != sent().timeNanos();
    }

    /** Returns whether the export's parent process ID identifies the first known process with the same start time. */
    default boolean namesItsParent() {
        KnownProcess other = slots().byTime().other();
        return other != null && sent().parent() != 0 && other.attributes().contains(sent().parent());
    }

    /** Returns whether a newer export of the same run has already arrived. */
    default boolean isLate() {
        return !beginsRun() && sent().timeNanos() < earlier().orElseThrow().timeNanos();
    }
}
