package dev.quorumgate.state.entry;

import dev.quorumgate.state.command.Batch;
import dev.quorumgate.state.delta.EntryFormat;
import dev.quorumgate.state.delta.GroupsDelta;
import dev.quorumgate.state.delta.HistoryDelta;
import dev.quorumgate.state.delta.TrashDelta;
import dev.quorumgate.state.view.EntryWorkMeter;
import dev.quorumgate.state.view.StateView;

/** Everything that the commands of one log entry share: its format and time, its work, and the next view while it is being built. For one thread. */
public final class EntryContext {
    private final long index;
    private final long timeNanos;
    private final GroupsDelta groups;
    private final HistoryDelta history;
    private final Totals totals;
    private final RunRecorder runs;
    private long sequence;

    public EntryContext(StateView view, Batch batch) {
        this.index = batch.index();
        this.timeNanos = Math.max(view.position().timeNanos(), batch.proposedAtNanos());
        this.sequence = view.position().sequence();
        this.groups = new GroupsDelta(view, EntryFormat.of(view, batch));
        this.history = new HistoryDelta(view, groups, batch.trashBytesMax(), batch.quota(), timeNanos);
        this.totals = new Totals(groups, timeNanos);
        this.runs = new RunRecorder(groups, history, timeNanos);
    }

    public EntryFormat format() {
        return groups.format();
    }

    /** Returns the time of the entry in Unix nanoseconds. It is never before that of an earlier entry. */
    public long timeNanos() {
        return timeNanos;
    }

    public EntryWorkMeter work() {
        return groups.work();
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

    public RunRecorder runs() {
        return runs;
    }

    /** See {@link StateView.Position#sequence}. */
    public long sequence() {
        return sequence;
    }

    /** Uses up this number of sequence numbers, and returns the last one. */
    public long advanceSequence(int count) {
        sequence += count;
        return sequence;
    }

    /** Returns the view after the entry. */
    public StateView finish() {
        return groups.view(index, sequence, timeNanos, history.finish(), format().stored());
    }
}
