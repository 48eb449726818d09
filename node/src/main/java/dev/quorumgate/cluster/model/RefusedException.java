package dev.quorumgate.cluster.model;

import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Thrown if an administrative operation is rejected because it is unsafe. */
public final class RefusedException extends NodeException {
    private static final long serialVersionUID = 1;

    private final transient @Nullable QuorumChange change;
    private final String instead;
    private final boolean mayBeForced;

    /**
     * Creates the exception.
     *
     * @param change the operation's effect on the quorum, or empty if the quorum is not the reason
     * @param instead a suggested alternative, or an empty string
     */
    public RefusedException(String message, Optional<QuorumChange> change, String instead, boolean mayBeForced) {
        super(message);
        this.change = change.orElse(null);
        this.instead = instead;
        this.mayBeForced = mayBeForced;
    }

    public Optional<QuorumChange> change() {
        return Optional.ofNullable(change);
    }

    public String instead() {
        return instead;
    }

    /** Returns whether an operator can force the operation by supplying the cluster ID. */
    public boolean mayBeForced() {
        return mayBeForced;
    }
}
