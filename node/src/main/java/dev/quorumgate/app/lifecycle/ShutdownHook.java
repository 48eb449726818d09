package dev.quorumgate.app.lifecycle;

import dev.quorumgate.app.logging.Logging;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Shuts the node down cleanly on SIGTERM, Ctrl-C, an HTTP request, or a nearly full disk. */
public final class ShutdownHook {
    private static final Logger logger = LoggerFactory.getLogger(ShutdownHook.class);
    private static final long RECORDING_TIMEOUT_MILLIS = 10_000;

    private final AtomicReference<@Nullable ShutdownRequest> pendingRequest = new AtomicReference<>();

    private @Nullable Thread hook;

    private record ShutdownRequest(NodeExitCode code, String reason) {}

    /**
     * Installs the JVM shutdown hook that stops the node, replacing any previously installed hook.
     *
     * @param close performs a normal shutdown
     * @param closeWithoutDrain performs an immediate shutdown, if the disk is nearly full
     */
    public void install(Runnable close, Runnable closeWithoutDrain) {
        if (hook != null) {
            Runtime.getRuntime().removeShutdownHook(hook);
        }
        hook = new Thread(() -> closeAndHalt(close, closeWithoutDrain), "stop");
        Runtime.getRuntime().addShutdownHook(hook);
    }

    /** Initiates process shutdown, and returns immediately. Later calls have no effect. */
    public void requestShutdown() {
        requestShutdown(new ShutdownRequest(NodeExitCode.STOPPED, ""));
    }

    /** Initiates an immediate process shutdown because the disk is nearly full. */
    public void requestDiskFullShutdown(String reason) {
        logger.error("this node stops: {}", reason);
        requestShutdown(new ShutdownRequest(NodeExitCode.NO_SPACE, reason));
    }

    private void requestShutdown(ShutdownRequest request) {
        if (pendingRequest.compareAndSet(null, request)) {
            Thread exit = new Thread(() -> System.exit(request.code.number()), "quit");
            exit.setDaemon(true);
            exit.start();
        }
    }

    private void closeAndHalt(Runnable close, Runnable closeWithoutDrain) {
        ShutdownRequest request = pendingRequest.get();
        try {
            if (request == null) {
                logger.info("received SIGINT/SIGTERM; exiting gracefully...");
                close.run();
            } else if (request.code == NodeExitCode.STOPPED) {
                logger.warn("received termination request via web service, exiting gracefully...");
                close.run();
            } else {
                closeWithoutDrain.run();
                Logging.shutdownWithError(logger, "stopped: " + request.reason);
            }
        } finally {
            Logging.shutdown();
        }
        awaitFlightRecording();
        // Exit with code 0 after a signal, like the Pushgateway. The JVM would derive the code from the signal.
        Runtime.getRuntime().halt((request == null ? NodeExitCode.STOPPED : request.code).number());
    }

    /**
     * Waits for Java Flight Recorder's shutdown hook to write its file, because halting the JVM would interrupt the
     * hook.
     */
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
