package dev.quorumgate.http.push;

import dev.quorumgate.gateway.push.Ping;
import dev.quorumgate.gateway.push.PushService;
import dev.quorumgate.gateway.request.Client;
import dev.quorumgate.gateway.request.RequestException;
import dev.quorumgate.http.server.PlainResponse;
import dev.quorumgate.http.server.RequestBodies;
import dev.quorumgate.http.server.Requests;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.command.Hint;
import dev.quorumgate.state.rules.JobSettings;
import dev.quorumgate.state.runs.PingHistory;
import io.javalin.http.Context;
import io.javalin.http.Handler;
import io.javalin.http.Header;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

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
        PingParser parser;
        try {
            parser = PingParser.forUrl(
                    Requests.path(ctx),
                    Objects.requireNonNullElse(ctx.queryString(), ""),
                    Requests.header(ctx, Header.USER_AGENT),
                    service.settings().nameRules());
        } catch (RequestException malformed) {
            throw service.recordRefusal(client, malformed);
        }
        Ping.FormReader form = ctx.isFormUrlencoded() ? parser::parseWithForm : body -> Optional.empty();
        ctx.future(() -> service.ping(client, parser.parse(), form, bodies.bodyOf(ctx))
                .thenAccept(stored -> respond(ctx, stored)));
    }

    private static void respond(Context ctx, Ping.Stored stored) {
        HintHeader.add(ctx, stored.ping().key(), stored.hint());
        String warnings = Stream.concat(
                        findWarning(stored.ping()).stream(),
                        stored.hint().stream()
                                .flatMap(hint -> hint instanceof Hint.MetricNotice notice
                                        ? Stream.of(notice.message())
                                        : Stream.empty()))
                .map(warning -> "warning: " + warning + "\n")
                .collect(Collectors.joining());
        PlainResponse.sendText(ctx, 200, warnings.isEmpty() ? "OK" : "OK\n" + warnings);
    }

    /** Returns a warning if the ping's effect may not be what the sender intended. */
    private static Optional<String> findWarning(Ping ping) {
        if (!ping.failureReason().isEmpty()) {
            return Optional.of(
                    "this ping counts as a failure: " + ping.failureReason().text());
        }
        GroupingKey key = ping.key();
        return ping.settings()
                .runLabels()
                .filter(runLabels -> !runLabels.isEmpty()
                        && key.labels().size() > 1
                        && runLabels.stream()
                                .noneMatch(
                                        name -> key.hasLabel(name) || name.isEmpty() || name.equals(JobSettings.HOST)))
                .map(runLabels -> "run_labels names no label of this ping; check its spelling");
    }
}
