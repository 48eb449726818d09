package dev.quorumgate.clustertests.faults;

/** The ways in which a member half works, each with the words by which {@code doctor} names the cause. */
enum Sickness {
    HANGING_DISK("its disk"),
    SLOW_DISK("its disk"),
    IO_ERRORS("Input/output error"),
    STUCK_APPLY("has applied no"),
    /** No member can resolve a name, and then the victim is killed. */
    NO_DNS("cannot resolve"),
    EXCHANGED_ADDRESSES("this is"),
    /** The connections of the others to the victim are dropped, while its own work. */
    NO_WAY_IN("cannot reach"),
    /** The connections of the victim are dropped, while those to it work. */
    NO_WAY_OUT("no connection"),
    NO_DESCRIPTORS("Too many open files"),
    BROKEN_WEB_CONFIG("BAD_CONFIG"),
    EXPIRED_CERTIFICATE("expired");

    private final String cause;

    Sickness(String cause) {
        this.cause = cause;
    }

    String cause() {
        return cause;
    }
}
