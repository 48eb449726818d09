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
    Optional<KnownProcess> previousState();

    /** The export continues the run of a known process. */
    record SameRun(ProcessSlots slots, KnownProcess before, KnownProcess process) implements ProcessMatch {
        @Override
        public Optional<KnownProcess> previousState() {
            return Optional.of(before);
        }
    }

    /** The export has the name of a known process, but starts a new run. */
    record NextRun(ProcessSlots slots, KnownProcess predecessor, KnownProcess process) implements ProcessMatch {
        @Override
        public Optional<KnownProcess> previousState() {
            return Optional.of(predecessor);
        }
    }

    /** The export matches no known process, either by timestamps or by name. */
    record NewProcess(ProcessSlots slots, KnownProcess process) implements ProcessMatch {
        @Override
        public Optional<KnownProcess> previousState() {
            return Optional.empty();
        }
    }

    default ExportingProcess exporter() {
        return slots().exporter();
    }

    default boolean startsRun() {
        return previousState().isEmpty() || this instanceof NextRun;
    }

    /** Returns whether the export is newer than all other exports of its run. */
    default boolean isLatestExport() {
        return startsRun()
                || exporter().timeNanos() > previousState().orElseThrow().timeNanos();
    }

    /**
     * Returns whether a data point is known to be newer than its stream's stored value. All chunks of a large export
     * share one timestamp.
     */
    default boolean isNewerThanStored(DataPointKey pointKey) {
        return previousState()
                .filter(last -> pointKey.timeNanos() > last.timeNanos()
                        || (slots().isContinuation() && exporter().timeNanos() == last.timeNanos()))
                .isPresent();
    }

    /**
     * Returns whether an apparently new process may be a known process with changed attributes: it has exactly the same
     * start time, but a different export time.
     */
    default boolean isAmbiguous() {
        KnownProcess other = slots().byTime().collidingProcess();
        return startsRun()
                && process().parent() == 0
                && exporter().has(Trait.CUMULATIVE)
                && exporter().has(Trait.NANOSECONDS)
                && other != null
                && other.timeNanos() != exporter().timeNanos();
    }

    /** Returns whether the export's parent process ID identifies the first known process with the same start time. */
    default boolean hasMatchingParentPid() {
        KnownProcess other = slots().byTime().collidingProcess();
        return other != null
                && exporter().parentPidHash() != 0
                && other.attributes().contains(exporter().parentPidHash());
    }

    /** Returns whether a newer export of the same run has already arrived. */
    default boolean isOutOfOrder() {
        return !startsRun()
                && exporter().timeNanos() < previousState().orElseThrow().timeNanos();
    }
}
