package dev.quorumgate.app.bootstrap;

import java.io.IOException;

/** The data directory belongs to a removed member. */
public final class MemberRemovedException extends IOException {
    private static final long serialVersionUID = 1;

    MemberRemovedException(String message) {
        super(message);
    }
}
