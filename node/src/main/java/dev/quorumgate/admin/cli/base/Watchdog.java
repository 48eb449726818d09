package dev.quorumgate.admin.cli.base;

import java.io.PrintWriter;
import java.time.Duration;

/** Halts the process if all other timeouts fail, so that a command never hangs. */
final class Watchdog {
    private static final Duration GRACE = Duration.ofSeconds(1);

    private final Thread thread;

    private Watchdog(Thread thread) {
        this.thread = thread;
    }

    /** Starts a watchdog that halts the JVM shortly after the timeout, unless it is stopped first. */
    static Watchdog start(Duration timeout, PrintWriter err) {
        long deadlineNanos = CommandClock.nanoTime() + timeout.plus(GRACE).toNanos();
        Thread thread = new Thread(
                () -> {
                    try {
                        CommandClock.sleepUntil(() -> deadlineNanos);
                        err.println("quorumgate: not finished after " + timeout.toSeconds() + " s; it is "
                                + "unknown whether the command had an effect");
                        err.flush();
                        Runtime.getRuntime().halt(ExitCode.UNKNOWN.number());
                    } catch (InterruptedException e) {
                        Thread.currentThread().interrupt(); // interrupted by stop()
                    }
                },
                "watchdog");
        thread.setDaemon(true);
        thread.start();
        return new Watchdog(thread);
    }

    void stop() {
        thread.interrupt();
    }
}
