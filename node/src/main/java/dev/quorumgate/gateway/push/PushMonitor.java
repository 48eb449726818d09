package dev.quorumgate.gateway.push;

import dev.quorumgate.cluster.model.RefusedPush;
import dev.quorumgate.gateway.request.Client;
import dev.quorumgate.gateway.request.RequestException;
import dev.quorumgate.gateway.request.RequestLine;
import dev.quorumgate.gateway.telemetry.NodeMetrics;
import dev.quorumgate.gateway.telemetry.RefusalLog;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.command.Outcome;
import java.time.Instant;
import java.util.Optional;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Reports rejected pushes in this node's metrics, log, refused push list and per-job counts. Called only by
 * {@link RefusalRecorder}. Thread-safe.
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
        result.refusals().forEach(refused -> recordRefusal(client, refused.refusal()));
    }

    void recordRefusal(Client client, RequestException refusal) {
        RequestLine request = client.request();
        String reason = refusal.message();
        int status = refusal.reason().status();
        metrics.recordRefusedPush(
                refusal.reason(),
                request.path(),
                client.idempotencyKey().map(UUID::toString).orElse(""));
        String cause = refusal.explanation();
        Optional<GroupingKey> key = refusal.groupingKey();
        if (key.isPresent() && status < 500) { // an outage is not the job's error
            refusals.countsByJob().record(key.get().job(), reason);
        }
        refusals.add(new RefusedPush(
                Instant.now(),
                nodeName,
                client.remoteAddress(),
                request.method() + " " + request.path(),
                key,
                status,
                cause,
                1));
        // Use the Pushgateway's wording, because operators search their logs for it.
        boolean isFromStateMachine = refusal.reason().isFromStateMachine();
        logger.atLevel(isFromStateMachine ? Level.ERROR : Level.DEBUG)
                .addKeyValue("method", request.method())
                .addKeyValue("path", request.path())
                .addKeyValue("source", client.remoteAddress())
                .addKeyValue("err", isFromStateMachine ? cause : reason)
                .log(isFromStateMachine && status == 400 ? Outcome.Rejected.MESSAGE_PREFIX : "rejected a push");
    }
}
