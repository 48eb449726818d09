package dev.quorumgate.gateway.push;

import dev.quorumgate.gateway.request.Client;
import dev.quorumgate.gateway.request.RefusalReason;
import dev.quorumgate.gateway.request.RequestException;
import dev.quorumgate.metrics.model.ExportedFamily.Temporality;
import dev.quorumgate.metrics.model.ExportingProcess;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Hash64;
import dev.quorumgate.metrics.model.RefusedPoints;
import dev.quorumgate.metrics.model.Warning;
import dev.quorumgate.metrics.parse.otlp.ExportedResource;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.ExportCommands;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.state.rules.Rules;
import dev.quorumgate.state.select.SelectorMatcher;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;

/**
 * Builds and submits the commands for one resource of an OTLP export, and combines their outcomes. Each command
 * succeeds or fails independently.
 */
final class ResourceExport {
    private final GroupingKey key;
    private final List<Command.Export> commands;
    private final long points;
    private final RefusedPoints refused;
    private final ExportingProcess process;

    /**
     * Builds the commands for a resource.
     *
     * @param position the resource's index in the request
     * @param rules this node's latest rules; the state machine detects if they are outdated
     */
    ResourceExport(
            ExportedResource resource,
            int position,
            Client client,
            Rules rules,
            PushSettings settings,
            ParseLimits.Usage usage) {
        boolean isTooLong =
                rules.checkKeyLength(GroupingKey.ofJob(resource.job())).isPresent();
        List<String> labels = isTooLong ? List.of() : rules.resourceLabelsOf(resource.job(), SelectorMatcher.DIRECT);
        this.key = resource.groupingKey(labels);
        this.points = resource.pointCount();

        usage.addMetrics(
                key, resource.families().size(), points - resource.refused().count());
        ExportCommands.ChunkedExport chunks =
                ExportCommands.splitIntoChunks(key, resource.process(), resource.families(), settings.rules());
        this.refused = resource.refused().plus(chunks.refused());
        this.process = resource.process().withWarnings(chunks.warnings());
        this.commands = new ArrayList<>();
        long id = computeDeduplicationId(resource, position, client);
        for (List<Command.Points> chunk : chunks.chunks()) {
            boolean hasDeltas = chunk.stream().anyMatch(metric -> metric.temporality() == Temporality.DELTA);
            commands.add(new Command.Export(
                    key,
                    labels,
                    Optional.of(process),
                    chunk,
                    hasDeltas ? Hash64.mix(id, commands.size()) : 0,
                    !commands.isEmpty(),
                    refused,
                    settings.rules().checked(),
                    settings.rules().storeLimits(),
                    settings.senderBytesMax(),
                    client.remoteAddress()));
        }
    }

    /**
     * Returns an ID that is the same for retries of an export. A content hash is preferred, because a load balancer
     * gives each client attempt a new idempotency key. If other processes may send identical content, the ID also
     * includes that key, which covers the load balancer's retries, or else a random number, which covers this node's
     * retries.
     */
    private static long computeDeduplicationId(ExportedResource resource, int position, Client client) {
        if (resource.hasUniqueContent()) {
            return resource.fingerprint();
        }
        long requestId = client.idempotencyKey()
                .map(UUID::getMostSignificantBits)
                .orElseGet(ThreadLocalRandom.current()::nextLong);
        return Hash64.mix(Hash64.mix(resource.fingerprint(), requestId), position);
    }

    GroupingKey key() {
        return key;
    }

    /**
     * Appends the commands to the log. The future fails with {@link RequestException} if the sender must retry the
     * export.
     */
    CompletableFuture<ExportResult> store(Function<Command, CompletableFuture<Outcome>> append) {
        CompletableFuture<ExportResult> combined =
                CompletableFuture.completedFuture(toRefusedResult(RefusalReason.MALFORMED, refused, 0));
        for (Command.Export command : commands) {
            long pointCount = command.metrics().stream()
                    .mapToLong(metric -> metric.family().metricCount())
                    .sum();
            combined = combined.thenCombine(
                    append.apply(command)
                            .thenApply(outcome -> toResult(outcome, pointCount))
                            .exceptionally(failure -> toFailureResult(failure, pointCount)),
                    ExportResult::plus);
        }
        return combined.thenApply(this::summarize);
    }

    /** Returns the result for a failure that prevented storing any of the resource's data points. */
    ExportResult rejectAllPoints(Throwable failure) {
        return summarize(toFailureResult(failure, points));
    }

    private ExportResult toResult(Outcome outcome, long pointCount) {
        if (outcome instanceof Outcome.RulesOutdated) {
            throw new RequestException(
                    RefusalReason.UNAVAILABLE, "not stored, because the rules have just changed; send it again");
        }
        if (outcome instanceof Outcome.SendersFull) {
            throw new RequestException(
                    RefusalReason.UNAVAILABLE, "send the export again later, because " + Outcome.SendersFull.REASON);
        }
        if (outcome instanceof Outcome.Exported exported) {
            return toRefusedResult(
                            RefusalReason.of(exported.cause()), exported.refused(), exported.evictedSenderPoints())
                    .plus(new ExportResult(0, RefusedPoints.NONE, 0, List.of(), exported.warnings()));
        }
        return outcome instanceof Outcome.Rejected rejected
                ? toRefusedResult(
                        RefusalReason.of(rejected.cause()), RefusedPoints.NONE.plus(pointCount, rejected.reason()), 0)
                : ExportResult.EMPTY;
    }

    private ExportResult toFailureResult(Throwable failure, long pointCount) {
        RequestException refusal = PushService.unwrapRefusal(failure);
        if (refusal.reason().isTemporary()) {
            throw refusal.withGroup(key);
        }
        return toRefusedResult(refusal.reason(), RefusedPoints.NONE.plus(pointCount, refusal.explanation()), 0);
    }

    private ExportResult toRefusedResult(RefusalReason reason, RefusedPoints rejectedPoints, long evictedSenderPoints) {
        return rejectedPoints.isEmpty()
                ? ExportResult.EMPTY
                : new ExportResult(
                        0,
                        rejectedPoints,
                        evictedSenderPoints,
                        List.of(createRefusal(reason, rejectedPoints)),
                        List.of());
    }

    /** Returns the resource's final result, merging its rejections into one that has the first rejection's reason. */
    private ExportResult summarize(ExportResult combined) {
        return new ExportResult(
                points,
                combined.refusedPoints(),
                combined.evictedSenderPoints(),
                combined.refusals().stream()
                        .limit(1)
                        .map(first -> createRefusal(first.reason(), combined.refusedPoints()))
                        .toList(),
                Warning.mergeByKind(process.warnings(), combined.warnings()));
    }

    private PushResult.Refused createRefusal(RefusalReason reason, RefusedPoints rejectedPoints) {
        return new PushResult.Refused(new RequestException(reason, rejectedPoints.toReason()).withGroup(key));
    }
}
