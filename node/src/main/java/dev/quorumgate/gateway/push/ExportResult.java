package dev.quorumgate.gateway.push;

import dev.quorumgate.gateway.request.RefusalReason;
import dev.quorumgate.metrics.model.RefusedPoints;
import dev.quorumgate.metrics.model.Warning;
import java.util.List;
import java.util.stream.Stream;

/**
 * The final result of an OTLP export, which the sender must not retry.
 *
 * @param points the total number of data points in the export
 * @param forgotten the number of points rejected because their sender may have been evicted
 * @param refusals one rejection per resource with rejected points, for the first few resources
 */
public record ExportResult(
        long points, RefusedPoints refused, long forgotten, List<PushResult.Refused> refusals, List<Warning> warnings) {
    static final ExportResult EMPTY = new ExportResult(0, RefusedPoints.NONE, 0, List.of(), List.of());

    private static final int REFUSALS_MAX = 20;

    ExportResult plus(ExportResult other) {
        return new ExportResult(
                points + other.points,
                refused.plus(other.refused),
                forgotten + other.forgotten,
                Stream.concat(refusals.stream(), other.refusals.stream())
                        .limit(REFUSALS_MAX)
                        .toList(),
                Warning.distinct(warnings, other.warnings));
    }

    /** Returns whether every data point was rejected for lack of permission. */
    boolean isForbidden() {
        return points > 0
                && refused.count() == points
                && refusals.stream().allMatch(each -> each.reason() == RefusalReason.FORBIDDEN);
    }
}
