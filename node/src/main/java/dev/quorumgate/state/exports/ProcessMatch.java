package dev.quorumgate.state.exports;

import dev.quorumgate.metrics.model.DataPointKey;
import dev.quorumgate.metrics.model.ExportingProcess;
import dev.quorumgate.metrics.model.ExportingProcess.Trait;
import dev.quorumgate.state.senders.KnownProcess;
import java.util.Optional;

/** The process that an export is from, as {@link ProcessSearch} has found it. */
sealed interface ProcessMatch {
    /** Returns the process as it is after the export. */
    KnownProcess process();

    ProcessSlots slots();

    /** Returns the state of the process, or of an earlier one with its name, before the export. */
    Optional<KnownProcess> earlier();

    /** The export continues the run of a known process. */
    record SameRun(ProcessSlots slots, KnownProcess before, KnownProcess process) implements ProcessMatch {
        @Override
        public Optional<KnownProcess> earlier() {
            return Optional.of(before);
        }
    }

    /** The export has the name of a known process, and begins another run. */
    record NextRun(ProcessSlots slots, KnownProcess namesake, KnownProcess process) implements ProcessMatch {
        @Override
        public Optional<KnownProcess> earlier() {
            return Optional.of(namesake);
        }
    }

    /** Neither the times nor the name of the export are those of a known process. */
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

    /** Returns whether the export is newer than all others of its run. */
    default boolean isLatest() {
        return beginsRun() || sent().timeNanos() > earlier().orElseThrow().timeNanos();
    }

    /** Returns whether a point is known to be later than the remembered value of its stream. A large export has parts with one time. */
    default boolean follows(DataPointKey place) {
        return earlier()
                .filter(last -> place.timeNanos() > last.timeNanos()
                        || (slots().isContinuation() && sent().timeNanos() == last.timeNanos()))
                .isPresent();
    }

    /** Returns whether a new process is perhaps a known one with other attributes, because it has the exact start of one and comes later. */
    default boolean isInDoubt() {
        KnownProcess other = slots().byTime().other();
        return beginsRun()
                && process().parent() == 0
                && sent().has(Trait.CUMULATIVE)
                && sent().has(Trait.NANOSECONDS)
                && other != null
                && other.timeNanos() != sent().timeNanos();
    }

    /** Returns whether the export names the process id of the first known process with its start as that of its parent. */
    default boolean namesItsParent() {
        KnownProcess other = slots().byTime().other();
        return other != null && sent().parent() != 0 && other.attributes().contains(sent().parent());
    }

    /** Returns whether the run has sent a later export before. */
    default boolean isLate() {
        return !beginsRun() && sent().timeNanos() < earlier().orElseThrow().timeNanos();
    }
}
