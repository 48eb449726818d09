package dev.quorumgate.app.bootstrap;

import java.io.IOException;

/** Thrown at startup if the data directory belongs to a member that was removed from its cluster. */
public final class MemberRemovedException extends IOException {
    private static final long serialVersionUID = 1;

    MemberRemovedException(String message) {
        super(message);
    }
}
