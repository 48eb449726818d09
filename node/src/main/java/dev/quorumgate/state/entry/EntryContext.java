package dev.quorumgate.state.entry;

import dev.quorumgate.state.command.Batch;
import dev.quorumgate.state.delta.EntryFormat;
import dev.quorumgate.state.delta.GroupsDelta;
import dev.quorumgate.state.delta.HistoryDelta;
import dev.quorumgate.state.delta.TrashDelta;
import dev.quorumgate.state.view.EntryWorkLimiter;
import dev.quorumgate.state.view.StateView;

/**
 * The state shared by all commands of one log entry: the entry's format, timestamp and work limiter, and the working
 * copy of the next view. Not thread-safe.
 */
public final class EntryContext {
    private final long index;
    private final long timeNanos;
    private final GroupsDelta groups;
    private final HistoryDelta history;
    private final Totals totals;
    private final RunRecorder runRecorder;
    private long sequence;

    public EntryContext(StateView view, Batch batch) {
        this.index = batch.index();
        this.timeNanos = Math.max(view.position().timeNanos(), batch.proposedAtNanos());
        this.sequence = view.position().sequence();
        this.groups = new GroupsDelta(view, EntryFormat.of(view, batch));
        this.history = new HistoryDelta(view, groups, batch.trashBytesMax(), batch.quota(), timeNanos);
        this.totals = new Totals(groups, timeNanos);
        this.runRecorder = new RunRecorder(groups, history, timeNanos);
    }

    public EntryFormat format() {
        return groups.format();
    }

    /** Returns the entry's timestamp in Unix nanoseconds, which never decreases from one entry to the next. */
    public long timeNanos() {
        return timeNanos;
    }

    public EntryWorkLimiter workMeter() {
        return groups.workMeter();
    }

    public GroupsDelta groups() {
        return groups;
    }

    public HistoryDelta history() {
        return history;
    }

    public TrashDelta trash() {
        return history.trash();
    }

    public Totals totals() {
        return totals;
    }

    public RunRecorder runRecorder() {
        return runRecorder;
    }

    /** Returns the last assigned sequence number. See {@link StateView.Position#sequence}. */
    public long sequence() {
        return sequence;
    }

    /** Allocates {@code count} sequence numbers, and returns the last. */
    public long advanceSequence(int count) {
        sequence += count;
        return sequence;
    }

    /** Builds the state view that results from the entry. */
    public StateView buildView() {
        return groups.buildView(index, sequence, timeNanos, history.finish(), format().storedFormat());
    }
}
