package dev.quorumgate.state.apply;

import dev.quorumgate.state.command.Batch;
import dev.quorumgate.state.view.StateView;

/** Lets {@code RecordFormats} see the entries that tests apply. */
public final class LogTap {
    private static final Listener NOBODY = (owner, before, batch, after) -> {};

    private static volatile Listener listener = NOBODY;

    /** Gets each entry, with the object whose log it belongs to. */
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
