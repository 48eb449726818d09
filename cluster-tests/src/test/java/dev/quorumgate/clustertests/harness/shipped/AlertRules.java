package dev.quorumgate.clustertests.harness.shipped;

import dev.quorumgate.clustertests.harness.Build;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The alert rules in {@code docker/monitoring/alerts.yml}, which tests adapt and load into a real Prometheus.
 * Immutable.
 */
public final class AlertRules {
    private static final Path SHIPPED = Build.root().resolve("docker/monitoring/alerts.yml");

    /**
     * Matches a rule's wait times ({@code for}), ranges and offsets, but not its age thresholds, which are plain
     * numbers of seconds.
     */
    private static final Pattern DURATION =
            Pattern.compile("(\\bfor: |\\bkeep_firing_for: |\\[|\\boffset )(\\d+)([smhd])\\b");

    private final String text;

    private AlertRules(String text) {
        this.text = text;
    }

    public static AlertRules load() throws IOException {
        return new AlertRules(Files.readString(SHIPPED));
    }

    /** Returns a copy with all wait times, ranges and offsets divided by the factor. Age thresholds are unchanged. */
    public AlertRules withSpeedup(int factor) {
        return new AlertRules(DURATION.matcher(text)
                .replaceAll(each -> Matcher.quoteReplacement(
                        each.group(1) + toMillis(each.group(2), each.group(3)) / factor + "ms")));
    }

    /** Returns a copy with a substring replaced. Throws if the rules do not contain the substring. */
    public AlertRules withReplacement(String target, String replacement) {
        if (!text.contains(target)) {
            throw new IllegalArgumentException("no '" + target + "' in " + SHIPPED);
        }
        return new AlertRules(text.replace(target, replacement));
    }

    public String text() {
        return text;
    }

    private static long toMillis(String number, String unit) {
        long count = Long.parseLong(number);
        return switch (unit) {
            case "s" -> Duration.ofSeconds(count).toMillis();
            case "m" -> Duration.ofMinutes(count).toMillis();
            case "h" -> Duration.ofHours(count).toMillis();
            default -> Duration.ofDays(count).toMillis();
        };
    }
}
