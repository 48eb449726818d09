package dev.quorumgate.app.lifecycle;

import dev.quorumgate.app.logging.Logging;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Stops the node cleanly, whatever asks for it: SIGTERM, Ctrl-C, HTTP or a full disk. */
public final class ShutdownHook {
    private static final Logger logger = LoggerFactory.getLogger(ShutdownHook.class);
    private static final long RECORDING_TIMEOUT_MILLIS = 10_000;

    private final AtomicReference<@Nullable Request> asked = new AtomicReference<>();

    private @Nullable Thread hook;

    private record Request(NodeExitCode code, String reason) {}

    /**
     * Stops the node before the process ends, for whatever reason. A second call replaces the first.
     *
     * @param close the usual stop
     * @param closeAtOnce the stop for a disk that is nearly full
     */
    public void stops(Runnable close, Runnable closeAtOnce) {
        if (hook != null) {
            Runtime.getRuntime().removeShutdownHook(hook);
        }
        hook = new Thread(() -> stop(close, closeAtOnce), "stop");
        Runtime.getRuntime().addShutdownHook(hook);
    }

    /** Starts to stop the process and returns at once. Further calls do nothing. */
    public void ask() {
        ask(new Request(NodeExitCode.STOPPED, ""));
    }

    /** Like {@link #ask()}, for a disk that is nearly full. */
    public void askForLackOfSpace(String reason) {
        logger.error("this node stops: {}", reason);
        ask(new Request(NodeExitCode.NO_SPACE, reason));
    }

    private void ask(Request request) {
        if (asked.compareAndSet(null, request)) {
            Thread exit = new Thread(() -> System.exit(request.code.number()), "quit");
            exit.setDaemon(true);
            exit.start();
        }
    }

    private void stop(Runnable close, Runnable closeAtOnce) {
        Request request = asked.get();
        try {
            if (request == null) {
                logger.info("received SIGINT/SIGTERM; exiting gracefully...");
                close.run();
            } else if (request.code == NodeExitCode.STOPPED) {
                logger.warn("received termination request via web service, exiting gracefully...");
                close.run();
            } else {
                closeAtOnce.run();
                Logging.endWith(logger, "stopped: " + request.reason);
            }
        } finally {
            Logging.end();
        }
        awaitFlightRecording();
        // Exits with 0 after a signal, as the Pushgateway does. The JVM would use a code for the signal.
        Runtime.getRuntime().halt((request == null ? NodeExitCode.STOPPED : request.code).number());
    }

    /** The flight recorder writes its file in a hook of its own, which a halt would cut short. */
    private static void awaitFlightRecording() {
        try {
            for (Thread thread : Thread.getAllStackTraces().keySet()) {
                if (thread.getName().equals("JFR Shutdown Hook")) {
                    thread.join(RECORDING_TIMEOUT_MILLIS);
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
