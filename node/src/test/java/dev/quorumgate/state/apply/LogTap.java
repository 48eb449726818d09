package dev.quorumgate.state.apply;

import dev.quorumgate.state.command.Batch;
import dev.quorumgate.state.view.StateView;

/** Passes the log entries that tests apply to a listener, so that {@code RecordFormats} can record them as fixtures. */
public final class LogTap {
    private static final Listener NOBODY = (owner, before, batch, after) -> {};

    private static volatile Listener listener = NOBODY;

    /** Receives each applied log entry, together with the object that owns the log. */
    public interface Listener {
        void applied(Object owner, StateView before, Batch batch, StateView after);
    }

    private LogTap() {}

    public static void listen(Listener next, Runnable tests) {
        listener = next;
        try {
            tests.run();
        } finally {
            listener = NOBODY;
        }
    }

    public static StateTransition apply(Object owner, StateView view, Batch batch) {
        StateTransition step = CommandExecutor.apply(view, batch);
        listener.applied(owner, view, batch, step.next());
        return step;
    }
}
