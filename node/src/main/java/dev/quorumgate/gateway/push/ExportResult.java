package dev.quorumgate.gateway.push;

import dev.quorumgate.gateway.request.Redactor;
import dev.quorumgate.gateway.request.RefusalReason;
import dev.quorumgate.metrics.model.RefusedPoints;
import dev.quorumgate.metrics.model.Warning;
import java.util.List;
import java.util.stream.Stream;

/**
 * The final result of an OTLP export, which the sender must not retry.
 *
 * @param pointCount the total number of data points in the export
 * @param evictedSenderPoints the number of points rejected because their sender may have been evicted
 * @param refusals one rejection per resource with rejected points, for the first few resources
 */
public record ExportResult(
        long pointCount,
        RefusedPoints refusedPoints,
        long evictedSenderPoints,
        List<PushResult.Refused> refusals,
        List<Warning> warnings) {
    static final ExportResult EMPTY = new ExportResult(0, RefusedPoints.NONE, 0, List.of(), List.of());

    private static final int REFUSALS_MAX = 20;

    ExportResult plus(ExportResult other) {
        return new ExportResult(
                pointCount + other.pointCount,
                refusedPoints.plus(other.refusedPoints),
                evictedSenderPoints + other.evictedSenderPoints,
                Stream.concat(refusals.stream(), other.refusals.stream())
                        .limit(REFUSALS_MAX)
                        .toList(),
                Warning.mergeByKind(warnings, other.warnings));
    }

    /** Returns a copy with the reasons that the sender may see. */
    ExportResult redact(Redactor redactor) {
        return new ExportResult(
                pointCount,
                new RefusedPoints(
                        refusedPoints.count(),
                        refusedPoints.reasons().stream()
                                .map(redactor::redactResponse)
                                .distinct()
                                .toList()),
                evictedSenderPoints,
                refusals.stream()
                        .map(refused -> new PushResult.Refused(refused.refusal().redact(redactor), refused.size()))
                        .toList(),
                warnings);
    }

    /** Returns whether every data point was rejected for lack of permission. */
    boolean isForbidden() {
        return pointCount > 0
                && refusedPoints.count() == pointCount
                && refusals.stream().allMatch(each -> each.reason() == RefusalReason.FORBIDDEN);
    }
}
