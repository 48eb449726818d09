package dev.quorumgate.state.exports;

import dev.quorumgate.metrics.model.RefusedPoints;
import dev.quorumgate.metrics.model.Warning;
import dev.quorumgate.metrics.sum.NotAddableException;
import dev.quorumgate.state.view.GroupFamily;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Computes the totals for the points of one export, by the rules of a log format. The {@link ExportExecutor} stores them. */
interface ExportAggregator {
    /** Returns a family after the points of a slice were added. It may have no series. */
    GroupFamily add(@Nullable GroupFamily stored, ExportSlice slice) throws NotAddableException;

    /** Returns the points whose loss is a failure of the job, beside those that the stored data or a limit has refused. */
    RefusedPoints failing(RefusedPoints refused, RefusedPoints lost);

    /** Records the run of the export, after some points were stored. */
    void finish(boolean hasFailed);

    /** Returns the warnings that the proposer does not know. */
    List<Warning> warnings();
}
