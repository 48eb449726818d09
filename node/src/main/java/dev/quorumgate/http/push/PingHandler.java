package dev.quorumgate.http.push;

import dev.quorumgate.gateway.push.Ping;
import dev.quorumgate.gateway.push.PushResult;
import dev.quorumgate.gateway.push.PushService;
import dev.quorumgate.gateway.request.Client;
import dev.quorumgate.gateway.request.RequestException;
import dev.quorumgate.http.server.PlainResponse;
import dev.quorumgate.http.server.RequestBodies;
import dev.quorumgate.http.server.Requests;
import dev.quorumgate.state.command.Hint;
import dev.quorumgate.state.runs.PingHistory;
import io.javalin.http.Context;
import io.javalin.http.Handler;
import io.javalin.http.Header;
import java.util.Objects;
import java.util.Optional;

/**
 * Handles {@code /ping/job/JOB{/NAME/VALUE}[/start|/fail|/log|/CODE]}, which reports a run, and the
 * Healthchecks forms {@code /ping/UUID} and {@code /ping/KEY/SLUG} with the same suffixes.
 */
public final class PingHandler implements Handler {

    private final PushService service;
    private final RequestBodies bodies;

    public PingHandler(PushService service, RequestBodies bodies) {
        this.service = service;
        this.bodies = bodies;
    }

    @Override
    public void handle(Context ctx) {
        ctx.header(Header.CACHE_CONTROL, "no-store");
        ctx.header("Ping-Body-Limit", Integer.toString(PingHistory.OUTPUT_LENGTH_MAX));
        Client client = Requests.clientOf(ctx);
        PingParser.ParsedPing parsed;
        try {
            parsed = PingParser.parse(
                    Requests.path(ctx),
                    Objects.requireNonNullElse(ctx.queryString(), ""),
                    Requests.header(ctx, Header.USER_AGENT),
                    service.settings().nameRules());
        } catch (RequestException malformed) {
            throw service.recordRefusal(client, malformed);
        }
        Ping ping = parsed.ping();
        ctx.future(() -> service.ping(client, ping, bodies.bodyOf(ctx)).thenAccept(result -> {
            if (result instanceof PushResult.Refused refused) {
                throw refused.refusal();
            }
            Optional<Hint> hint = ((PushResult.Accepted) result).hint();
            HintHeader.add(ctx, ping.key(), hint);
            String warnings =
                    parsed.warning().map(PingHandler::formatWarningLine).orElse("")
                            + (hint.orElse(null) instanceof Hint.MetricNotice warning
                                    ? formatWarningLine(warning.message())
                                    : "");
            PlainResponse.sendText(ctx, 200, warnings.isEmpty() ? "OK" : "OK\n" + warnings);
        }));
    }

    private static String formatWarningLine(String warning) {
        return "warning: " + warning + "\n";
    }
}
