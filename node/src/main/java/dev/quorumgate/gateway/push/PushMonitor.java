package dev.quorumgate.gateway.push;

import dev.quorumgate.cluster.model.RefusedPush;
import dev.quorumgate.gateway.request.AccessControl;
import dev.quorumgate.gateway.request.Client;
import dev.quorumgate.gateway.request.PingKeys;
import dev.quorumgate.gateway.request.RefusalReason;
import dev.quorumgate.gateway.request.RequestException;
import dev.quorumgate.gateway.request.RequestLine;
import dev.quorumgate.gateway.telemetry.NodeMetrics;
import dev.quorumgate.gateway.telemetry.RefusalLog;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.state.rules.Grant;
import java.time.Instant;
import java.util.Optional;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Reports rejected pushes in this node's metrics, log, refused push list and per-job counts, and pushes without a
 * current password in its metrics. Called only by {@link RefusalRecorder}. Thread-safe.
 */
public final class PushMonitor {
    private static final Logger logger = LoggerFactory.getLogger(PushMonitor.class);

    private final NodeMetrics metrics;
    private final RefusalLog refusals;
    private final String nodeName;

    public PushMonitor(NodeMetrics metrics, RefusalLog refusals, String nodeName) {
        this.metrics = metrics;
        this.refusals = refusals;
        this.nodeName = nodeName;
    }

    /** Counts the data points of an OTLP export, and records rejected points like a rejected push. */
    void recordExport(Client client, ExportResult result) {
        metrics.recordOtlpPoints(result.pointCount(), result.refusedPoints().count(), result.evictedSenderPoints());
        result.refusals()
                .forEach(refused -> recordRefusal(
                        client, AccessControl.challengeIfUnauthenticated(refused.refusal(), client.userNames())));
    }

    void recordChallenge(Client client, RequestException refusal, long fingerprint) {
        refusals.challenges().add(fingerprint, toRefusedPush(client, refusal), this::recordUnauthorized);
    }

    /** Records a permitted push, ping or export if its client has skipped its password, or sent an old one. */
    void recordIfOutdated(Client client, GroupingKey key) {
        if (client.hasOldPassword() || client.userNames().equals(Grant.UNAUTHENTICATED)) {
            metrics.outdatedLogins().recordPush(client.userNames().get(0), key);
        }
    }

    void recordLogin(long fingerprint) {
        refusals.challenges().recordLogin(fingerprint);
    }

    /** Anybody can cause a 401, so it stays out of the counts by job, where it would evict others. */
    private void recordUnauthorized(RefusedPush push) {
        metrics.recordUnauthorizedPushes(push.count());
        refusals.add(push);
        logger.atDebug()
                .addKeyValue("request", push.request())
                .addKeyValue("source", push.source())
                .addKeyValue("err", push.reason().text())
                .log("rejected a push");
    }

    private RefusedPush toRefusedPush(Client client, RequestException refusal) {
        return new RefusedPush(
                Instant.now(),
                nodeName,
                client.remoteAddress(),
                client.request().describe(),
                refusal.groupingKey(),
                refusal.isKeyPartial(),
                refusal.status(),
                refusal.explanation(),
                1);
    }

    void recordRefusal(Client client, RequestException refusal) {
        if (refusal.reason() == RefusalReason.UNAUTHORIZED) {
            recordUnauthorized(toRefusedPush(client, refusal));
            return;
        }
        if (refusal.reason() == RefusalReason.FORBIDDEN && client.userNames().equals(Grant.UNAUTHENTICATED)) {
            return; // the server sends a 401 instead, and records it unless the client retries with its password
        }
        RequestLine request = client.request();
        String reason = refusal.message();
        int status = refusal.reason().status();
        metrics.recordRefusedPush(
                refusal.reason(),
                request.path(),
                client.idempotencyKey().map(UUID::toString).orElse(""));
        String cause = refusal.explanation().text();
        Optional<GroupingKey> key = refusal.groupingKey();
        if (key.isPresent() && status < 500) { // an outage is not the job's error
            refusals.countsByJob().record(key.get().job(), reason);
        }
        refusals.add(toRefusedPush(client, refusal));
        // Use the Pushgateway's wording, because operators search their logs for it.
        boolean isFromStateMachine = refusal.reason().isFromStateMachine();
        logger.atLevel(isFromStateMachine ? Level.ERROR : Level.DEBUG)
                .addKeyValue("method", request.method())
                .addKeyValue("path", PingKeys.hideIn(request.path()))
                .addKeyValue("source", client.remoteAddress())
                .addKeyValue("err", isFromStateMachine ? cause : reason)
                .log(isFromStateMachine && status == 400 ? Outcome.Rejected.MESSAGE_PREFIX : "rejected a push");
    }
}
