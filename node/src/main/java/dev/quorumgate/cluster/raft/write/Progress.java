package dev.quorumgate.cluster.raft.write;

import dev.quorumgate.common.concurrent.Moment;
import java.time.Duration;

/**
 * Decides from when the timeout of a command counts. A wait behind other commands does not count while the log stores them, so load alone
 * causes no timeout. If the log stores nothing, each command fails at the same time after its arrival, wherever it has waited. Thread-safe.
 */
final class Progress {
    /** After this time without any command, an earlier failure says nothing about the log. */
    private static final Duration IDLE = Duration.ofSeconds(1);

    private Moment lastBusy;
    private Moment busySince;
    private Moment lastStored;

    Progress(Moment now) {
        lastBusy = now;
        busySince = now;
        lastStored = now;
    }

    /** Returns the arrival of a new command. Its wait elsewhere counts only as far as other commands were waiting for the log. */
    synchronized Moment arrival(Moment now, Duration waited) {
        if (lastBusy.until(now).compareTo(IDLE) > 0) {
            busySince = now;
        }
        lastBusy = now;
        return now.minus(waited).orLater(busySince);
    }

    /** Records that commands are still waiting. */
    synchronized void busy(Moment now) {
        lastBusy = now;
    }

    synchronized void stored(Moment now) {
        lastStored = now;
    }

    synchronized Moment lastStored() {
        return lastStored;
    }
}
