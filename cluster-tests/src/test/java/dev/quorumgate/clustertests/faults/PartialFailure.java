package dev.quorumgate.clustertests.faults;

/** The ways in which a member can partially fail, each with the text that {@code doctor} reports as the cause. */
enum PartialFailure {
    HANGING_DISK("its disk"),
    SLOW_DISK("its disk"),
    IO_ERRORS("Input/output error"),
    STUCK_APPLY("has applied no"),
    /** DNS fails for all members, and then the victim is killed. */
    NO_DNS("cannot resolve"),
    EXCHANGED_ADDRESSES("this is"),
    /** The victim's inbound peer connections are dropped, while its outbound connections work. */
    NO_WAY_IN("cannot reach"),
    /** The victim's outbound peer connections are dropped, while its inbound connections work. */
    NO_WAY_OUT("no connection"),
    NO_DESCRIPTORS("Too many open files"),
    BROKEN_WEB_CONFIG("BAD_CONFIG"),
    EXPIRED_CERTIFICATE("expired");

    private final String cause;

    PartialFailure(String cause) {
        this.cause = cause;
    }

    String cause() {
        return cause;
    }
}
