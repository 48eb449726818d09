package dev.quorumgate.state.rules;

import dev.quorumgate.metrics.sum.Aggregation;
import dev.quorumgate.state.select.GroupSelector;
import java.time.Duration;
import java.util.Optional;

/**
 * Settings for the groups that a selector matches. An empty setting is left to later rules.
 *
 * @param seriesExpiry time without a push until a single series is removed; zero for never
 * @param expectedEvery replaces the learned interval of their jobs
 * @param limits for all matching groups together; expired groups and the two times of a group do not count
 */
public record Rule(
        GroupSelector selector,
        Optional<Expiry> expiry,
        Optional<Duration> seriesExpiry,
        Optional<Duration> expectedEvery,
        StoreLimits limits,
        Optional<Aggregation> aggregation) {
    /**
     * When a group expires.
     *
     * @param after time without a push until the metrics are removed; zero for never
     * @param keepPushTime further time until {@code push_time_seconds} is removed
     */
    public record Expiry(Duration after, Duration keepPushTime) {}

    public boolean hasLimits() {
        return !limits.equals(StoreLimits.UNLIMITED);
    }
}
