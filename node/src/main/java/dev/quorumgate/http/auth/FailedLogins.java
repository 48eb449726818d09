package dev.quorumgate.http.auth;

import dev.quorumgate.common.concurrent.RateLimit;
import dev.quorumgate.gateway.telemetry.NodeMetrics;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Counts failed basic auth attempts, and logs a warning at most once a minute. Thread-safe. */
final class FailedLogins {
    private static final Logger logger = LoggerFactory.getLogger(FailedLogins.class);

    private final RateLimit warningRateLimit = new RateLimit(Duration.ofMinutes(1), 1, System::nanoTime);
    private final AtomicLong total = new AtomicLong();
    private final NodeMetrics metrics;

    FailedLogins(NodeMetrics metrics) {
        this.metrics = metrics;
    }

    /**
     * Records a failed login.
     *
     * @param user the user name, or empty if the user does not exist. Unknown names are not logged, because people type
     *     passwords into that field
     */
    void record(Optional<String> user, String address) {
        metrics.recordFailedLogin();
        long count = total.incrementAndGet();
        if (warningRateLimit.tryAcquire()) {
            logger.atWarn()
                    .addKeyValue("user", user.orElse("(unknown)"))
                    .addKeyValue("source", address)
                    .addKeyValue("total", count)
                    .log("rejected a password; this warning appears at most once a minute");
        }
    }
}
