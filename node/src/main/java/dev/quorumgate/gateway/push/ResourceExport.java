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
        boolean isTooLong = rules.tooLong(GroupingKey.ofJob(resource.job())).isPresent();
        List<String> labels = isTooLong ? List.of() : rules.resourceLabelsOf(resource.job(), SelectorMatcher.DIRECT);
        this.key = resource.key(labels);
        this.points = resource.points();

        usage.addMetrics(
                key, resource.families().size(), points - resource.refused().count());
        ExportCommands.Parts parts =
                ExportCommands.parts(key, resource.process(), resource.families(), settings.rules());
        this.refused = resource.refused().plus(parts.refused());
        this.process = resource.process().with(parts.warnings());
        this.commands = new ArrayList<>();
        long id = idOf(resource, position, client);
        for (List<Command.Points> part : parts.each()) {
            boolean hasDeltas = part.stream().anyMatch(metric -> metric.temporality() == Temporality.DELTA);
            commands.add(new Command.Export(
                    key,
                    labels,
                    Optional.of(process),
                    part,
                    hasDeltas ? Hash64.mix(id, commands.size()) : 0,
                    !commands.isEmpty(),
                    refused,
                    settings.rules().checked(),
                    settings.rules().store(),
                    settings.senderBytesMax(),
                    client.source()));
        }
    }

    /**
     * Returns an ID that is the same for retries of an export. A content hash is preferred, because a load balancer
     * gives each client attempt a new idempotency key. If other processes may send identical content, the ID also
     * includes that key, which covers the load balancer's retries, or else a random number, which covers this node's
     * retries.
     */
    private static long idOf(ExportedResource resource, int position, Client client) {
        if (resource.isDistinct()) {
            return resource.fingerprint();
        }
        long ofRequest = client.idempotencyKey()
                .map(UUID::getMostSignificantBits)
                .orElseGet(ThreadLocalRandom.current()::nextLong);
        return Hash64.mix(Hash64.mix(resource.fingerprint(), ofRequest), position);
    }

    GroupingKey key() {
        return key;
    }

    /**
     * Appends the commands to the log. The future fails with {@link RequestException} if the sender must retry the
     * export.
     */
    CompletableFuture<ExportResult> store(Function<Command, CompletableFuture<Outcome>> append) {
        CompletableFuture<ExportResult> all =
                CompletableFuture.completedFuture(refusing(RefusalReason.MALFORMED, refused, 0));
        for (Command.Export command : commands) {
            long size = command.metrics().stream()
                    .mapToLong(metric -> metric.family().metricCount())
                    .sum();
            all = all.thenCombine(
                    append.apply(command)
                            .thenApply(outcome -> resultOf(outcome, size))
                            .exceptionally(failure -> lost(failure, size)),
                    ExportResult::plus);
        }
        return all.thenApply(this::summary);
    }

    /** Returns the result for a failure that prevented storing any of the resource's data points. */
    ExportResult refusedAsAWhole(Throwable failure) {
        return summary(lost(failure, points));
    }

    private ExportResult resultOf(Outcome outcome, long size) {
        if (outcome instanceof Outcome.Outdated) {
            throw new RequestException(
                    RefusalReason.UNAVAILABLE, "not stored, because the rules have just changed; send it again");
        }
        if (outcome instanceof Outcome.Exported exported) {
            return refusing(RefusalReason.of(exported.cause()), exported.refused(), exported.forgotten())
                    .plus(new ExportResult(0, RefusedPoints.NONE, 0, List.of(), exported.warnings()));
        }
        return outcome instanceof Outcome.Rejected rejected
                ? refusing(RefusalReason.of(rejected.cause()), RefusedPoints.NONE.plus(size, rejected.reason()), 0)
                : ExportResult.EMPTY;
    }

    private ExportResult lost(Throwable failure, long size) {
        RequestException refusal = PushService.refusal(failure);
        if (refusal.reason().isTemporary()) {
            throw refusal.about(key);
        }
        return refusing(refusal.reason(), RefusedPoints.NONE.plus(size, refusal.text()), 0);
    }

    private ExportResult refusing(RefusalReason reason, RefusedPoints lost, long forgotten) {
        return lost.isEmpty()
                ? ExportResult.EMPTY
                : new ExportResult(0, lost, forgotten, List.of(refusal(reason, lost)), List.of());
    }

    /** Returns the resource's final result, merging its rejections into one that has the first rejection's reason. */
    private ExportResult summary(ExportResult parts) {
        return new ExportResult(
                points,
                parts.refused(),
                parts.forgotten(),
                parts.refusals().stream()
                        .limit(1)
                        .map(first -> refusal(first.reason(), parts.refused()))
                        .toList(),
                Warning.distinct(process.warnings(), parts.warnings()));
    }

    private PushResult.Refused refusal(RefusalReason reason, RefusedPoints lost) {
        return new PushResult.Refused(new RequestException(reason, lost.text()).about(key));
    }
}
