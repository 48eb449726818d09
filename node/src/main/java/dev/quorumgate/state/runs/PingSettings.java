package dev.quorumgate.state.runs;

import dev.quorumgate.metrics.model.Hash64;
import dev.quorumgate.state.rules.JobSettings;
import java.util.List;
import java.util.Optional;

/**
 * The settings that one group's pings have sent. Requests to clear a setting are kept too, because other groups of the
 * same check may have set it.
 *
 * @param source the client that last changed the settings
 * @param sinceNanos the time of the last change
 * @param latestNanos the time of the last ping that carried settings
 */
public record PingSettings(JobSettings settings, String source, long sinceNanos, long latestNanos) {
    private static final int OVERHEAD_BYTES = 200;

    /** Returns the settings of a group after a ping. */
    public static PingSettings applyPing(
            Optional<PingSettings> before, JobSettings sent, String source, long timeNanos) {
        JobSettings next =
                before.map(previous -> previous.settings.combineWithLater(sent)).orElse(sent);
        return before.filter(previous -> previous.settings.equals(next))
                .map(previous -> new PingSettings(previous.settings, previous.source, previous.sinceNanos, timeNanos))
                .orElseGet(() -> new PingSettings(next, source, timeNanos, timeNanos));
    }

    /** Merges two sets of ping settings. The more recently sent value wins a conflict. */
    PingSettings merge(PingSettings other) {
        return other.latestNanos > latestNanos
                ? other.merge(this)
                : new PingSettings(other.settings.combineWithLater(settings), source, sinceNanos, latestNanos);
    }

    long bytes() {
        return OVERHEAD_BYTES
                + settings.schedule().map(schedule -> schedule.cron().length()).orElse(0)
                + settings.runLabels().orElse(List.of()).stream()
                        .mapToLong(String::length)
                        .sum();
    }

    long hash() {
        return Hash64.mix(Hash64.mix(settings.hash(), sinceNanos), latestNanos + Hash64.of(source));
    }
}
