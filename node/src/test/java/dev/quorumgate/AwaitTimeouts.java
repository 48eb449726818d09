package dev.quorumgate;

import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.platform.launcher.LauncherSession;
import org.junit.platform.launcher.LauncherSessionListener;

/** Lets every test wait so long that only what is broken, and no busy machine, reaches the end of it. */
public final class AwaitTimeouts implements LauncherSessionListener {
    @Override
    public void launcherSessionOpened(LauncherSession session) {
        Awaitility.setDefaultTimeout(Duration.ofSeconds(60));
        // This is also the delay before the first look. The default is 100 ms.
        Awaitility.setDefaultPollInterval(Duration.ofMillis(20));
    }
}
