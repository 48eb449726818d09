package dev.quorumgate.cluster.model;

import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Thrown if an administrative operation is rejected because it is unsafe. */
public final class UnsafeOperationException extends NodeException {
    private static final long serialVersionUID = 1;

    private final transient @Nullable QuorumChange quorumChange;
    private final String alternative;
    private final boolean canBeForced;

    /**
     * Creates the exception.
     *
     * @param quorumChange the operation's effect on the quorum, or empty if the quorum is not the reason
     * @param alternative a suggested alternative, or an empty string
     */
    public UnsafeOperationException(
            String message, Optional<QuorumChange> quorumChange, String alternative, boolean canBeForced) {
        super(message);
        this.quorumChange = quorumChange.orElse(null);
        this.alternative = alternative;
        this.canBeForced = canBeForced;
    }

    public Optional<QuorumChange> quorumChange() {
        return Optional.ofNullable(quorumChange);
    }

    public String suggestedAlternative() {
        return alternative;
    }

    /** Returns whether an operator can force the operation by supplying the cluster ID. */
    public boolean canBeForced() {
        return canBeForced;
    }
}
