package dev.quorumgate.http.push;

import dev.quorumgate.cluster.model.RefusedPush;
import dev.quorumgate.gateway.push.ExportResult;
import dev.quorumgate.gateway.push.PushResult;
import dev.quorumgate.gateway.telemetry.NodeMetrics;
import dev.quorumgate.gateway.telemetry.RefusalLog;
import dev.quorumgate.http.server.Requests;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.command.Outcome;
import io.javalin.http.Context;
import java.time.Instant;
import java.util.Optional;
import org.eclipse.jetty.http.HttpField;
import org.eclipse.jetty.server.Request;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/** Measures pushes, and counts and logs those that are refused, by whichever route they arrive. Thread-safe. */
public final class PushMonitor {
    private static final Logger logger = LoggerFactory.getLogger(PushMonitor.class);

    private final NodeMetrics metrics;
    private final RefusalLog refusals;
    private final String nodeName;

    /** A request, as logs and the list of refused pushes show it. */
    public record Origin(String method, String path, String source, String idempotencyKey) {
        public static Origin of(Context ctx) {
            return new Origin(
                    Requests.method(ctx),
                    Requests.rawPath(ctx),
                    Requests.source(ctx),
                    Requests.header(ctx, "Idempotency-Key"));
        }
    }

    public PushMonitor(NodeMetrics metrics, RefusalLog refusals, String nodeName) {
        this.metrics = metrics;
        this.refusals = refusals;
        this.nodeName = nodeName;
    }

    /** Records the size and the duration of a push to one group, whatever has happened to it, as the Pushgateway does. */
    void measure(Context ctx, long begunNanos) {
        metrics.observePush(Requests.method(ctx), System.nanoTime() - begunNanos, size(ctx));
    }

    /** Counts and logs a push that was not stored. */
    void count(Context ctx, PushResult.Refused refused) {
        count(Origin.of(ctx), refused);
    }

    /** Counts the points of an OTLP export, and treats those that were refused like a refused push. */
    public void count(Origin origin, ExportResult result) {
        metrics.countPoints(result.points(), result.refused().count(), result.forgotten());
        result.refusals().forEach(refused -> count(origin, refused));
    }

    public void count(Origin origin, PushResult.Refused refused) {
        String reason = refused.text();
        int status = refused.reason().status();
        metrics.countRefusedPush(refused.reason(), origin.path, origin.idempotencyKey);
        String cause = refused.refusal().explanation();
        Optional<GroupingKey> key = refused.refusal().key();
        if (key.isPresent() && status < 500) { // an outage is not a mistake of the job
            refusals.tally().count(key.get().job(), reason);
        }
        refusals.add(new RefusedPush(
                Instant.now(), nodeName, origin.source, origin.method + " " + origin.path, key, status, cause, 1));
        // In the words of the Pushgateway, for which people search their logs.
        boolean isRejected = refused.reason().isOfCluster();
        logger.atLevel(isRejected ? Level.ERROR : Level.DEBUG)
                .addKeyValue("method", origin.method)
                .addKeyValue("path", origin.path)
                .addKeyValue("source", origin.source)
                .addKeyValue("err", isRejected ? cause : reason)
                .log(isRejected && status == 400 ? Outcome.Rejected.WORDS : "refused a push");
    }

    /** The approximate size of the request line, the headers and the announced body. */
    private static long size(Context ctx) {
        Request request = Requests.sent(ctx);
        long bytes = Requests.method(ctx).length()
                + (long) Requests.rawPath(ctx).length()
                + request.getConnectionMetaData().getProtocol().length()
                + Math.max(0, request.getLength());
        for (HttpField header : request.getHeaders()) {
            bytes += header.getName().length() + header.getValue().length();
        }
        return bytes;
    }
}
