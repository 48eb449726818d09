package dev.quorumgate.state.apply;

import dev.quorumgate.state.command.Batch;
import dev.quorumgate.state.view.StateView;

/** Passes the log entries that tests apply to a listener, so that {@code RecordFormats} can record them as fixtures. */
public final class LogTap {
    private static final Listener NO_OP = (owner, before, batch, after) -> {};

    private static volatile Listener listener = NO_OP;

    /** Receives each applied log entry, together with the object that owns the log. */
    public interface Listener {
        void onEntryApplied(Object owner, StateView before, Batch batch, StateView after);
    }

    private LogTap() {}

    public static void runWithListener(Listener newListener, Runnable tests) {
        listener = newListener;
        try {
            tests.run();
        } finally {
            listener = NO_OP;
        }
    }

    public static StateTransition apply(Object owner, StateView view, Batch batch) {
        StateTransition transition = CommandExecutor.apply(view, batch);
        listener.onEntryApplied(owner, view, batch, transition.next());
        return transition;
    }
}
