package dev.quorumgate.app.lifecycle;

import java.io.IOException;
import java.util.List;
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
            SystemCommand.run(List.of(command));
        } catch (IOException e) {
            logger.warn(
                    "cannot notify systemd, which may stop the node: {}; the unit needs Type=notify with"
                            + " NotifyAccess=all, or Type=exec",
                    e.getMessage());
        }
    }
}
