package dev.quorumgate.app.bootstrap;

import dev.quorumgate.cluster.log.CommandLog;
import dev.quorumgate.cluster.log.StateReader;
import dev.quorumgate.cluster.model.HeapBudgets;
import dev.quorumgate.common.text.Utf16;
import dev.quorumgate.gateway.audit.Actor;
import dev.quorumgate.gateway.push.MemoryBudget;
import dev.quorumgate.gateway.push.Push;
import dev.quorumgate.gateway.push.PushBatchLimits;
import dev.quorumgate.gateway.push.PushResult;
import dev.quorumgate.gateway.push.PushService;
import dev.quorumgate.gateway.push.PushSettings;
import dev.quorumgate.gateway.push.RawBody;
import dev.quorumgate.gateway.request.Client;
import dev.quorumgate.gateway.request.CommandAppender;
import dev.quorumgate.gateway.request.RefusalReason;
import dev.quorumgate.metrics.format.NameRules;
import dev.quorumgate.proto.client.MetricFamily;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.PushLimits;
import dev.quorumgate.state.command.PushPolicy;
import dev.quorumgate.state.rules.StoreLimits;
import dev.quorumgate.storage.pushgateway.PushgatewayGroup;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Pushes the groups of a {@link PushgatewayTakeover} in concurrent batches. This node's configured limits and
 * consistency checks do not apply, because the Pushgateway has already accepted the groups. Conflicting metrics are
 * stored, and the later metrics are omitted from scrapes. Not thread-safe.
 */
final class TakeoverImporter {
    private static final Logger logger = LoggerFactory.getLogger(TakeoverImporter.class);

    private static final Client CLIENT = Client.forOperator(Actor.of(List.of(), "takeover"));

    private static final int WARNINGS_MAX = 100;
    private static final long RETRY_MILLIS = 1000;

    private record PendingPush(PushgatewayGroup group, Command.Scope scope, CompletableFuture<PushResult> result) {}

    private final PushService service;
    private final Consumer<String> progress;
    private final List<PendingPush> inFlight = new ArrayList<>();
    private long bytesInFlight;
    private long groupCount;
    private long incompleteGroupCount;
    private long warningCount;

    TakeoverImporter(StateReader reader, CommandLog log, int groupBytesMax, Consumer<String> progress) {
        PushPolicy unchecked = new PushPolicy(false, PushLimits.UNLIMITED, StoreLimits.UNLIMITED);
        this.service = new PushService(
                new PushSettings(NameRules.UTF8, unchecked, true, groupBytesMax, 0),
                reader,
                new CommandAppender(log),
                MemoryBudget.forParsing(HeapBudgets.ofThisProcess()),
                Optional.empty());
        this.progress = progress;
    }

    void add(PushgatewayGroup group) throws InterruptedException {
        groupCount++;
        inFlight.add(pushGroup(group, Command.Scope.GROUP));
        bytesInFlight += group.families().stream()
                .mapToLong(MetricFamily::getSerializedSize)
                .sum();
        if (inFlight.size() == PushBatchLimits.PUSHES_MAX || bytesInFlight >= PushBatchLimits.BYTES_MAX) {
            flush();
        }
    }

    /** Waits for all in-flight pushes, and retries each rejected group one family at a time. */
    void flush() throws InterruptedException {
        for (PendingPush pending : inFlight) {
            if (awaitWithRetries(pending).isPresent()) {
                storeEachFamily(pending.group);
            }
        }
        inFlight.clear();
        bytesInFlight = 0;
    }

    long groupCount() {
        return groupCount;
    }

    /** Returns the number of groups that were skipped or imported only in part. */
    long incompleteGroupCount() {
        return incompleteGroupCount;
    }

    /**
     * Pushes a group's families separately, so that an invalid family does not block the rest. The Pushgateway accepts
     * some metrics that break scrapes.
     */
    private void storeEachFamily(PushgatewayGroup group) throws InterruptedException {
        Optional<String> keyRefusal = awaitWithRetries(pushGroup(group.withFamilies(List.of()), Command.Scope.GROUP));
        if (keyRefusal.isPresent()) {
            warnNotMigrated("the group", group, keyRefusal.get());
            incompleteGroupCount++;
            return;
        }
        boolean isComplete = true;
        for (MetricFamily family : group.families()) {
            Optional<String> refusal =
                    awaitWithRetries(pushGroup(group.withFamilies(List.of(family)), Command.Scope.NAMED_FAMILIES));
            refusal.ifPresent(reason -> warnNotMigrated("a metric of the group", group, reason));
            isComplete &= refusal.isEmpty();
        }
        incompleteGroupCount += isComplete ? 0 : 1;
    }

    /**
     * Waits for a push, retrying transient failures. Returns the reason for a permanent rejection, or empty if the push
     * was stored.
     */
    private Optional<String> awaitWithRetries(PendingPush pending) throws InterruptedException {
        PushResult result = pending.result.join();
        for (int attempt = 0; result instanceof PushResult.Refused refused; attempt++) {
            if (refused.reason().status() < RefusalReason.UNAVAILABLE.status()) {
                return Optional.of(refused.message());
            }
            if (attempt > 0) {
                progress.accept("the migration of the Pushgateway's persistence file is waiting: " + refused.message());
                Thread.sleep(RETRY_MILLIS);
            }
            result = pushGroup(pending.group, pending.scope).result.join();
        }
        return Optional.empty();
    }

    private void warnNotMigrated(String subject, PushgatewayGroup group, String reason) {
        if (++warningCount <= WARNINGS_MAX) {
            logger.warn(
                    "{} {} was not migrated: {}",
                    subject,
                    Utf16.truncate(group.key().toString(), 200),
                    reason);
        }
    }

    private PendingPush pushGroup(PushgatewayGroup group, Command.Scope scope) {
        Command.ImportMetadata times = new Command.ImportMetadata(group.pushedAtNanos(), group.failedAtNanos());
        Push push = new Push(group.key(), scope, PushgatewayGroup.CONTENT_TYPE, Optional.of(times));
        return new PendingPush(
                group,
                scope,
                service.push(CLIENT, push, RawBody.of(group.toPushBody().asReadOnlyByteBuffer())));
    }
}
