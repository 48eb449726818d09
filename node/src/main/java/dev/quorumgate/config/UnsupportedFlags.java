package dev.quorumgate.config;

import dev.quorumgate.common.text.Quantities;
import java.time.Duration;
import java.util.Optional;

/** Provides migration advice for flags that exist only in forks and distribution packages of the Pushgateway. */
final class UnsupportedFlags {
    private UnsupportedFlags() {}

    /**
     * Returns advice on replacing an unsupported flag, or empty if the flag is not recognized.
     *
     * @param name the flag name without the leading dashes
     */
    static Optional<String> findMigrationAdvice(String name, String value) {
        return switch (name) {
            case "metric.timetolive" -> Optional.of(suggestExpiryRule(value));
            case "web.local-assets" -> Optional.of("the web UI is built in; remove the flag");
            default -> Optional.empty();
        };
    }

    private static String suggestExpiryRule(String timeToLive) {
        Optional<Duration> ttl = Quantities.parseDuration(timeToLive);
        if (ttl.filter(Duration::isZero).isPresent()) {
            return "groups do not expire unless a rule sets expire_after; remove the flag";
        }
        return "a rule replaces this flag: {match: '{}', expire_after: " + (ttl.isPresent() ? timeToLive : "TIME")
                + ", keep_push_time: 0s}. Remove the flag, put that rule in the 'rules:' list of a YAML file,"
                + " and pass the file with --rules.file";
    }
}
