package dev.quorumgate.metrics.model;

import dev.quorumgate.common.text.Reason;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A summary of the data points that were rejected from an OTLP export.
 *
 * @param reasons the first few distinct rejection reasons
 */
public record RefusedPoints(long count, List<Reason> reasons) {
    public static final RefusedPoints NONE = new RefusedPoints(0, List.of());

    private static final int REASONS_MAX = 3;
    private static final int REASON_LENGTH_MAX = 600;

    public RefusedPoints plus(long points, Reason reason) {
        return points == 0 || reasons.size() == REASONS_MAX
                ? new RefusedPoints(count + points, reasons)
                : plus(new RefusedPoints(points, List.of(reason.truncate(REASON_LENGTH_MAX))));
    }

    public RefusedPoints plus(RefusedPoints other) {
        Set<String> texts = new HashSet<>();
        return other.count == 0
                ? this
                : new RefusedPoints(
                        count + other.count,
                        Stream.concat(reasons.stream(), other.reasons.stream())
                                .filter(reason -> texts.add(reason.text()))
                                .limit(REASONS_MAX)
                                .toList());
    }

    public boolean isEmpty() {
        return count == 0;
    }

    /** Returns the error message for the sender, with the number of rejected points and the reasons. */
    public Reason toReason() {
        return Reason.of(
                "%s %s not stored: %s",
                count, Reason.ofPublic(count == 1 ? "point was" : "points were"), Reason.join("\n", reasons));
    }
}
