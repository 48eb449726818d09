package dev.quorumgate.app.lifecycle;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports startup progress to systemd if the node runs as a {@code Type=notify} service. Runs the
 * {@code systemd-notify} program, which is part of systemd, because Java cannot send datagrams on Unix sockets.
 */
public final class SystemdNotifier {
    private static final Logger logger = LoggerFactory.getLogger(SystemdNotifier.class);

    /** The environment variable that systemd sets if it expects notifications. */
    private static final String SOCKET_VARIABLE = "NOTIFY_SOCKET";

    private static final long TIMEOUT_SECONDS = 10;

    private SystemdNotifier() {}

    /** Lets {@code systemctl start} return, and sets the text that {@code systemctl status} shows. */
    public static void reportStarted(String status) {
        runNotifyCommand("systemd-notify", "--ready", "--status=" + status);
    }

    /** Sets the text that {@code systemctl status} shows, without signaling readiness. */
    public static void reportStatus(String status) {
        runNotifyCommand("systemd-notify", "--status=" + status);
    }

    private static void runNotifyCommand(String... command) {
        if (System.getenv().getOrDefault(SOCKET_VARIABLE, "").isEmpty()) {
            return;
        }
        try {
            Process notify =
                    new ProcessBuilder(command).redirectErrorStream(true).start();
            if (!notify.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
                notify.destroyForcibly();
                throw new IOException("systemd-notify has not exited after " + TIMEOUT_SECONDS + " s");
            }
            if (notify.exitValue() != 0) {
                String output = new String(notify.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
                throw new IOException("systemd-notify exited with code " + notify.exitValue() + ": " + output);
            }
        } catch (IOException e) {
            logger.warn(
                    "cannot notify systemd, which may stop the node: {}; the unit needs Type=notify with"
                            + " NotifyAccess=all, or Type=exec",
                    e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
