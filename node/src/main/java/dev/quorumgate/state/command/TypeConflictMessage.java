package dev.quorumgate.state.command;

import dev.quorumgate.common.text.Reason;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.MetricCursor;
import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.metrics.model.MetricType;
import dev.quorumgate.metrics.model.ReasonParts;
import java.util.regex.Pattern;

/**
 * The error for a metric that another group exposes with a different type. It starts with the Pushgateway's wording,
 * which clients may depend on. Groups store the message as text, so {@link #simplify} must also recognize the messages
 * of earlier versions.
 */
public final class TypeConflictMessage {
    private static final Pattern PATTERN = Pattern.compile(
            "collected metric \"([^\"]++)\" \\{[^}]*+} is not an? \\w+: it is pushed as ([\\w ]+), and (?:group )?(\\{[^}]*+}|a group [\\w ]+?) holds it as ");

    private TypeConflictMessage() {}

    public static Reason format(MetricFamily pushed, GroupingKey otherGroup, MetricType otherType) {
        return Reason.of(
                "%s, and %s holds it as %s",
                describePush(pushed, otherType), ReasonParts.otherGroup(otherGroup), ReasonParts.type(otherType));
    }

    /** Names no group, because the name keeps its type in other groups after the exporting one is deleted. */
    public static Reason formatForExport(MetricFamily pushed, MetricType exportedType) {
        return Reason.of(
                "%s, but OTLP exports have made this name a %s; rename one of the two, or delete the metric from all groups if that sender is gone",
                describePush(pushed, exportedType), ReasonParts.type(exportedType));
    }

    private static Reason describePush(MetricFamily pushed, MetricType otherType) {
        MetricCursor first = pushed.cursor();
        first.nextMetric();
        return Reason.of(
                "collected metric \"%s\" %s is not a %s: it is pushed as %s",
                ReasonParts.metric(pushed.name()),
                ReasonParts.labels(first.labels()),
                Reason.ofPublic(otherType.name()),
                ReasonParts.type(pushed.type()));
    }

    /** Rewords any type conflict in a failure reason for display, and leaves other text unchanged. */
    public static String simplify(String reason) {
        return PATTERN.matcher(reason).replaceAll("$1 was sent as $2, but $3 already exposes it as ");
    }
}
