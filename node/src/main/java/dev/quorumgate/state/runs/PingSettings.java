package dev.quorumgate.state.runs;

import dev.quorumgate.metrics.model.Hash64;
import dev.quorumgate.state.rules.JobSettings;
import java.util.List;
import java.util.Optional;

/**
 * What the pings of one group have stated. It includes withdrawals, because other groups of the same check may have stated more.
 *
 * @param source the client that has last changed the settings
 * @param sinceNanos the time of that change
 * @param latestNanos when a ping has last stated any
 */
public record PingSettings(JobSettings settings, String source, long sinceNanos, long latestNanos) {
    private static final int OWN_BYTES = 200;

    /** Returns the settings of a group after a ping. */
    public static PingSettings after(Optional<PingSettings> before, JobSettings sent, String source, long timeNanos) {
        JobSettings next = before.map(known -> known.settings.followedBy(sent)).orElse(sent);
        return before.filter(known -> known.settings.equals(next))
                .map(known -> new PingSettings(known.settings, known.source, known.sinceNanos, timeNanos))
                .orElseGet(() -> new PingSettings(next, source, timeNanos, timeNanos));
    }

    /** Returns what both have stated. The later one wins where they differ. */
    PingSettings merged(PingSettings other) {
        return other.latestNanos > latestNanos
                ? other.merged(this)
                : new PingSettings(other.settings.followedBy(settings), source, sinceNanos, latestNanos);
    }

    long bytes() {
        return OWN_BYTES
                + settings.timing().map(timing -> timing.cron().length()).orElse(0)
                + settings.runLabels().orElse(List.of()).stream()
                        .mapToLong(String::length)
                        .sum();
    }

    long hash() {
        return Hash64.mix(Hash64.mix(settings.hash(), sinceNanos), latestNanos + Hash64.of(source));
    }
}
