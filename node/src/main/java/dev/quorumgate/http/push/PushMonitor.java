package dev.quorumgate.http.push;

import dev.quorumgate.cluster.model.RefusedPush;
import dev.quorumgate.common.concurrent.Futures;
import dev.quorumgate.gateway.telemetry.NodeMetrics;
import dev.quorumgate.gateway.telemetry.RefusalLog;
import dev.quorumgate.http.server.Exchange;
import dev.quorumgate.http.server.RequestException;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.command.Outcome;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.eclipse.jetty.http.HttpField;
import org.eclipse.jetty.server.Request;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/** Measures pushes, and counts and logs those that are refused, by whichever route they arrive. Calls may overlap. */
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

    /** Handles a push of one group; size and duration are measured whatever happens to it, as by the Pushgateway. */
    CompletableFuture<Void> measure(Exchange exchange, Supplier<CompletableFuture<Void>> push) {
        long begun = System.nanoTime();
        long bytes = size(exchange);
        return watch(exchange, push)
                .whenComplete(
                        (done, failure) -> metrics.observePush(exchange.method(), System.nanoTime() - begun, bytes));
    }

    /** Handles a push, and counts it if it fails with {@link RequestException}. */
    public CompletableFuture<Void> watch(Exchange exchange, Supplier<CompletableFuture<Void>> push) {
        CompletableFuture<Void> handled;
        try {
            handled = push.get();
        } catch (RequestException e) {
            handled = CompletableFuture.failedFuture(e);
        }
        return handled.whenComplete((done, failure) -> {
            if (failure != null && Futures.cause(failure) instanceof RequestException refusal) {
                count(exchange, refusal);
            }
        });
    }

    /** Counts and logs a push that was not stored. */
    void count(Exchange exchange, RequestException refusal) {
        String reason = String.valueOf(refusal.getMessage());
        metrics.countRefusedPush(refusal.reason().word());
        String cause = reason.replace(Outcome.Rejected.WORDS + ": ", "");
        Optional<GroupingKey> key = keyOf(refusal);
        if (key.isPresent() && refusal.status() < 500) { // an outage is not a mistake of the job
            refusals.tally().count(key.get().job(), reason);
        }
        refusals.add(new RefusedPush(
                Instant.now(),
                nodeName,
                exchange.source(),
                exchange.method() + " " + exchange.rawPath(),
                key,
                refusal.status(),
                cause,
                1));
        // In the words of the Pushgateway, for which people search their logs.
        boolean isRejected = refusal.reason().isOfCluster();
        logger.atLevel(isRejected ? Level.ERROR : Level.DEBUG)
                .addKeyValue("method", exchange.method())
                .addKeyValue("path", exchange.rawPath())
                .addKeyValue("source", exchange.source())
                .addKeyValue("err", isRejected ? cause : reason)
                .log(isRejected && refusal.status() == 400 ? Outcome.Rejected.WORDS : "refused a push");
    }

    private static Optional<GroupingKey> keyOf(RequestException refusal) {
        Map<String, String> labels = new HashMap<>();
        if (refusal.members().get("group") instanceof Map<?, ?> group) {
            group.forEach((name, value) -> labels.put(String.valueOf(name), String.valueOf(value)));
        }
        return RefusedPush.keyOf(labels);
    }

    /** The approximate size of the request line, the headers and the announced body. */
    private static long size(Exchange exchange) {
        Request request = exchange.request();
        long bytes = exchange.method().length()
                + (long) exchange.rawPath().length()
                + request.getConnectionMetaData().getProtocol().length()
                + Math.max(0, request.getLength());
        for (HttpField header : exchange.headers()) {
            bytes += header.getName().length() + header.getValue().length();
        }
        return bytes;
    }
}
