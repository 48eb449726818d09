package dev.quorumgate;

import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.platform.launcher.LauncherSession;
import org.junit.platform.launcher.LauncherSessionListener;

/**
 * Sets Awaitility's default timeout high enough that a test times out only on a real failure, not on a busy machine.
 */
public final class AwaitTimeouts implements LauncherSessionListener {
    @Override
    public void launcherSessionOpened(LauncherSession session) {
        Awaitility.setDefaultTimeout(Duration.ofSeconds(60));
        // This is also the delay before the first poll. The default is 100 ms.
        Awaitility.setDefaultPollInterval(Duration.ofMillis(20));
    }
}
