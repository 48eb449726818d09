package dev.quorumgate.metrics.model;

import dev.quorumgate.common.text.Utf16;
import java.util.List;
import java.util.stream.Stream;

/**
 * A summary of the data points that were rejected from an OTLP export.
 *
 * @param reasons the first few distinct rejection reasons
 */
public record RefusedPoints(long count, List<String> reasons) {
    public static final RefusedPoints NONE = new RefusedPoints(0, List.of());

    private static final int REASONS_MAX = 3;
    private static final int REASON_LENGTH_MAX = 600;

    public RefusedPoints plus(long points, String reason) {
        return plus(new RefusedPoints(points, List.of(Utf16.truncate(reason, REASON_LENGTH_MAX))));
    }

    public RefusedPoints plus(RefusedPoints other) {
        return other.count == 0
                ? this
                : new RefusedPoints(
                        count + other.count,
                        Stream.concat(reasons.stream(), other.reasons.stream())
                                .distinct()
                                .limit(REASONS_MAX)
                                .toList());
    }

    public boolean isEmpty() {
        return count == 0;
    }

    /** Returns the error message for the sender, with the number of rejected points and the reasons. */
    public String formatMessage() {
        return count + (count == 1 ? " point was" : " points were") + " not stored: " + String.join("\n", reasons);
    }
}
