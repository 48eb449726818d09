package dev.quorumgate.state.command;

import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.metrics.model.MetricCursor;
import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.metrics.model.MetricType;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The error for a metric that another group exposes with a different type. It starts with the Pushgateway's wording,
 * which clients may depend on. Groups store the message as text, so {@link #simplify} must also recognize the messages
 * of earlier versions.
 */
public final class TypeConflictMessage {
    private static final Pattern PATTERN = Pattern.compile(
            "collected metric \"([^\"]++)\" \\{[^}]*+} is not an? \\w+: it is pushed as ([\\w ]+), and (?:group )?(\\{[^}]*+}|a group [\\w ]+?) holds it as ");

    private TypeConflictMessage() {}

    public static String format(MetricFamily pushed, @Nullable GroupingKey otherGroup, MetricType otherType) {
        return describePush(pushed, otherType) + ", and group " + otherGroup + " holds it as "
                + otherType.lowerCaseName();
    }

    /** Names no group, because the name keeps its type in other groups after the exporting one is deleted. */
    public static String formatForExport(MetricFamily pushed, MetricType exportedType) {
        return describePush(pushed, exportedType) + ", but OTLP exports have made this name a "
                + exportedType.lowerCaseName()
                + "; rename one of the two, or delete the metric from all groups if that sender is gone";
    }

    private static String describePush(MetricFamily pushed, MetricType otherType) {
        MetricCursor first = pushed.cursor();
        first.nextMetric();
        return "collected metric \"" + pushed.name() + "\" " + Label.format(first.labels()) + " is not a "
                + otherType.name() + ": it is pushed as " + pushed.type().lowerCaseName();
    }

    /** Rewords any type conflict in a failure reason for display, and leaves other text unchanged. */
    public static String simplify(String reason) {
        return PATTERN.matcher(reason).replaceAll("$1 was sent as $2, but $3 already exposes it as ");
    }
}
