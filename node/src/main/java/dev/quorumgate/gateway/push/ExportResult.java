package dev.quorumgate.gateway.push;

import dev.quorumgate.gateway.request.RefusalReason;
import dev.quorumgate.metrics.model.RefusedPoints;
import dev.quorumgate.metrics.model.Warning;
import java.util.List;
import java.util.stream.Stream;

/**
 * The result of an OTLP export that its sender must not repeat.
 *
 * @param points the number of all its points
 * @param forgotten the number of refused points whose sender may have been forgotten
 * @param refusals one for each of the first resources with refused points
 *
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

    /** Returns whether the client had no right for any of its points. */
    boolean isForbidden() {
        return points > 0
                && refused.count() == points
                && refusals.stream().allMatch(each -> each.reason() == RefusalReason.FORBIDDEN);
    }
}
