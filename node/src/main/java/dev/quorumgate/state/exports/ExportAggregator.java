package dev.quorumgate.state.exports;

import dev.quorumgate.metrics.model.RefusedPoints;
import dev.quorumgate.metrics.model.Warning;
import dev.quorumgate.metrics.sum.NotAddableException;
import dev.quorumgate.state.view.GroupFamily;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Computes the new totals for one OTLP export, as a particular log format defines them. {@link ExportExecutor} stores
 * the totals.
 */
interface ExportAggregator {
    /** Returns false if the cluster has no memory for the export's process, which must then retry. */
    boolean isAdmitted();

    /** Returns the stored family with the slice's data points added. The result may have no series. */
    GroupFamily add(@Nullable GroupFamily stored, ExportSlice slice) throws NotAddableException;

    /**
     * Returns the dropped data points that count as a job failure.
     *
     * @param refused the points rejected because of a limit or a conflict with stored data
     * @param lost the rejected points, plus those skipped because their sender may have been evicted
     */
    RefusedPoints selectPointsThatFailJob(RefusedPoints refused, RefusedPoints lost);

    /** Records the export's run. Called only if some data points were stored. */
    void finish(boolean hasFailed);

    /** Keeps a known process from being evicted as silent. Called if its job had no room for any of its data points. */
    void renewProcess();

    /** Returns the warnings raised while applying the export, which the receiving node does not know about. */
    List<Warning> warnings();
}
